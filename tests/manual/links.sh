#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): ROOT
# links.sh ROOT: check the references in comments and pages.
#
#  - A cited page exists, relative to the citing file or to the root.
#  - A section number or quoted title after it is one of its headings; a claim (S13) is a table row.
#  - Only the Raft paper and thesis are cited by section alone.
#  - In pages, relative links and anchors resolve, and paths and C files in backquotes exist, unless the page saves a
#    block there. An anchor is a heading, or an <a id> at the start of a table row.
set -eu
cd "$1"

find README.md LICENSE CMakeLists.txt core sim reports scenarios tests -type f | sort >"${TMPDIR:-/tmp}/links.$$"
trap 'rm -f "${TMPDIR:-/tmp}/links.$$"' EXIT

# Pages first, so that their headings are known; the list of all files before them.
pages=$(grep '\.md$' "${TMPDIR:-/tmp}/links.$$")
texts=$(grep -E '\.(c|h|cpp|def|lua|sh|pl|js|mutant)$|CMakeLists\.txt$' "${TMPDIR:-/tmp}/links.$$")
# Names here have no spaces.
# shellcheck disable=SC2086
LC_ALL=C awk '
function wrong(line, found, expected) {
    printf "%s:%d: found %s, expected %s\n", FILENAME, line, found, expected
    status = 1
}
function folder_of(path) {
    return sub(/\/[^\/]*$/, "", path) ? path : "."
}
# The path without "." and "..".
function clean(path, parts, count, i, out, depth) {
    count = split(path, parts, "/")
    depth = 0
    for (i = 1; i <= count; i++) {
        if (parts[i] == ".." && depth > 0) {
            depth--
        } else if (parts[i] != "" && parts[i] != ".") {
            out[++depth] = parts[i]
        }
    }
    path = out[1]
    for (i = 2; i <= depth; i++) {
        path = path "/" out[i]
    }
    return path
}
function resolve(path, near) {
    near = clean(folder_of(FILENAME) "/" path)
    if (near in files) {
        return near
    }
    return clean(path) in files ? clean(path) : ""
}
# The anchor of a heading.
function slug(title) {
    title = tolower(title)
    gsub(/[^a-z0-9 _-]/, "", title)
    gsub(/ /, "-", title)
    return title
}
function line_at(text, place, before) {
    before = substr(text, 1, place - 1)
    return 1 + gsub(/\n/, "", before)
}
# Check the sections, claims and titles that follow the name of a page.
function follow(page, rest, line, cited) {
    while (match(rest, /^[,;]?[ \n]*((and|to)[ \n]+)?(\302\247[0-9]+(\.[0-9]+)*|[SX][0-9]+[a-z]?|"[^"]*")/)) {
        cited = substr(rest, RSTART, RLENGTH)
        rest = substr(rest, RSTART + RLENGTH)
        gsub(/\n/, " ", cited)
        sub(/^[,;]? *((and|to) +)?/, "", cited)
        seen++
        if (cited ~ /^[SX]/) {
            if (!((page, cited) in rows)) {
                wrong(line, page " " cited, "a row that begins with it there")
            }
        } else {
            gsub(/"/, "", cited)
            if (!((page, cited) in headings)) {
                wrong(line, page " " cited, "a heading with it there")
            }
        }
    }
}
function check_citations(text, at, name, page, place, line) {
    at = 1
    while (match(substr(text, at), /[A-Za-z0-9_.\/-]+\.md/)) {
        name = substr(text, at + RSTART - 1, RLENGTH)
        place = at + RSTART - 1
        at = place + RLENGTH
        line = line_at(text, place)
        if (place > 1 && substr(text, place - 1, 1) ~ /[$}*]/) {
            continue # The path depends on shell expansion.
        }
        page = resolve(name)
        seen++
        if (page == "") {
            wrong(line, name, "a page that exists")
            continue
        }
        rest = substr(text, at)
        if (rest ~ /^`|^\) \302\247/) {
            rest = substr(rest, 2)
        }
        follow(page, rest, line)
    }
}
function check_sections(text, at, place, name) {
    at = 1
    while (match(substr(text, at), /[a-z]+[-.][a-z]+[ \n]+\302\247[0-9]/)) {
        place = at + RSTART - 1
        name = substr(text, place, RLENGTH)
        at = place + RLENGTH
        if (name !~ /\.md[ \n]/) {
            sub(/[ \n].*/, "", name)
            wrong(line_at(text, place), "a section of " name, "one of a page, or of the thesis")
        }
    }
}
function check_links(line, number, target, anchor, page) {
    while (match(line, /\]\([^) ]+\)/)) {
        target = substr(line, RSTART + 2, RLENGTH - 3)
        line = substr(line, RSTART + RLENGTH)
        if (target ~ /^[a-z]+:/) {
            continue
        }
        anchor = ""
        if (match(target, /#/)) {
            anchor = substr(target, RSTART + 1)
            target = substr(target, 1, RSTART - 1)
        }
        page = target == "" ? FILENAME : clean(folder_of(FILENAME) "/" target)
        seen++
        if (!(page in files)) {
            wrong(number, "a link to " target, "a file that exists")
        } else if (anchor != "" && !((page, anchor) in slugs)) {
            wrong(number, "a link to " page "#" anchor, "a heading with that name there")
        }
    }
}
function check_code(line, number, name) {
    while (match(line, /`[A-Za-z0-9_.\/-]+`/)) {
        name = substr(line, RSTART + 1, RLENGTH - 2)
        line = substr(line, RSTART + RLENGTH)
        if (name ~ /^(core|sim|reports|scenarios|tests)\//) {
            seen++
            if (!(clean(name) in files) && !((FILENAME, name) in saved)) {
                wrong(number, name, "a path that exists")
            }
        } else if (name ~ /^[^A-Z]*\.(c|h|def|cpp)$/) {
            seen++
            sub(/.*\//, "", name)
            if (!(name in bases)) {
                wrong(number, name, "a file that exists")
            }
        }
    }
}
function finish() {
    if (current != "") {
        FILENAME_WAS = FILENAME
        FILENAME = current
        check_citations(text)
        check_sections(text)
        FILENAME = FILENAME_WAS
    }
    text = ""
}
# The list of all files, and of their folders.
pass == "files" {
    files[$0] = 1
    base = $0
    sub(/.*\//, "", base)
    bases[base] = 1
    for (path = $0; sub(/\/[^\/]*$/, "", path);) {
        files[path] = 1
    }
    next
}
pass == "headings" {
    if (FNR == 1) {
        is_code = 0
    }
    if (/^```/) {
        is_code = !is_code
        if (match($0, / file=[^ ]+/)) {
            saved[FILENAME, substr($0, RSTART + 6, RLENGTH - 6)] = 1
        }
    } else if (!is_code && /^#+ /) {
        title = $0
        sub(/^#+ /, "", title)
        headings[FILENAME, title] = 1
        slugs[FILENAME, slug(title)] = 1
        if (match(title, /^\302\247[0-9.]+/)) {
            # Section 1.2 implies section 1.
            for (number = substr(title, 1, RLENGTH); number != ""; sub(/\.?[^.]*$/, "", number)) {
                headings[FILENAME, number] = 1
            }
            sub(/^[^ ]+ /, "", title)
            headings[FILENAME, title] = 1
        }
    } else if (!is_code && /^\| <a id="[a-z0-9-]+"><\/a>/) {
        split($0, parts, "\"")
        slugs[FILENAME, parts[2]] = 1
    } else if (match($0, /^\| *[SX][0-9]+[a-z]?(, [SX][0-9]+[a-z]?)* *\|/)) {
        count = split(substr($0, 1, RLENGTH), parts, /[|, ]+/)
        for (i = 1; i <= count; i++) {
            rows[FILENAME, parts[i]] = 1
        }
    }
    next
}
FNR == 1 {
    finish()
    current = FILENAME
    is_code = 0
}
{
    if (FILENAME ~ /\.md$/) {
        if (/^```/) {
            is_code = !is_code
        }
        if (!is_code) {
            check_links($0, FNR)
            check_code($0, FNR)
        }
        text = text $0 "\n"
    } else {
        # Strip comment markers.
        line = $0
        sub(/^[ \t]*(\/\*|\*|#|--|\/\/)?[ \t]*/, "", line)
        text = text line "\n"
    }
}
END {
    finish()
    if (seen == 0) {
        print "links: found no citations, expected some"
        status = 1
    }
    exit status
}' pass=files "${TMPDIR:-/tmp}/links.$$" pass=headings $pages pass=check $pages $texts
