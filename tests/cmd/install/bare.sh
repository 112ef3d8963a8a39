# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Functions that create and enter a minimal Debian system. Needs root, debootstrap, micromamba and a Debian mirror.

# bare FOLDER [RELEASE]: create the system unless it exists.
bare() {
    [ ! -d "$1" ] || return 0
    rm -rf "$1.new"
    mkdir -p "$1.new"
    debootstrap --variant=minbase "${2:-bookworm}" "$1.new" >"$1.log" 2>&1 || {
        tail -n 5 "$1.log"
        exit 1
    }
    mv "$1.new" "$1"
}

# fresh FOLDER COPY: make a disposable copy.
fresh() {
    rm -rf "$2"
    cp -a "$1" "$2"
    cp /etc/resolv.conf /etc/hosts "$2/etc"
    # No release of Debian packages both gcc 16 and CMake 4.4.
    cp "$(command -v micromamba)" "$2/usr/local/bin"
    # A site's package mirror may need the site's certificate authorities.
    [ ! -d /usr/local/share/ca-certificates ] || cp -rL /usr/local/share/ca-certificates "$2/usr/local/share"
    # The copy reads the host's mirror, so it follows the host's policy on the age of that mirror's lists.
    apt-config dump Acquire::Check-Valid-Until >"$2/etc/apt/apt.conf.d/99host"
}

# inside FOLDER COMMAND [SHARED]: run a shell command there with a clean environment and private mounts.
# The folder SHARED appears as /shared. The inner shells expand the quoted variables.
# shellcheck disable=SC2016
inside() {
    env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 \
        unshare --mount sh -euc 'mount --bind "$1" "$1" # A nested unshare needs a mount point as its root.
            mount -t proc proc "$1/proc"
            mount --rbind /sys "$1/sys" # Slurm looks for the cgroup file system.
            mount -t tmpfs tmpfs "$1/dev/shm"
            mount -t devpts -o newinstance,ptmxmode=666 devpts "$1/dev/pts"
            [ -z "$3" ] || { mkdir -p "$1/shared"; mount --bind "$3" "$1/shared"; }
            exec chroot "$1" sh -euc "$2"' sh "$1" "$2" "${3:-}"
}
