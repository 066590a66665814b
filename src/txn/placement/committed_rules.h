#pragma once

#include "cluster/shards/shard_assignment.h"

namespace aerolith {

// Makes the table options `replicas` and `placement` transactional. A statement writes each index's rule as a row, and
// the system group's leader copies the committed rows to the rules that place the shards:
//   system index 31: index (u32 BE) -> the fields of an IndexRule

class CancelToken;
class Transaction;
class TransactionManager;
struct CommitGroupsHost;
struct PlacementChange;

/// Makes `rule` the rule of the index if the transaction commits. Must precede the creation of a tentative rule.
Status write_index_rule(Transaction& transaction, std::uint32_t index, const IndexRule& rule);

/// Stores the rules of a PlacementChange::Kind::kAssign for the cluster that this node may found later.
/// REQUIRES: single-node mode.
Status store_standalone_rules(TransactionManager& transactions, const PlacementChange& order);

/// Replaces the existing `rules` by those that transactions have committed.
Status apply_committed_rules(MvccStore& store, IndexRules& rules);

/// Returns the indexes with a tentative rule whose transaction has ended. This node has applied those that committed.
Result<std::set<std::uint32_t>> find_ended_creations(const CommitGroupsHost& host,
                                                     const GroupPlacement& placement,
                                                     CancelToken& cancel);

/// Deletes the rows of purged indexes.
Status erase_purged_rules(const CommitGroupsHost& host, CancelToken& cancel);

}  // namespace aerolith
