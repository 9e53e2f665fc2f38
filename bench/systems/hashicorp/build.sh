#!/bin/bash
# build.sh FOLDER: compiles node.go into FOLDER/node, and prints the version of hashicorp/raft.
# Go and the library are packages of Debian 13. They are unpacked into FOLDER once, and are not installed.
set -euo pipefail
source=$(realpath "$(dirname "$0")/node.go")
mkdir -p "$1" && cd "$1"

if [ ! -f version ]; then
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  [ -n "$mirror" ] || { echo 'This needs Debian, after apt-get update.' >&2; exit 1; }
  mkdir -p lists/partial cache/archives/partial none && touch status
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" > sources.list
  apt=(apt-get -q -o "Dir::Etc::SourceList=$PWD/sources.list" -o "Dir::Etc::SourceParts=$PWD/none" -o Acquire::Languages=none
    -o "Dir::State::Lists=$PWD/lists" -o "Dir::State::status=$PWD/status" -o "Dir::Cache=$PWD/cache")
  "${apt[@]}" -q update >&2
  libraries=$("${apt[@]}" --simulate --no-install-recommends install golang-github-hashicorp-raft{,-boltdb}-dev |
    awk '/^Inst golang-.*-dev / { print $2 }')
  "${apt[@]}" -q download $libraries golang-1.24-{go,src} >&2
  for package in *.deb; do dpkg-deb --extract "$package" .; done
  dpkg-deb --field golang-github-hashicorp-raft-dev_*.deb Version > version
  rm -r -- *.deb lists cache
fi

export GOROOT=$PWD/usr/lib/go-1.24 GOPATH=$PWD/usr/share/gocode GOCACHE=$PWD/go-cache XDG_CONFIG_HOME=$PWD/config
GO111MODULE=off GOTOOLCHAIN=local CGO_ENABLED=0 "$GOROOT/bin/go" build -o node "$source"
cut -d- -f1 version
