/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/xml.h"

#include "reports/text.h"

#include <assert.h>
#include <stdlib.h>

/* XML parsers normalise a literal newline or tab in an attribute to a space. */
static void put(FILE *out, const char *text, bool is_attribute)
{
    char *clean = report_text_clean(text);
    for (const char *at = clean; *at != '\0'; at++) {
        switch (*at) {
        case '&':
            (void)fputs("&amp;", out);
            break;
        case '<':
            (void)fputs("&lt;", out);
            break;
        case '>':
            (void)fputs("&gt;", out);
            break;
        case '"':
            (void)fputs(is_attribute ? "&quot;" : "\"", out);
            break;
        case '\n':
            (void)fputs(is_attribute ? "&#10;" : "\n", out);
            break;
        case '\t':
            (void)fputs(is_attribute ? "&#9;" : "\t", out);
            break;
        default:
            (void)fputc(*at, out);
        }
    }
    free(clean);
}

static void end_tag(struct report_xml *xml)
{
    if (xml->is_tag_open) {
        (void)fputc('>', xml->out);
        xml->is_tag_open = false;
    }
}

static void new_line(struct report_xml *xml)
{
    (void)fprintf(xml->out, "\n%*s", (int)xml->depth, "");
}

void report_xml_begin(struct report_xml *xml, FILE *out)
{
    *xml = (struct report_xml){.out = out};
    (void)fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>", out);
}

void report_xml_open(struct report_xml *xml, const char *name)
{
    assert(xml->depth < REPORT_XML_DEPTH_MAX);
    end_tag(xml);
    new_line(xml);
    (void)fprintf(xml->out, "<%s", name);
    xml->open[xml->depth++] = name;
    xml->is_tag_open = true;
    xml->has_text = false;
}

void report_xml_attribute(struct report_xml *xml, const char *name, const char *value)
{
    assert(xml->is_tag_open);
    (void)fprintf(xml->out, " %s=\"", name);
    put(xml->out, value, true);
    (void)fputc('"', xml->out);
}

void report_xml_text(struct report_xml *xml, const char *text)
{
    assert(xml->depth > 0);
    end_tag(xml);
    put(xml->out, text, false);
    xml->has_text = true;
}

void report_xml_close(struct report_xml *xml)
{
    assert(xml->depth > 0);
    xml->depth--;
    if (xml->is_tag_open) {
        (void)fputs("/>", xml->out);
    } else {
        if (!xml->has_text) {
            new_line(xml);
        }
        (void)fprintf(xml->out, "</%s>", xml->open[xml->depth]);
    }
    xml->is_tag_open = false;
    xml->has_text = false;
    if (xml->depth == 0) {
        (void)fputc('\n', xml->out);
    }
}
