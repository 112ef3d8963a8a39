/* Names the counts that carry a claim's result. Reports read them without the interpreter. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/claims.h"

#include <stdio.h>
#include <string.h>

/* Results files store these names. */
size_t script_claim_count_name(const char *claim, enum script_claim_result result, const char *detail,
                               char out[CHECK_LIMIT_TEXT_MAX])
{
    static const char *const words[SCRIPT_CLAIM_RESULT_COUNT] = {"missing", "unreached", "matches",
                                                                 "held",    "differs",   "violated"};
    return (size_t)snprintf(out, CHECK_LIMIT_TEXT_MAX, "claim %.80s %.10s:%.200s", claim, words[result],
                            detail);
}

const char *script_claim_detail(const struct check_limit *count, const char *claim,
                                enum script_claim_result result)
{
    char name[CHECK_LIMIT_TEXT_MAX];
    size_t size = script_claim_count_name(claim, result, "", name);
    return strncmp(count->text, name, size) == 0 ? count->text + size : NULL;
}
