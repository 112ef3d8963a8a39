/* Makes common runtimes use the same instructions on every host.
 *
 * Not every host can trap cpuid. These variables restrict glibc, Go, OpenSSL and the JVM to
 * x86-64-v2. They are set on all hosts, so that those with and without the trap agree.
 * One more turns off a check that cannot work here. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

struct pin {
    const char *name;      /* With its "=". */
    const char *separator; /* Joins the value to the program's own; NULL if that takes precedence. */
    const char *program;   /* The only file name that gets it, or NULL. */
    const char *value;
    bool is_for_leak_check;
};

static const struct pin pins[] = {
    /* Without XSAVE, glibc drops all that depends on it. Names with "_Usable" serve versions before 2.33.
     * glibc sets Avoid_Non_Temporal_Memset on Skylake servers, and 2.41 chooses its memset by it. */
    {"GLIBC_TUNABLES=", ":", NULL,
     "glibc.cpu.hwcap_mask=0:glibc.cpu.hwcaps=-XSAVE,-XSAVEC,-AVX,-AVX2,-AVX512F,-AVX512BW,"
     "-AVX512DQ,-AVX512VL,-FMA,-FMA4,-BMI1,-BMI2,-LZCNT,-MOVBE,-ERMS,-FSRM,-RTM,-AVX_Fast_Unaligned_Load,"
     "-Slow_BSF,-Slow_SSE4_2,-Fast_Copy_Backward,Fast_Unaligned_Load,Fast_Unaligned_Copy,-XSAVEC_Usable,"
     "-AVX_Usable,-AVX2_Usable,-AVX512F_Usable,-FMA_Usable,-FMA4_Usable,-Avoid_Non_Temporal_Memset",
     false},
    {"GODEBUG=", ",", NULL, "cpu.all=off", false},
    /* Leaf 1 up to SSE4.2, without AES-NI and rdrand, and nothing of leaf 7. */
    {"OPENSSL_ia32cap=", NULL, NULL, "0x00982201078bfbff:0", false},
    /* The JVM prints this variable, which would be noise in the output of other launchers. */
    {"JAVA_TOOL_OPTIONS=", " ", "java",
     "-XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:UseAVX=0 -XX:UseSSE=4 -XX:-UseAES "
     "-XX:-UseCLMUL -XX:-UseSHA -XX:-UseFMA -XX:-UseBMI1Instructions -XX:-UseBMI2Instructions "
     "-XX:-UseCountLeadingZerosInstruction -XX:-UseCountTrailingZerosInstruction -XX:-UseFastStosb",
     false},
    /* LeakSanitizer stops the threads with ptrace, which is not emulated. This variable overrides ASAN_OPTIONS. */
    {"LSAN_OPTIONS=", ":", NULL, "detect_leaks=0", true},
};

static_assert(sizeof pins / sizeof pins[0] == LINUX_PIN_COUNT, "callers leave room for each");

static char *join(const char *setting, const char *separator, const char *value)
{
    size_t size = strlen(setting) + strlen(separator) + strlen(value) + 1;
    char *text = sim_allocate(size);
    (void)snprintf(text, size, "%s%s%s", setting, separator, value);
    return text;
}

void linux_environment_pin(char **list, uint32_t *count, const char *program, bool checks_leaks)
{
    for (const struct pin *pin = pins; pin < pins + LINUX_PIN_COUNT; pin++) {
        bool is_for_other = pin->program && strcmp(pin->program, basename(program)) != 0;
        if (is_for_other || (pin->is_for_leak_check && !checks_leaks)) {
            continue;
        }
        uint32_t slot = 0;
        while (slot < *count && strncmp(list[slot], pin->name, strlen(pin->name)) != 0) {
            slot++;
        }
        if (slot == *count) {
            list[(*count)++] = join(pin->name, "", pin->value);
        } else if (pin->separator && !strstr(list[slot], pin->value)) {
            char *own = list[slot];
            list[slot] = join(own, pin->separator, pin->value);
            free(own);
        }
    }
    list[*count] = NULL;
}
