#pragma once

#include <cstdint>

#include "common/result.h"

/// Decides whether a tenant may use more memory. The budget of a share is a part of what the other shares leave
/// (dynamic thresholds, as in fair_share.h), and at most the memory limit of its resource group. A share is not refused
/// for the node's sake while another share holds more: that one has to make room. Thread-safe.
namespace aerolith {
struct ResourceShare;
struct StatementUse;
}  // namespace aerolith

namespace aerolith::share_budget {

/// A session that holds no more than this can always run a statement, and a message of this size is always received.
inline constexpr std::int64_t kSessionAllowance = 512 * 1024;

/// Returns the free memory below which the node takes memory from a share.
std::int64_t least_room();
/// Returns the bytes that `share` may hold while its statements run.
std::int64_t running_budget(const ResourceShare& share);
/// Returns the bytes that the sessions of `share` may keep between statements.
std::int64_t retained_budget(const ResourceShare& share);
/// Returns whether the running statement's share holds more than half of its running_budget().
bool is_half_used();

/// Returns true if the statement can have `bytes` more at once. Otherwise request() decides. Does not allocate.
bool is_granted(const StatementUse& use, std::int64_t bytes);
/// Fails with 53200 if the statement cannot have `bytes` more. If the node is full, blocks the thread for up to a few
/// seconds while caches or a larger share release memory.
Status request(const StatementUse& use, std::int64_t bytes);
/// Fails with 53200 if the sessions of `share` may not keep `bytes` in total between statements.
Status check_retained(const ResourceShare& share, std::int64_t bytes);

/// Reports the share that the node would take memory from first, with its weight, and the weight of the second.
void set_heaviest(const ResourceShare* share, std::int64_t weight, std::int64_t next_weight);

/// The memory for which statements wait in request().
struct Demand {
    std::int64_t bytes = 0;
    std::int64_t claimed_bytes = 0;  ///< the part for which a larger consumer may be ended
};
/// Returns the free memory that the node needs in order to grant the waiting requests.
Demand demand();
/// Reports one round of the node's memory watch. The waiting requests fail after a few rounds in which no memory is
/// being released.
void end_round(bool is_releasing);

}  // namespace aerolith::share_budget
