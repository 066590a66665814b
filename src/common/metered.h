#pragma once

#include "common/statement_boundary.h"
#include "common/statement_meter.h"

namespace aerolith {

/// Runs work for a statement beside the statement's own fiber, guarded. Nothing touches the
/// statement's use afterwards, so the caller may then say that it is done, and the session may end.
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
