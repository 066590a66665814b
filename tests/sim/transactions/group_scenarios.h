#pragma once

#include <cstdint>

namespace aerolith::sim {

// Each function prints its results, and returns whether its checks have passed.

/// Checks that each scripted race shows its anomaly without its GroupGuard, in one of `seeds` runs, and not with it.
bool run_guard_scenarios(std::uint64_t seeds);
/// Counts the calls to the system group for each kind of transaction, and takes the quorum from one of two groups.
bool run_scale_scenarios();
/// Checks that groups become available again after scripted faults.
bool run_recovery_scenarios();
/// Checks that row locks outlast the crash of a leader, and that a slow commit neither fails nor delays SKIP LOCKED.
bool run_lock_scenarios();
/// Checks in byzantine mode that a commit in four groups takes no more rounds than in one, and that commits which
/// reach two groups in opposite orders do not deadlock.
bool run_parallel_scenarios();
/// Returns whether concurrent commits in one group share the entries of the system group in byzantine mode.
bool run_cut_scenarios();
/// Checks that each scripted attack on a cut succeeds without its guard, and fails with it.
bool are_cut_guards_needed();
/// Checks that decisions and handover marks ahead of a group's log do harm without the fence, and none with it.
bool is_fence_needed();
/// Checks that a node installs a forged snapshot only without ConfirmedStream, and gets a true one without a quorum.
bool are_confirmed_snapshots_needed();
/// Checks that a leader is deposed if it serves requests in byzantine mode without having logged the CheckedEpoch.
bool is_omitted_epoch_detected();
/// Gives each node of two clusters in byzantine mode the same load. Returns whether the busiest node of the larger one
/// has at most half as many messages and signatures for each update.
bool compare_cut_load(std::uint64_t few_nodes, std::uint64_t many_nodes);
/// Repairs a group that has lost two of its three nodes. In even seeds, the survivor has missed the last changes.
bool run_repair_scenarios(std::uint64_t seeds);
/// Gives each node of two clusters the same load, and compares their busiest nodes apart from the oracle.
bool compare_group_load(std::uint64_t few_nodes, std::uint64_t many_nodes);

}  // namespace aerolith::sim
