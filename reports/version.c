/* The version and compiler that reports name. The build defines both. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/report.h"

const char *report_version(void)
{
    return FAULTLINE_VERSION;
}

const char *report_build(void)
{
    return FAULTLINE_BUILD;
}
