#pragma once

#include <string_view>
#include <utility>

#include "common/oid.h"

namespace aerolith {

/// PostgreSQL's predefined roles, with its OIDs, and our pg_read_history, pg_create_ledger and pg_operate_cluster
/// (docs/operations/security.md).
inline constexpr Oid kMonitorRole = 3373, kReadAllSettingsRole = 3374, kReadAllStatsRole = 3375,
                     kStatScanTablesRole = 3377, kSignalBackendRole = 4200, kCheckpointRole = 4544,
                     kReadServerFilesRole = 4569, kWriteServerFilesRole = 4570,
                     kExecuteServerProgramRole = 4571, kDatabaseOwnerRole = 6171,
                     kReadAllDataRole = 6181, kWriteAllDataRole = 6182, kReadHistoryRole = 15000,
                     kCreateLedgerRole = 15001, kOperateClusterRole = 15002;
inline constexpr Oid kMaintainRole = 6337;            // has MAINTAIN on every table
inline constexpr Oid kCreateSubscriptionRole = 6304;  // from PostgreSQL 16

inline constexpr std::pair<Oid, std::string_view> kPredefinedRoles[] = {
    {kMonitorRole, "pg_monitor"},
    {kReadAllSettingsRole, "pg_read_all_settings"},
    {kReadAllStatsRole, "pg_read_all_stats"},
    {kStatScanTablesRole, "pg_stat_scan_tables"},
    {kSignalBackendRole, "pg_signal_backend"},
    {kCheckpointRole, "pg_checkpoint"},
    {kReadServerFilesRole, "pg_read_server_files"},
    {kWriteServerFilesRole, "pg_write_server_files"},
    {kExecuteServerProgramRole, "pg_execute_server_program"},
    {kDatabaseOwnerRole, "pg_database_owner"},
    {kReadAllDataRole, "pg_read_all_data"},
    {kWriteAllDataRole, "pg_write_all_data"},
    {kReadHistoryRole, "pg_read_history"},
    {kCreateLedgerRole, "pg_create_ledger"},
    {kOperateClusterRole, "pg_operate_cluster"},
};

}  // namespace aerolith
