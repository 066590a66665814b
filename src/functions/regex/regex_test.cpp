#include "functions/regex/regex.h"

#include <doctest/doctest.h>

#include <thread>

#include "functions/regex/parser.h"
#include "functions/test_context.h"

using namespace aerolith;

namespace {

const FormatSettings kFormats;

/// A statement that is cancelled when it asks for the third time.
class CancelledContext final : public TestContext {
  public:
    CancelledContext() : TestContext(kFormats) {}
    Status check_interrupts() override {
        if (++questions < 3) return {};
        return Error(SqlState::kQueryCanceled, "cancelled");
    }
    int questions = 0;
};

std::string repeated(std::string_view text, int times) {
    std::string all;
    for (int i = 0; i < times; ++i) all += text;
    return all;
}

std::string spans_of(std::string_view pattern, std::string_view text) {
    TestContext context(kFormats);
    auto regex = Regex::compile(pattern);
    if (!regex.ok()) return regex.error().message();
    auto spans = (*regex)->match(context, text);
    if (!spans.ok()) return spans.error().message();
    std::string shown;
    for (RegexSpan span : *spans)
        shown += span.matched() ? fmt::format("{}-{} ", span.start, span.end) : "none ";
    return shown;
}

}  // namespace

TEST_CASE("a match ends soon after its statement") {
    CancelledContext context;
    // Each combination of three lengths has to be tried, and none will do: they would be even.
    std::string_view pattern = "^(a+)(a+)(a+)\\3\\2\\1b";
    std::string text = repeated("a", 201) + "b";
    auto matched = Regex::compile(pattern).value()->matches(context, std::string_view(text));
    REQUIRE_FALSE(matched.ok());
    CHECK(matched.error().message() == "cancelled");
    CHECK(context.questions == 3);
    // The same pattern is as good as before.
    CHECK(spans_of(pattern, "aaaaaab") == "0-7 0-1 1-2 2-3 ");
}

TEST_CASE("nesting and size have limits") {
    CHECK(spans_of(repeated("(", 150) + "a" + repeated(")", 150), "ba").starts_with("1-2 1-2 "));
    std::string_view too_complex = "invalid regular expression: regular expression is too complex";
    CHECK(spans_of(repeated("(", 5000) + "a" + repeated(")", 5000), "a") == too_complex);
    CHECK(spans_of("((a{255}){255}){255}", "a") == too_complex);
    CHECK(spans_of(repeated("(a)", 2000), repeated("a", 2000)).starts_with("0-2000 0-1 1-2 "));
}

TEST_CASE("what a matcher learns takes little memory") {
    TestContext context(kFormats);
    RegexSyntax syntax = parse_regex("([ab]*)a[ab]{14}(c?)", {}).value();
    RegexMatcher matcher(syntax);
    std::string text;
    for (std::uint32_t i = 0, random = 1; i < 50'000; ++i) {
        random = random * 1664525 + 1013904223;
        text += random >> 31 ? 'a' : 'b';
    }
    auto spans = matcher.match(context, text, 0, RegexMatchDetail::kGroups).value();
    REQUIRE(spans.size() == 3);
    CHECK(text[spans[1].end] == 'a');
    CHECK(spans[0].end == spans[1].end + 15);
    CHECK(matcher.memory() < 2 << 20);
}

TEST_CASE("threads may share a pattern") {
    auto regex = Regex::compile("(a|ab)(c|bcd)(d*)").value();
    auto use = [&](int& wrong) {
        TestContext context(kFormats);
        for (int i = 0; i < 300; ++i) {
            auto spans = regex->match(context, std::string_view("xabcd")).value();
            wrong += spans.size() != 4 || spans[1].end != 3 || spans[2].end != 4;
        }
    };
    int wrong[3] = {};
    {
        std::vector<std::jthread> threads;
        for (int& one : wrong) threads.emplace_back([&] { use(one); });
    }
    CHECK(wrong[0] + wrong[1] + wrong[2] == 0);
}

TEST_CASE("a match costs the text that it looks at, not all of it") {
    std::string text = repeated("a b ", 250'000);
    TestContext context(kFormats);
    RegexText searched(text);
    auto count = [&](EvalContext& asked) -> Result<int> {
        int matches = 0;
        auto regex = TRY(Regex::compile("\\w"));
        for (std::size_t from = 0;; ++matches) {
            auto spans = TRY(regex->match(asked, searched, from, RegexMatchDetail::kWhere));
            if (spans.empty()) return matches;
            from = spans[0].end;
        }
    };
    CHECK(count(context).value() == 500'000);
    CancelledContext cancelled;
    CHECK_FALSE(count(cancelled).ok());
}

TEST_CASE("long texts are searched to their end") {
    std::string text = repeated("the quick brown fox ", 20'000);
    CHECK(spans_of("jumps", text).empty());
    CHECK(spans_of("jumps", text + "jumps") == "400000-400005 ");
    CHECK(spans_of("x *j", text + "jumps") == "399998-400001 ");
    CHECK(spans_of("(?:k b| )*é", text + "é") == "399999-400002 ");
}
