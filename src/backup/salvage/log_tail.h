#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "txn/protocol/oracle_time.h"

namespace aerolith {

/// The votes that one node has for a commit.
struct TailCommit {
    OracleTime time;                          ///< the highest of the votes
    std::vector<std::uint64_t> participants;  ///< empty if no retained record lists them
    std::set<std::uint64_t> accepted;         ///< the groups whose share the node has
    bool is_committed = false;  ///< a group has logged the outcome and the final `time`
    bool is_refused = false;
    bool is_pending = false;   ///< a group has yet to apply its share
    bool has_effects = false;  ///< some writes are applied, even if `is_committed` is not set
};

/// How safe it is to recover a transaction, in descending order.
enum class Certainty : std::uint8_t {
    kCertain,
    kUncertain,  ///< it may depend on commits that the node lacks, or another node may have refused it
    kBroken,     ///< the node lacks one of its shares, or the catalog that it used
};

/// Describes the commits of one node after its recovery point; see docs/internals/salvage.md.
struct LogTail {
    Timestamp point;
    Timestamp system;  ///< the system group's newest commit
    /// For each recoverable commit group, a timestamp up to which the node has the group's share of every commit.
    std::map<std::uint64_t, Timestamp> frontiers{};
    std::map<std::string, TailCommit> commits{};  ///< by CommitId::name()
    std::set<Timestamp> written{};                ///< of the stored row versions after `point`

    /// Returns the transactions that have taken effect or can, by commit timestamp.
    std::map<Timestamp, Certainty> classify() const;
};

}  // namespace aerolith
