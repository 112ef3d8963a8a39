/* A streaming XML writer. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_XML_H
#define REPORTS_XML_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

enum { REPORT_XML_DEPTH_MAX = 8 };

struct report_xml {
    FILE *out;
    const char *open[REPORT_XML_DEPTH_MAX]; /* The open elements. */
    uint32_t depth;
    bool is_tag_open; /* Attributes may follow. */
    bool has_text;    /* The innermost element has text, so its end tag is not indented. */
};

void report_xml_begin(struct report_xml *xml, FILE *out);
/* Borrows `name` until the element is closed. */
void report_xml_open(struct report_xml *xml, const char *name);
/* Characters that XML forbids become U+FFFD. */
void report_xml_attribute(struct report_xml *xml, const char *name, const char *value);
void report_xml_text(struct report_xml *xml, const char *text);
void report_xml_close(struct report_xml *xml);

#endif
