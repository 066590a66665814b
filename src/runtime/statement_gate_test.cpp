#include "runtime/statement_gate.h"

#include <doctest/doctest.h>

#include "common/statement_meter.h"

namespace aerolith {
namespace {

struct GatedStatement {
    explicit GatedStatement(bool may_hold_locks = false) : ticket(use, may_hold_locks) {}
    bool runs() const { return ticket.admitted.is_set(); }

    CancelToken cancel;
    StatementUse use{cancel};
    StatementGate::Ticket ticket;
};

void review_until_blocked(StatementGate& gate) {
    for (int i = 0; i < StatementGate::kReviewsUntilBlocked; ++i) gate.review(1, 0);
}

}  // namespace

TEST_CASE("a gate admits in the order of arrival, and bounds its queue") {
    StatementGate gate(StatementGate::Kind::kConcurrency);
    GatedStatement first, cancelled, second, third, rejected;
    for (GatedStatement* each : {&first, &cancelled, &second, &third})
        REQUIRE(gate.enter(each->ticket, 1, 3, 0));
    CHECK_FALSE(gate.enter(rejected.ticket, 1, 3, 0));
    CHECK(first.runs());
    gate.leave(cancelled.ticket, 0);
    CHECK_FALSE(second.runs());
    gate.leave(first.ticket, 0);
    CHECK(second.runs());
    CHECK_FALSE(third.runs());
    gate.review(0, 0);  // the limit is removed
    CHECK(third.runs());
}

TEST_CASE("a blocked statement lends its place to the statements that it may be waiting for") {
    StatementGate gate(StatementGate::Kind::kConcurrency);
    GatedStatement blocked, fresh, lock_holder(true), later;
    for (GatedStatement* each : {&blocked, &fresh, &lock_holder})
        REQUIRE(gate.enter(each->ticket, 1, 9, 0));
    blocked.use.wait_event = WaitEvent::kSleep;
    review_until_blocked(gate);
    CHECK(gate.running() == 1);
    blocked.use.wait_event = WaitEvent::kRowLock;
    gate.review(1, 0);
    CHECK(gate.running() == 1);
    review_until_blocked(gate);
    CHECK(lock_holder.runs());
    gate.leave(lock_holder.ticket, 0);
    CHECK_FALSE(fresh.runs());
    blocked.use.wait_event = WaitEvent::kExtension;
    gate.review(1, 0);
    CHECK(fresh.runs());

    blocked.use.wait_event = WaitEvent::kNone;
    gate.review(1, 0);
    gate.leave(fresh.ticket, 0);
    REQUIRE(gate.enter(later.ticket, 1, 9, 0));
    CHECK_FALSE(later.runs());
}

TEST_CASE("an endless statement holds a place for long statements only for its lease") {
    StatementGate gate(StatementGate::Kind::kOverload);
    GatedStatement computing, stuck, last;
    for (GatedStatement* each : {&computing, &stuck, &last})
        REQUIRE(gate.enter(each->ticket, 1, 9, 0));
    computing.use.cpu_nanos = StatementGate::kLeaseCpuNanos - 1;
    gate.review(1, 0);
    CHECK_FALSE(stuck.runs());
    ++computing.use.cpu_nanos;
    gate.review(1, 0);
    CHECK(stuck.runs());
    gate.review(1, StatementGate::kLeaseNanos - 1);
    CHECK_FALSE(last.runs());
    gate.review(1, StatementGate::kLeaseNanos);
    CHECK(last.runs());
}

}  // namespace aerolith
