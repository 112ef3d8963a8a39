// SPDX-License-Identifier: Apache-2.0
// A suite for runner_table.sh, which describes MODE.
#include <gtest/gtest.h>

static const std::string mode = getenv("MODE");

TEST(Store, Issue101)
{
    if (mode == "skipped") GTEST_SKIP();
    EXPECT_TRUE(mode == "sound" || mode == "quit") << "an accepted bug";
}

struct Log : testing::Test {
    static void SetUpTestSuite() { EXPECT_TRUE(mode != "fixture"); }
};

TEST_F(Log, Issue202)
{
    if (mode == "skipped") GTEST_SKIP();
    if (mode == "crash") abort();
    if (mode == "exit") exit(1);
    if (mode == "quit") exit(0);
    EXPECT_FALSE(mode == "flaky" && sysconf(_SC_NPROCESSORS_ONLN) == 4);
    EXPECT_TRUE(mode != "new") << "a new bug";
    printf("waiting...");
}
