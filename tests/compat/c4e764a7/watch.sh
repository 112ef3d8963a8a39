#!/bin/sh
etcdctl get /config --write-out fields || exit
while :; do
    etcdctl watch /config --write-out fields
    sleep 1
done
