# SPDX-License-Identifier: Apache-2.0
# make -C scenarios/cores/etcd: the program `etcd-raft`, etcd's own Raft as a core for `faultline run --core`.
# Needs golang-go and golang-etcd-server-dev, and no network: it uses Debian's copy of the library.
packages := /usr/share/gocode

etcd-raft: main.go lines.go log.go Makefile
	GO111MODULE=off GOPATH=$(packages) GOFLAGS= CGO_ENABLED=0 go build -o $@ main.go lines.go log.go

clean:
	rm -f etcd-raft

.PHONY: clean
