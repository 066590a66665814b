#pragma once

#include <cstdint>

#include "common/result.h"

namespace aerolith {

// What nodes write to the log and to the catalog, and say to each other, is of the cluster's
// version: one that the programs of all its nodes speak. An operator moves it on once the last node
// has been upgraded. Until then each can go back to the program that it ran before. A new cluster
// begins with the newest.
//
//   2  labels of nodes, placement of rows by them, settings of databases, digests of rows that some
//      nodes have
//   3  logs of groups at the nodes that need them
//   4  changes of the mode of replication
//   5  tables whose rows are copied while they are written to
//   6  details of columns, indexes and tables that clients ask for, PL/pgSQL dropped
//   7  transactions that are prepared
//   8  materialized views
//   9  inverted indexes; functions, types, triggers, policies and their kin
//  10  tables that inherit; foreign tables, their servers and wrappers
//  11  settings of roles, hstore
//  12  partitions, rules, collations; exclusion by any operator, and more methods of indexes
//  13  partitions that are being detached, indexes for CLUSTER
//  14  text search dictionaries and configurations, triggers whose functions are built in
//  15  large documents in pieces, pending lists of inverted indexes
//  16  values of included columns in indexes
//  17  retention of tables
//  18  arrays of rows with OIDs of their own, comments on constraints of domains

inline constexpr std::uint32_t kOldestClusterVersion = 1;
inline constexpr std::uint32_t kNewestClusterVersion = 18;
/// From here on commits say where the keys of their parts lie.
inline constexpr std::uint32_t kPartKeysVersion = 3;
/// Leaders whose programs speak it lock several tables in one go.
inline constexpr std::uint32_t kTablesTogetherVersion = 4;
/// From here on all who change a row of such a table note it.
inline constexpr std::uint32_t kCopiedTablesVersion = 5;
/// From here on all can read such descriptors.
inline constexpr std::uint32_t kDetailsVersion = 6;
/// From here on every leader keeps the locks of such transactions.
inline constexpr std::uint32_t kPreparedTransactionsVersion = 7;
/// From here on all can read their descriptors.
inline constexpr std::uint32_t kMaterializedViewsVersion = 8;
/// From here on all who change a row keep its terms.
inline constexpr std::uint32_t kInvertedIndexesVersion = 9, kObjectsVersion = 9;
/// From here on all read the rows of a table's children with its own.
inline constexpr std::uint32_t kInheritanceVersion = 10;
/// From here on all can read such roles.
inline constexpr std::uint32_t kRoleSettingsVersion = 11;
/// From here on all can read such tables.
inline constexpr std::uint32_t kPartitionsVersion = 12, kRulesVersion = 12, kCollationsVersion = 12,
                               kExclusionVersion = 12;
/// From here on all leave such a partition out.
inline constexpr std::uint32_t kMaintenanceVersion = 13;
/// From here on all know such objects.
inline constexpr std::uint32_t kTextSearchVersion = 14;
/// From here on all read them.
inline constexpr std::uint32_t kOverflowVersion = 15, kPendingListsVersion = 15;
/// From here on all write them.
inline constexpr std::uint32_t kIncludedColumnsVersion = 16;
/// From here on no leader removes a dropped table before its time.
inline constexpr std::uint32_t kRetentionVersion = 17;
/// Programs that speak it say in a backup who has taken it.
inline constexpr std::uint32_t kBackupSourceVersion = 17;
/// From here on all know such types.
inline constexpr std::uint32_t kRowArraysVersion = 18, kDomainCommentsVersion = 18;

class MvccStore;
/// As the store's node has applied it. 55000: this program does not speak it.
Result<std::uint32_t> read_cluster_version(MvccStore& store);

}  // namespace aerolith
