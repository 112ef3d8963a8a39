/* The law: if Faultline reads a start script, it finds the settings that a real shell gives to etcd. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L

#include "sim/base/random.h"
#include "sim/base/text.h"
#include "sim/servers/etcd/config/file.h"
#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SCRIPT_BYTES = 2048, SCRIPT_COUNT = 400 };

/* This stand-in for etcd prints two variables and two flags. A flag without a value is true. */
static const char program[] = "#!/bin/sh\n"
                              "for word; do\n"
                              "    case $flag,$word in\n"
                              "    *,--c) c=true ;; *,--c=*) c=${word#*=} ;;\n"
                              "    *,--d) d=true ;; *,--d=*) d=${word#*=} ;;\n"
                              "    --c,*) c=$word ;; --d,*) d=$word ;;\n"
                              "    esac\n"
                              "    flag=$word\n"
                              "done\n"
                              "printf '%s|' \"$ETCD_A\" \"$ETCD_B\" \"$c\" \"$d\" >&3\n";

static const char *const values[] = {"1",           "two",
                                     "'a b'",       "\"a;b\"",
                                     "a\\&b",       "\"it's\"",
                                     "''",          "$X",
                                     "\"$X\"",      "'$X'",
                                     "${Y}z",       "${Y:-y}",
                                     "${Y-y}",      "a#b",
                                     "\"\\$X\\q\"", "$((2 * 3))",
                                     "\"a\\\nb\"",  "\"${ETCD_A:-none}\"",
                                     "'\"'",        "$(echo a; echo b)",
                                     NULL};
/* Each "%" stands for a value. */
static const char *const commands[] = {"X=%",
                                       "Y=%",
                                       "X=% Y=%",
                                       "ETCD_A=%",
                                       "ETCD_B=%",
                                       "ETCD_A=%",
                                       "export ETCD_A=%",
                                       "export ETCD_A",
                                       "export ETCD_B",
                                       "export X=% ETCD_B=%",
                                       "set -a",
                                       "set +a",
                                       "set -ea",
                                       "set -o allexport",
                                       "set +o allexport",
                                       "set -e",
                                       "cd .",
                                       "echo % >/dev/null",
                                       "ETCD_B=% true",
                                       "F='--d 7'",
                                       "F=",
                                       "unset ETCD_A",
                                       "exit",
                                       NULL};
static const char *const operators[] = {"\n",   "\n",         "\n",   "\n",  "\n\n",  "; ",
                                        ";",    ";",          " && ", "&&",  " &&\n", " # a; 'comment\n",
                                        " || ", " || true\n", " | ",  " & ", NULL};
static const char *const starts[] = {"etcd",     "exec etcd",         "ETCD_A=% etcd",
                                     "X=% etcd", "env ETCD_B=% etcd", NULL};
static const char *const flags[] = {" --c %", " --c=%",  " \\\n  --d %",      " --d=% 2>&1",
                                    " $F",    " \"$@\"", " >/dev/null --d=%", NULL};
static const char *const endings[] = {"\n", "", " &\nwait\n", "; ETCD_A=late\n", " | tee\n", NULL};

static void add_one_of(struct sim_text *script, struct sim_random *random, const char *const *choices)
{
    size_t count = 0;
    while (choices[count]) {
        count++;
    }
    for (const char *at = choices[sim_random_below(random, count)]; *at != '\0'; at++) {
        if (*at == '%') {
            add_one_of(script, random, values);
        } else {
            sim_text_add(script, "%c", *at);
        }
    }
}

static void generate(struct sim_text *script, struct sim_random *random)
{
    sim_text_add(script, "X=x Y= F=\n");
    for (uint64_t left = sim_random_below(random, 7); left > 0; left--) {
        add_one_of(script, random, commands);
        add_one_of(script, random, operators);
    }
    add_one_of(script, random, starts);
    sim_text_add(script, " --name a");
    for (uint64_t left = sim_random_below(random, 3); left > 0; left--) {
        add_one_of(script, random, flags);
    }
    add_one_of(script, random, endings);
}

static void write_file(const char *path, const char *text)
{
    FILE *out = fopen(path, "w");
    cr_assert(out && fputs(text, out) >= 0 && fclose(out) == 0);
}

static void ask_shell(const char *script, char found[SCRIPT_BYTES])
{
    write_file("start.sh", script);
    /* NOLINTNEXTLINE(cert-env33-c,bugprone-command-processor): the shell is the reference. */
    FILE *in = popen("PATH=$PWD:$PATH sh start.sh 3>&1 >/dev/null", "r");
    cr_assert_not_null(in);
    found[fread(found, 1, SCRIPT_BYTES - 1, in)] = '\0';
    (void)pclose(in);
}

Test(etcd_script, a_script_is_refused_or_gives_what_a_shell_gives)
{
    char folder[] = "/tmp/faultline-script-XXXXXX";
    cr_assert(mkdtemp(folder) && chdir(folder) == 0);
    write_file("etcd", program);
    cr_assert_eq(chmod("etcd", 0755), 0);

    struct sim_random random;
    sim_random_init(&random, law_seed(), 0, 0, SIM_FOR_SCRIPT);
    int compared_count = 0;
    for (int round = 0; round < SCRIPT_COUNT; round++) {
        static struct etcd_file file;
        char text[SCRIPT_BYTES];
        struct sim_text script = sim_text_in(text, sizeof text);
        generate(&script, &random);
        memset(&file, 0, sizeof file);
        if (!etcd_file_parse(&file, text)) {
            continue;
        }

        char read[SCRIPT_BYTES] = "";
        for (const char *name = "abcd"; *name != '\0'; name++) {
            sim_text_append(read, sizeof read, "%s|", etcd_file_find(&file, (char[]){*name, '\0'})->value);
        }
        if (file.has_late_variable && strstr(read, "${")) {
            continue;
        }

        char expected[SCRIPT_BYTES];
        ask_shell(text, expected);
        cr_expect_str_eq(read, expected, "found %s, expected %s from:\n%s", read, expected, text);
        compared_count++;
    }

    cr_expect_gt(compared_count, SCRIPT_COUNT / 3);
    cr_expect(unlink("etcd") == 0 && unlink("start.sh") == 0 && chdir("..") == 0 && rmdir(folder) == 0);
}

Test(etcd_script, an_environment_file_is_neither_script_nor_unit)
{
    static const char *const texts[] = {"ETCD_DATA_DIR= /var/lib/etcd\nETCD_NAME=a\n",
                                        "ETCD_NAME=a\n; etcd --help\n",
                                        "[Member]\nETCD_DATA_DIR=/etcd\n[Clustering]\nETCD_NAME=a\n",
                                        "ETCD_NAME=a\nETCD_OPTS=--data-dir /var/lib/etcd --debug\n"};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        static struct etcd_file file;
        memset(&file, 0, sizeof file);
        cr_expect(etcd_file_parse(&file, texts[i]), "%s", file.error);
        cr_expect_str_eq(etcd_file_find(&file, "name")->value, "a");
    }
}
