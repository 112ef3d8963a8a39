/* fuzz FILE…: every mutation of a configuration file gives settings or an error, each with one of its lines.
 * No error quotes the word SECRET, which stands for the tokens and keys in the files of distributions. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test (slow): BUILD/tests/etcd_config_fuzz HERE/etcd.conf.yml HERE/etcd.env HERE/etcd.service HERE/pod.yaml HERE/k3s.yaml HERE/kubeadm-v1beta3.yaml HERE/kubeadm-v1beta4.yaml HERE/talos.yaml HERE/kubespray.yml ROOT/tests/servers/cluster/settings/start.sh */
#include "sim/base/random.h"
#include "sim/servers/etcd/config/file.h"
#include "tests/harness/law_seed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SAMPLE_BYTES = 4096, REPEATS_MAX = 700, TEXT_BYTES = 32768 };

/* Replaces a few bytes, or the whole rest, by a piece of syntax. Repeating it reaches the limits. */
static void damage(struct sim_random *random, char text[TEXT_BYTES])
{
    static const char *const pieces[] = {"\"", "'",       "\\", "\\\n",    "\r",     "\n",         "=",
                                         ": ", "- ",      "--", "[",       "{",      "}",          "&a ",
                                         "*a", "\n---\n", "#",  "\xff",    "ETCD_",  "? ",         " ",
                                         "",   "kind: ",  "{{", "!vault ", "name: ", "etcd-arg: ", "$(",
                                         "${", ";",       "|"};
    static char rest[TEXT_BYTES];
    size_t size = strlen(text);
    size_t at = sim_random_below(random, size + 1);
    size_t end = sim_random_below(random, 10) == 0 ? size : at + sim_random_below(random, 4);
    const char *piece = pieces[sim_random_below(random, sizeof pieces / sizeof pieces[0])];
    (void)snprintf(rest, sizeof rest, "%s", end < size ? text + end : "");
    for (int count = sim_random_below(random, 20) == 0 ? REPEATS_MAX : 1; count > 0; count--) {
        at += (size_t)sprintf(text + at, "%s", piece);
    }
    memcpy(text + at, rest, strlen(rest) + 1);
}

static bool is_line_of(const char *text, uint32_t line)
{
    uint32_t last = 2; /* libyaml puts the end of a file on a line of its own. */
    for (; *text != '\0'; text++) {
        last += *text == '\n' || *text == '\r';
    }
    return line >= 1 && line <= last;
}

static bool is_sound(const struct etcd_file *file, const char *text, bool is_read)
{
    if (!is_read) {
        return file->error[0] != '\0' && !strchr(file->error, '\n') && !strstr(file->error, "SECRET") &&
               is_line_of(text, file->error_line);
    }
    for (uint32_t i = 0; i < file->count; i++) {
        const struct etcd_setting *setting = &file->settings[i];
        if (setting->name[0] == '\0' || strpbrk(setting->name, "= \n") || !is_line_of(text, setting->line)) {
            return false;
        }
    }
    return file->error[0] == '\0';
}

static bool fuzz(const char *path, const char *sample)
{
    static struct etcd_file file;
    static char text[TEXT_BYTES];
    unsigned seed_count = getenv("FAULTLINE_DEEP") ? 200000 : 3000;
    unsigned read_count = 0;
    for (unsigned seed = (unsigned)law_seed(); seed < law_seed() + seed_count; seed++) {
        struct sim_random random;
        sim_random_init(&random, seed, 0, 0, SIM_FOR_WORLD);
        memcpy(text, sample, strlen(sample) + 1);
        for (unsigned i = 0; i <= seed % 4; i++) {
            damage(&random, text);
        }
        memset(&file, 0, sizeof file);
        bool is_read = etcd_file_parse(&file, text);
        if (!is_sound(&file, text, is_read)) {
            fprintf(stderr, "%s, seed %u: line %u: %s\n", path, seed, file.error_line, file.error);
            return false;
        }
        read_count += is_read;
        etcd_file_release(&file);
    }
    printf("%s: read %u of %u\n", path, read_count, seed_count);
    return read_count > seed_count / 20 && read_count < seed_count;
}

int main(int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        char sample[SAMPLE_BYTES] = "";
        FILE *in = fopen(argv[i], "r");
        if (!in) {
            return 2;
        }
        size_t size = fread(sample, 1, sizeof sample - 1, in);
        if (fclose(in) != 0 || size == 0 || !fuzz(argv[i], sample)) {
            return 1;
        }
    }
    return argc < 2;
}
