/* Compose decodes an unquoted boolean or number, and prints it again as Go does: True becomes true, 3.10 becomes 3.1,
 * and 0027 becomes 23. A service must get the same surprise here. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#include <ctype.h>
#include <errno.h>
#include <float.h>
#include <stdio.h>
#include <stdlib.h>

static const char *as_integer(struct compose_reader *reader, const char *text)
{
    bool is_negative = text[0] == '-';
    const char *digits = text + (is_negative || text[0] == '+');
    int base = 0;
    if (strncasecmp(digits, "0o", 2) == 0 || strncasecmp(digits, "0b", 2) == 0) {
        base = tolower((unsigned char)digits[1]) == 'o' ? 8 : 2;
        digits += 2;
    }
    char *end;
    errno = 0;
    unsigned long long number = strtoull(digits, &end, base);
    if (!isdigit((unsigned char)digits[0]) || *end != '\0' || errno != 0) {
        return NULL;
    }
    return compose_format(reader, "%s%llu", is_negative ? "-" : "", number);
}

static const char *as_real(struct compose_reader *reader, const char *text)
{
    enum { PLAIN_EXPONENT_MIN = -4, PLAIN_EXPONENT_MAX = 5 };
    char *end;
    errno = 0;
    double number = strtod(text, &end);
    if (text[strspn(text, "0123456789+-.eE")] != '\0' || end == text || *end != '\0' || errno != 0) {
        return NULL;
    }
    int decimals = 0;
    const char *shortest = compose_format(reader, "%.0e", number);
    while (decimals < DBL_DECIMAL_DIG &&
           (strtod(shortest, NULL) < number || strtod(shortest, NULL) > number)) {
        shortest = compose_format(reader, "%.*e", ++decimals, number);
    }
    int exponent = (int)strtol(shortest + strcspn(shortest, "e") + 1, NULL, 10);
    if (exponent < PLAIN_EXPONENT_MIN || exponent > PLAIN_EXPONENT_MAX) {
        return shortest;
    }
    return compose_format(reader, "%.*f", decimals > exponent ? decimals - exponent : 0, number);
}

const char *compose_number(struct compose_reader *reader, const struct yaml_node *node)
{
    const char *text = node->text;
    if (node->kind != YAML_TEXT || !node->is_plain || text[0] == '_') {
        return NULL;
    }
    char *bare = compose_allocate(reader, strlen(text) + 1);
    for (size_t i = 0, used = 0; text[i] != '\0'; i++) {
        if (text[i] != '_') {
            bare[used++] = text[i];
        }
    }
    const char *number = as_integer(reader, bare);
    return number ? number : as_real(reader, bare);
}

const char *compose_scalar(struct compose_reader *reader, const struct yaml_node *node, const char *key)
{
    const char *text = compose_text(reader, node, key);
    if (!node->is_plain || strchr(node->text, '$')) {
        return text;
    }
    if (compose_is_among(text, "True TRUE False FALSE")) {
        return text[0] == 'T' ? "true" : "false";
    }
    const char *number = compose_number(reader, node);
    return number ? number : text;
}
