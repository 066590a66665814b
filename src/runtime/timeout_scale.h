#pragma once

namespace aerolith {

/// Factor for the timeouts after which a node considers another node failed, or stops waiting for a leader, for a
/// signed commit receipt or for the last write to the commit archive. It is 1 except in tests, where an overloaded
/// machine must not cause a failover. Set once, before the server starts. Leader leases are safe only if all nodes of a
/// cluster use the same factor.
inline unsigned failure_timeout_scale = 1;

}  // namespace aerolith
