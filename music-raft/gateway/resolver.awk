# Makes the resolver of nginx from /etc/resolv.conf, because each container engine has another address for it. Only the
# first name server counts: nginx would ask all in turn, and later ones may not know the containers.
$1 == "nameserver" {
  print "resolver " ($2 ~ /:/ ? "[" $2 "]" : $2) " valid=1s ipv6=off;"
  exit
}
