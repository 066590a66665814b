#include "types/xml/xpath_watchdog.h"

#include <doctest/doctest.h>

#include <atomic>

#include "common/statement_meter.h"
#include "common/timing_for_test.h"

namespace aerolith::xpath_watchdog_test {
namespace {

class Stop final : public StopRequest {
  public:
    void request() { reason_.store(CancelReason{1}); }
    Error error() const override { return Error(SqlState::kQueryCanceled, "cancelled"); }
};

TEST_CASE("cancelling a statement lowers the step limit of its XPath evaluation") {
    Stop stop;
    StatementUse use{stop};
    StatementMeter meter(use);
    const StatementMeter::Scope statement(meter);
    unsigned long limit = 0;
    const XPathWatch watch(limit);
    meter.disarm();  // the checks below allocate
    const auto is_lowered = [&] { return std::atomic_ref(limit).load() == 1; };
    watch.poll();
    CHECK(!is_lowered());
    stop.request();
    CHECK(testing::eventually(is_lowered));
}

}  // namespace
}  // namespace aerolith::xpath_watchdog_test
