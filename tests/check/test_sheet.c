/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/sheet.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static struct check_file_text text_of(const char *bytes)
{
    struct check_file_text text = {.bytes = malloc(strlen(bytes) + 1), .size = strlen(bytes)};
    cr_assert_not_null(text.bytes);
    memcpy(text.bytes, bytes, text.size);
    return text;
}

static void becomes(const char *table, const char *maps)
{
    struct check_file_text text = text_of(table);
    cr_assert(check_sheet_unfold(&text), "%s", text.error);
    cr_assert(text.size == strlen(maps) && memcmp(text.bytes, maps, text.size) == 0, "%.*s", (int)text.size,
              text.bytes);
    free(text.bytes);
}

static void refused(const char *table, uint32_t line, const char *error)
{
    struct check_file_text text = text_of(table);
    cr_assert_not(check_sheet_unfold(&text));
    cr_assert_eq(text.line, line);
    cr_assert_str_eq(text.error, error);
    free(text.bytes);
}

/* Each map stands on the line of its row. */
Test(check_sheet, rows_become_maps)
{
    becomes("process,type,f,value\n0,invoke,write,1\n\n0,ok,write,\n",
            "\n{\"process\": 0, \"type\": \"invoke\", \"f\": \"write\", \"value\": 1, }\n"
            "\n{\"process\": 0, \"type\": \"ok\", \"f\": \"write\", \"value\": null, }\n");
}

/* A title, a byte-order mark, semicolons, decimal commas, an index without a name. */
Test(check_sheet, as_spreadsheets_write)
{
    becomes("\xef\xbb\xbfRun of May\r\n\r\n;op;start;key\r\n0;put;0,5;\"a;\"\"b\"\"\"\r\n;;;\r\n",
            "\n\n\n{\"op\": \"put\", \"start\": 0.5, \"key\": \"a;\\\"b\\\"\", }\n\n");
}

Test(check_sheet, cells_that_are_lists_and_truths)
{
    becomes("f\ttype\tvalue\tok\ncas\tok\t[1, 2]\tTrue\ncas\tok\t[1\tNone\n",
            "\n{\"f\": \"cas\", \"type\": \"ok\", \"value\": [1, 2], \"ok\": true, }\n"
            "{\"f\": \"cas\", \"type\": \"ok\", \"value\": \"[1\", \"ok\": null, }\n");
}

Test(check_sheet, other_texts_stay)
{
    becomes("", "");
    becomes("hello, you, f\n", "hello, you, f\n");
    becomes("{:process 0, :type :ok, :f :read}\n", "{:process 0, :type :ok, :f :read}\n");
    becomes("0\t:invoke\t:write\t1\n", "0\t:invoke\t:write\t1\n");
}

Test(check_sheet, wrong_rows)
{
    refused("op,key,start\nput,x\nput,a,b,1\n", 3,
            "found more cells than the table has columns, expected quotes around a cell that contains "
            "a separator");
    refused("\nop,key,start\n\n", 2, "found a table without rows, expected an event or a call in each");
    refused("op,key,start\nput,\"x,1\n", 2, "found an unterminated quote, expected a cell of a table");
}
