#include "common/statement_boundary.h"

#include <doctest/doctest.h>

#include "common/result.h"
#include "common/statement_meter.h"

using namespace aerolith;

namespace {

// Not inlined: what is asked is what lies on the stack.
[[gnu::noinline]] bool ask() {
    const bool can = can_end_statement();
    asm volatile("");
    return can;
}
[[gnu::noinline]] bool ask_where_nothing_is_thrown() noexcept {
    std::string needs_cleaning(100, 'x');
    const bool can = ask();
    asm volatile("" : : "r"(needs_cleaning.data()) : "memory");
    return can;
}
struct AsksAtItsEnd {
    bool& can;
    ~AsksAtItsEnd() { can = ask(); }
};

Result<int> within_a_statement(auto body) {
    bool threw = false;
    return guarded(threw, [&]() -> Result<int> { return body(); });
}

class Stop final : public StopRequest {
  public:
    void request() { reason_.store(CancelReason{1}); }
    Error error() const override { return Error(SqlState::kQueryCanceled, "stopped"); }
};

}  // namespace

TEST_CASE("a failed assertion ends its statement") {
    bool threw = false;
    const Result<int> result = guarded(threw, [&]() -> Result<int> {
        ASSERT(!threw && "not so");
        UNREACHABLE();
    });
    CHECK(threw);
    CHECK(result.error().state() == SqlState::kInternalError);
    CHECK(result.error().message().starts_with("assertion failed: unreachable (src/common/"));
}

TEST_CASE("an error that is returned is no failure") {
    bool threw = true;
    const Result<int> result =
        guarded(threw, []() -> Result<int> { return Error(SqlState::kDivisionByZero, "x"); });
    CHECK(!threw);
    CHECK(result.error().state() == SqlState::kDivisionByZero);
}

TEST_CASE("exceptions become errors") {
    const Result<int> out = within_a_statement([] { return std::vector<int>().at(1); });
    CHECK(out.error().state() == SqlState::kInternalError);
    const Result<int> memory = within_a_statement([]() -> int { throw std::bad_alloc(); });
    CHECK(memory.error().state() == SqlState::kOutOfMemory);
}

TEST_CASE("a statement can end only where nothing on its stack forbids it") {
    CHECK(!ask());
    CHECK(*within_a_statement([] { return ask(); }) == 1);
    CHECK(*within_a_statement([] { return ask_where_nothing_is_thrown(); }) == 0);
    CHECK(*within_a_statement([] { return vital([] { return ask(); }); }) == 0);
    CHECK(*within_a_statement([] {
        bool can = true;
        { AsksAtItsEnd end{can}; }
        return can;
    }) == 0);
}

TEST_CASE("a cancelled statement ends where it allocates") {
    Stop stop;
    StatementUse use{stop};
    StatementMeter meter(use);
    const StatementMeter::Scope statement(meter);
    const Result<int> before = within_a_statement([] { return *std::make_unique<int>(1); });
    CHECK(*before == 1);
    stop.request();
    const Result<int> after = within_a_statement([] {
        std::vector<std::string> texts;
        for (int i = 0; i < 1000; ++i) texts.emplace_back(100, 'x');
        return 1;
    });
    CHECK(after.error().message() == "stopped");
}
