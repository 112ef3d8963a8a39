# SPDX-License-Identifier: Apache-2.0
# Everything that builds Faultline on x86-64 Linux without root; see manual/start/install.md.
name: faultline
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gcc>=16
  - gxx>=16
  - binutils
  - sysroot_linux-64=2.34 # The oldest glibc on which the program and its archive will run.
  - cmake>=4.4
  - make
  - ninja
  - pkg-config
  - lua=5.4
  - mimalloc
  - sqlite
  - jansson
  - libedit
  - zstd
  - zlib
  - libiconv
  - libseccomp
  - libarchive
  - yaml
  - elfutils
  - liblzma-devel
  - openssl
  - libnghttp2
  - protobuf-c
  - patchelf # For an archive.
  - python # The test runner needs these two.
  - perl
