#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# config_native.sh PROGRAM: --server-config against etcd on this host; see config/native.py.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
python3 "$here/config/native.py" "$faultline" "$etcd"
finish
