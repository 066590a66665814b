// The pg_stat_progress_* views, which cover the sessions of all nodes.
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "sysviews/statistics_privileges.h"
#include "txn/locks/lock_manager.h"

namespace aerolith {
namespace {

/// Finished lockers are not tracked, so `lockers_done` stays 0 and the total shrinks instead.
void set_lockers(RowBuilder& row, std::int32_t process_id, CatalogView& session) {
    const std::vector<std::int32_t> lockers =
        session.storage().transactions().lock_manager().blockers(process_id);
    row.set("lockers_total", lockers.size());
    if (!lockers.empty()) row.set("current_locker_pid", lockers.front());
}

/// As in PostgreSQL, a role that may not see a session's statistics gets only its pid and database.
Status produce_command_progress(ProgressView view, std::initializer_list<std::string_view> counters,
                                SystemViewContext& context, RowBuilder& row) {
    CatalogView& session = context.session;
    const StatisticsPrivileges rights(session);
    for (const auto& [node, records] :
         context.session.parts().cluster_sessions.all_progress(session.cancel_token())) {
        for (const ProgressRecord& record : records) {
            if (record.view != view) continue;
            row.set("pid", record.process_id)
                .set("datid", record.database)
                .set("datname", record.database_name);
            if (rights.sees(record.role)) {
                row.set("relid", record.relation);
                row.set(view == ProgressView::kCopy ? "type" : "phase", record.phase);
                if (!record.command.empty()) row.set("command", record.command);
                for (const std::string_view column : counters) {
                    const auto found = std::ranges::find(record.counters, column,
                                                         &ProgressRecord::Counter::column);
                    row.set(column, found == record.counters.end() ? 0 : found->value);
                }
                if (view == ProgressView::kCreateIndex && record.phase.starts_with("waiting"))
                    set_lockers(row, record.process_id, session);
            }
            TRY(row.emit());
        }
    }
    return {};
}

}  // namespace

Status produce_pg_stat_progress_analyze(SystemViewContext& context, RowBuilder& row) {
    return produce_command_progress(
        ProgressView::kAnalyze,
        {"sample_blks_total", "sample_blks_scanned", "ext_stats_total", "ext_stats_computed",
         "child_tables_total", "child_tables_done", "current_child_table_relid"},
        context, row);
}

Status produce_pg_stat_progress_cluster(SystemViewContext& context, RowBuilder& row) {
    return produce_command_progress(
        ProgressView::kCluster,
        {"cluster_index_relid", "heap_tuples_scanned", "heap_tuples_written", "heap_blks_total",
         "heap_blks_scanned", "index_rebuild_count"},
        context, row);
}

Status produce_pg_stat_progress_copy(SystemViewContext& context, RowBuilder& row) {
    return produce_command_progress(
        ProgressView::kCopy,
        {"bytes_processed", "bytes_total", "tuples_processed", "tuples_excluded", "tuples_skipped"},
        context, row);
}

Status produce_pg_stat_progress_create_index(SystemViewContext& context, RowBuilder& row) {
    return produce_command_progress(
        ProgressView::kCreateIndex,
        {"index_relid", "lockers_total", "lockers_done", "current_locker_pid", "blocks_total",
         "blocks_done", "tuples_total", "tuples_done", "partitions_total", "partitions_done"},
        context, row);
}

Status produce_pg_stat_progress_vacuum(SystemViewContext& context, RowBuilder& row) {
    return produce_command_progress(
        ProgressView::kVacuum,
        {"heap_blks_total", "heap_blks_scanned", "heap_blks_vacuumed", "index_vacuum_count",
         "max_dead_tuple_bytes", "num_dead_item_ids"},
        context, row);
}

}  // namespace aerolith
