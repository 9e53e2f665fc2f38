# nginx with the gateway's configuration, as an unprivileged user on a read-only file system.
FROM docker.io/library/nginx:1.30
COPY nginx.conf tls.conf tls.sed resolver.awk /etc/nginx/
RUN cd /etc/nginx && sed -f tls.sed nginx.conf > nginx.tls.conf && chmod 644 *.conf *.awk
USER nginx
# The image's own entry point would rewrite files, which are read-only here.
ENTRYPOINT ["sh", "-c", "awk -f /etc/nginx/resolver.awk /etc/resolv.conf > /tmp/resolver.conf && exec \"$@\"", "sh"]
STOPSIGNAL SIGQUIT
# The shell asks by itself: curl would take longer, and might ask a proxy.
HEALTHCHECK --interval=10s --timeout=3s --start-period=5s CMD ["bash", "-c", \
  "exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /healthz HTTP/1.0\\n\\n' >&3 && grep -q '200 OK' <&3"]
CMD ["nginx", "-e", "/dev/stderr", "-g", "daemon off;"]
