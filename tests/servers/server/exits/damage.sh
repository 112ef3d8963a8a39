#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# damage.sh PROGRAM: the etcd driver declares the messages with which etcd answers damaged files.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../common.sh"

on_etcd 0 '5 held' run "$here/damage.lua" --jobs 1
has 'which is allowed: its disk lost or corrupted synced data: panic'
has 'which is allowed: its disk returned an error'
finish
