/* apply_profile PROFILE.json COMMAND…: runs a command under a container engine's seccomp profile, as the
 * engine would on amd64 with its default capabilities, and without the capability to trace. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <errno.h>
#include <jansson.h>
#include <linux/capability.h>
#include <seccomp.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

static const char *text_of(json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text ? text : "";
}

static bool lists(json_t *list, const char *word)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (strcmp(json_string_value(json_array_get(list, i)), word) == 0) {
            return true;
        }
    }
    return false;
}

/* No rule that needs a capability counts, which is stricter than either engine. */
static bool applies(json_t *rule)
{
    json_t *includes = json_object_get(rule, "includes");
    json_t *architectures = json_object_get(includes, "arches");
    return strcmp(text_of(rule, "action"), "SCMP_ACT_ALLOW") == 0 &&
           json_array_size(json_object_get(includes, "caps")) == 0 &&
           (json_array_size(architectures) == 0 || lists(architectures, "amd64")) &&
           !lists(json_object_get(json_object_get(rule, "excludes"), "arches"), "amd64");
}

static struct scmp_arg_cmp comparison(json_t *argument)
{
    static const char *const names[] = {[SCMP_CMP_NE] = "SCMP_CMP_NE",
                                        [SCMP_CMP_LT] = "SCMP_CMP_LT",
                                        [SCMP_CMP_LE] = "SCMP_CMP_LE",
                                        [SCMP_CMP_EQ] = "SCMP_CMP_EQ",
                                        [SCMP_CMP_GE] = "SCMP_CMP_GE",
                                        [SCMP_CMP_GT] = "SCMP_CMP_GT",
                                        [SCMP_CMP_MASKED_EQ] = "SCMP_CMP_MASKED_EQ"};
    int operation = SCMP_CMP_NE;
    while (operation < SCMP_CMP_MASKED_EQ && strcmp(names[operation], text_of(argument, "op")) != 0) {
        operation++;
    }
    return (struct scmp_arg_cmp){json_integer_value(json_object_get(argument, "index")), operation,
                                 json_integer_value(json_object_get(argument, "value")),
                                 json_integer_value(json_object_get(argument, "valueTwo"))};
}

static void allow(scmp_filter_ctx filter, json_t *rule)
{
    struct scmp_arg_cmp comparisons[6];
    json_t *arguments = json_object_get(rule, "args");
    json_t *names = json_object_get(rule, "names");
    unsigned count = 0;
    for (; count < json_array_size(arguments) && count < 6; count++) {
        comparisons[count] = comparison(json_array_get(arguments, count));
    }
    for (size_t i = 0; i < json_array_size(names); i++) {
        int number = seccomp_syscall_resolve_name(json_string_value(json_array_get(names, i)));
        if (number >= 0) {
            seccomp_rule_add_array(filter, SCMP_ACT_ALLOW, number, count, comparisons);
        }
    }
}

int main(int argc, char **argv)
{
    json_t *profile = argc > 2 ? json_load_file(argv[1], 0, NULL) : NULL;
    json_t *rules = json_object_get(profile, "syscalls");
    int error = json_integer_value(json_object_get(profile, "defaultErrnoRet"));
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(error != 0 ? error : EPERM));
    for (size_t i = 0; i < json_array_size(rules); i++) {
        if (applies(json_array_get(rules, i))) {
            allow(filter, json_array_get(rules, i));
        }
    }
    /* Docker names this one, so that the C library falls back to clone. */
    seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SCMP_SYS(clone3), 0);
    for (int capability = 0; capability <= CAP_LAST_CAP; capability++) {
        prctl(PR_CAPBSET_DROP, capability); /* An ordinary user has none to drop. */
    }
    if (json_array_size(rules) == 0 || seccomp_load(filter) != 0) {
        fprintf(stderr, "apply_profile: cannot apply the profile\n");
        return 2;
    }
    execvp(argv[2], argv + 2);
    perror(argv[2]);
    return 2;
}
