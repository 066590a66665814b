#pragma once

#include <cstdint>

#include "common/result.h"

// The points at which a running statement submits to the scheduler. Each applies to the statement that the calling
// fiber or thread works for. Waits end with the statement's cancellation error.
namespace aerolith {

class FiberExecutor;

/// Lets other work run if the caller has used up its time slice, and waits while the statement's share is above its CPU
/// cap or I/O limit. A fiber continues on `pool` after its slice, or on its own executor if that is null. Fails with
/// 53000 if the statement has become long and finds the admission queue full. CPU-bound work calls this about every
/// 100 us. REQUIRES: the caller holds no std::mutex.
Status pace_statement(FiberExecutor* pool);

/// Performs only the admission step of pace_statement(). For a fiber that waits while workers compute for it.
Status admit_long_statement();

/// Moves the calling fiber from its I/O thread to `pool` if its share is displaced (share_balance.h). Called before a
/// statement is planned or run.
void pace_new_work(FiberExecutor& pool);

/// Counts `bytes` against the I/O limit. Does not wait, so the caller may hold a mutex.
void charge_statement_io(std::uint64_t bytes);

/// Waits until the share may commit `bytes`, according to its I/O limit and the write pressure of the nodes.
Status pace_commit(std::uint64_t bytes);

}  // namespace aerolith
