#pragma once

#include <cstdint>

// A *turn* is the time for which a thread runs one fiber or one task of the worker pool. Its CPU time is charged to the
// tenant of the statement that it worked for, together with the protocol work before and after the statement.
namespace aerolith {

struct Tenant;

/// Begins a turn on the calling thread. `tenant` is charged unless the turn works for a statement; it may be null.
/// `is_short` is explained at ShareBalance.
void begin_turn(Tenant* tenant, bool is_short);
/// Ends the calling thread's turn. Returns the tenant that was charged, or null.
Tenant* end_turn();
/// Returns the tenant that the calling thread's turn works for, or null.
Tenant* turn_tenant();

/// Returns the nanoseconds since the turn began, or since its last charge_turn().
std::int64_t uncharged_turn_nanos();
/// Charges the turn so far, also to StatementUse::cpu_nanos of the running statement.
void charge_turn(bool is_in_long_call = false);
/// Returns true if the turn has gone on for long without charge_turn(), as it does in a single long function call, and
/// then again at intervals of two time slices. Takes no lock.
bool is_long_call_due();

}  // namespace aerolith
