#!/bin/sh
# Works while it holds a lock. That is unsafe: the lock can expire, and the work goes on.
while :; do
    etcdctl lock --ttl 5 leader -- sh -c 'echo became leader; while :; do echo working; sleep 1; done'
    sleep 1
done
