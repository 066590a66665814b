#include "server/log_format.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

constexpr std::int64_t kNow = 1'700'000'000'123'456;
const LogOrigin kAnn{1234, "ann", "shop", "a\nb", "10.0.0.1", 4711, 1'699'999'999'000'000, 7};

TEST_CASE("log lines have PostgreSQL's prefix, and nothing of a client begins one") {
    const Diagnostic said{
        .state = SqlState::kSyntaxError, .message = "wrong", .hint = "one\ntwo", .position = 3};
    CHECK(text_log_lines({said, "\u00e4 b", &kAnn}, "%m [%p] ", kNow) ==
          "2023-11-14 22:13:20.123 UTC [1234] ERROR:  wrong at character 3\n"
          "2023-11-14 22:13:20.123 UTC [1234] HINT:  one\n\ttwo\n"
          "2023-11-14 22:13:20.123 UTC [1234] STATEMENT:  \u00e4 b");
    const Diagnostic plain{.severity = Severity::kLog, .message = "m"};
    CHECK(text_log_lines({plain, {}, &kAnn}, "%q%u@%-6d|%5a|%r %c %l %% %z", kNow) ==
          "ann@shop  |  a?b|10.0.0.1(4711) 6553f0ff.4d2 7 % LOG:  m");
    CHECK(text_log_lines({plain}, "%n %q%u ", kNow) == "1700000000.123 LOG:  m");
    for (const std::string_view unfinished : {"%", "%-", "%12"})
        CHECK(text_log_lines({plain}, unfinished, kNow) == "LOG:  m");
}

}  // namespace
}  // namespace aerolith
