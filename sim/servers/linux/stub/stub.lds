/* One read-only segment, with the symbol version that runtimes look for in a vDSO. */
/* SPDX-License-Identifier: Apache-2.0 */
ENTRY(linux_stub_entry)
SECTIONS {
    . = SIZEOF_HEADERS;
    .hash : { *(.hash) } :text
    .gnu.hash : { *(.gnu.hash) }
    .dynsym : { *(.dynsym) }
    .dynstr : { *(.dynstr) }
    .gnu.version : { *(.gnu.version) }
    .gnu.version_d : { *(.gnu.version_d) }
    .dynamic : { *(.dynamic) } :text :dynamic
    .text : { *(.rodata*) *(.text*) } :text
    /DISCARD/ : { *(.note*) *(.eh_frame*) *(.comment) }
}
PHDRS {
    text PT_LOAD FLAGS(5) FILEHDR PHDRS;
    dynamic PT_DYNAMIC FLAGS(4);
}
VERSION {
    LINUX_2.6 { global: __vdso_*; local: *; };
}
