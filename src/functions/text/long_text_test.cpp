#include <doctest/doctest.h>

#include "common/statement_boundary.h"
#include "common/statement_meter.h"
#include "functions/text/text_functions.h"
#include "types/array/array.h"

using namespace aerolith;

namespace {

class Cancelled final : public StopRequest {
  public:
    Cancelled() { reason_.store(CancelReason{1}); }
    Error error() const override { return Error(SqlState::kQueryCanceled, "stopped"); }
};

/// Whether a call that allocates nothing ends when its statement has been cancelled.
bool can_be_ended(auto call) {
    const Cancelled stop;
    StatementUse use{stop};
    StatementMeter meter(use);
    bool threw = false;
    const Result<std::size_t> result = guarded(threw, [&]() -> Result<std::size_t> {
        const StatementMeter::Scope statement(meter);
        return call();
    });
    return threw && result.error().state() == SqlState::kQueryCanceled;
}

}  // namespace

TEST_CASE("long texts and arrays are worked on until the statement is to end") {
    const std::string text(10 << 20, 'a');
    CHECK(can_be_ended([&] { return find_part(text, "b"); }));
    for (const char* pattern : {"%b%", "%ab%", "%_b"})
        CHECK(can_be_ended([&] { return std::size_t{*matches_like(text, pattern, "")}; }));
    ArrayBuilder builder(type_oid::kInt4);
    for (std::int32_t i = 0; i < 100'000; ++i) builder.add(Datum::of(i));
    std::string array;
    builder.finish(array);
    CHECK(can_be_ended([&] {
        std::size_t count = 0;
        for (auto cursor = ArrayView(array).elements(); cursor.next();) ++count;
        return count;
    }));
}

TEST_CASE("a part is found wherever it begins in a long text") {
    constexpr std::size_t kWindow = 4 << 20;
    for (std::size_t length : {std::size_t{3}, std::size_t{200}}) {
        const std::string part = std::string(length - 1, 'a') + 'b';
        for (std::size_t before :
             {std::size_t{0}, kWindow - 2, kWindow - 1, kWindow, 2 * kWindow}) {
            const std::string text = std::string(before, 'x') + part + "end";
            CHECK(find_part(text, part) == before);
            CHECK(find_part(text, part, before + 1) == text.npos);
            CHECK(find_part(text, "end", before) == before + length);
        }
    }
    CHECK(find_part("abc", "") == 0);
    CHECK(find_part("abc", "", 3) == 3);
    CHECK(find_part("abc", "c", 3) == std::string_view::npos);
}
