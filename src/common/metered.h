#pragma once

#include "common/statement_boundary.h"
#include "common/statement_meter.h"

namespace aerolith {

/// Runs `body` for a statement, outside the statement's own fiber. Charges its allocations to the statement through
/// `meter`, and converts exceptions into errors as guarded() does. The statement's StatementUse is not accessed after
/// this returns, so the caller may then signal completion and let the session end.
template <class Body>
auto metered(StatementMeter& meter, Body&& body) -> decltype(body()) {
    const StatementMeter::Scope scope(meter);
    bool threw = false;
    return guarded(threw, body);
}

template <class Body>
auto metered(StatementUse& use, Body&& body) -> decltype(body()) {
    StatementMeter meter(use);
    return metered(meter, body);
}

}  // namespace aerolith
