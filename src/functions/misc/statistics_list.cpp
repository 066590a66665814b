// PostgreSQL's statistics functions (pg_stat_get_*). Counters that have no equivalent here (blocks, the
// background writer) are always 0.
#include "functions/families.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {
namespace {

std::int64_t uncounted(std::int32_t) {
    return 0;
}
std::int64_t uncounted_at_all() {
    return 0;
}
double no_time(std::int32_t) {
    return 0;
}
double no_time_at_all() {
    return 0;
}
std::optional<std::int64_t> never(std::int32_t) {
    return std::nullopt;
}
std::optional<std::int64_t> never_at_all() {
    return std::nullopt;
}

constexpr FunctionSpec statistic(Oid oid, std::string_view signature, ScalarKernel kernel) {
    return stable(internal(oid, signature, kernel));
}

constexpr FunctionSpec kStatistics[] = {
    statistic(1941, "pg_stat_get_db_numbackends(oid) -> integer",
              strict_catalog_kernel<"pg_stat_get_db_numbackends">),
    statistic(1928, "pg_stat_get_numscans(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_numscans">),
    statistic(1929, "pg_stat_get_tuples_returned(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_tuples_returned">),
    statistic(1930, "pg_stat_get_tuples_fetched(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_tuples_fetched">),
    statistic(1931, "pg_stat_get_tuples_inserted(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_tuples_inserted">),
    statistic(1932, "pg_stat_get_tuples_updated(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_tuples_updated">),
    statistic(1933, "pg_stat_get_tuples_deleted(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_tuples_deleted">),
    statistic(1934, "pg_stat_get_blocks_fetched(oid) -> bigint", vectorise<uncounted>),
    statistic(1935, "pg_stat_get_blocks_hit(oid) -> bigint", vectorise<uncounted>),
    statistic(1942, "pg_stat_get_db_xact_commit(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_xact_commit">),
    statistic(1943, "pg_stat_get_db_xact_rollback(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_xact_rollback">),
    statistic(1944, "pg_stat_get_db_blocks_fetched(oid) -> bigint", vectorise<uncounted>),
    statistic(1945, "pg_stat_get_db_blocks_hit(oid) -> bigint", vectorise<uncounted>),
    statistic(1972, "pg_stat_get_tuples_hot_updated(oid) -> bigint", vectorise<uncounted>),
    statistic(2758, "pg_stat_get_db_tuples_returned(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_tuples_returned">),
    statistic(2759, "pg_stat_get_db_tuples_fetched(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_tuples_fetched">),
    statistic(2760, "pg_stat_get_db_tuples_inserted(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_tuples_inserted">),
    statistic(2761, "pg_stat_get_db_tuples_updated(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_tuples_updated">),
    statistic(2762, "pg_stat_get_db_tuples_deleted(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_tuples_deleted">),
    statistic(2769, "pg_stat_get_bgwriter_timed_checkpoints() -> bigint",
              vectorise<uncounted_at_all>),
    statistic(2770, "pg_stat_get_bgwriter_requested_checkpoints() -> bigint",
              vectorise<uncounted_at_all>),
    statistic(2771, "pg_stat_get_bgwriter_buf_written_checkpoints() -> bigint",
              vectorise<uncounted_at_all>),
    statistic(2772, "pg_stat_get_bgwriter_buf_written_clean() -> bigint",
              vectorise<uncounted_at_all>),
    statistic(2773, "pg_stat_get_bgwriter_maxwritten_clean() -> bigint",
              vectorise<uncounted_at_all>),
    statistic(2781, "pg_stat_get_last_vacuum_time(oid) -> timestamp with time zone",
              strict_catalog_kernel<"pg_stat_get_last_vacuum_time">),
    statistic(2782, "pg_stat_get_last_autovacuum_time(oid) -> timestamp with time zone",
              vectorise<never>),
    statistic(2783, "pg_stat_get_last_analyze_time(oid) -> timestamp with time zone",
              strict_catalog_kernel<"pg_stat_get_last_analyze_time">),
    statistic(2784, "pg_stat_get_last_autoanalyze_time(oid) -> timestamp with time zone",
              strict_catalog_kernel<"pg_stat_get_last_autoanalyze_time">),
    statistic(2844, "pg_stat_get_db_blk_read_time(oid) -> double precision", vectorise<no_time>),
    statistic(2845, "pg_stat_get_db_blk_write_time(oid) -> double precision", vectorise<no_time>),
    statistic(2859, "pg_stat_get_buf_alloc() -> bigint", vectorise<uncounted_at_all>),
    statistic(2878, "pg_stat_get_live_tuples(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_live_tuples">),
    statistic(2879, "pg_stat_get_dead_tuples(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_dead_tuples">),
    statistic(2978, "pg_stat_get_function_calls(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_function_calls">),
    statistic(2979, "pg_stat_get_function_total_time(oid) -> double precision",
              strict_catalog_kernel<"pg_stat_get_function_total_time">),
    statistic(2980, "pg_stat_get_function_self_time(oid) -> double precision",
              strict_catalog_kernel<"pg_stat_get_function_self_time">),
    statistic(3037, "pg_stat_get_xact_numscans(oid) -> bigint", vectorise<uncounted>),
    statistic(3038, "pg_stat_get_xact_tuples_returned(oid) -> bigint", vectorise<uncounted>),
    statistic(3039, "pg_stat_get_xact_tuples_fetched(oid) -> bigint", vectorise<uncounted>),
    statistic(3040, "pg_stat_get_xact_tuples_inserted(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_xact_tuples_inserted">),
    statistic(3041, "pg_stat_get_xact_tuples_updated(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_xact_tuples_updated">),
    statistic(3042, "pg_stat_get_xact_tuples_deleted(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_xact_tuples_deleted">),
    statistic(3043, "pg_stat_get_xact_tuples_hot_updated(oid) -> bigint", vectorise<uncounted>),
    statistic(3044, "pg_stat_get_xact_blocks_fetched(oid) -> bigint", vectorise<uncounted>),
    statistic(3045, "pg_stat_get_xact_blocks_hit(oid) -> bigint", vectorise<uncounted>),
    statistic(3046, "pg_stat_get_xact_function_calls(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_xact_function_calls">),
    statistic(3047, "pg_stat_get_xact_function_total_time(oid) -> double precision",
              strict_catalog_kernel<"pg_stat_get_xact_function_total_time">),
    statistic(3048, "pg_stat_get_xact_function_self_time(oid) -> double precision",
              strict_catalog_kernel<"pg_stat_get_xact_function_self_time">),
    statistic(3054, "pg_stat_get_vacuum_count(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_vacuum_count">),
    statistic(3055, "pg_stat_get_autovacuum_count(oid) -> bigint", vectorise<uncounted>),
    statistic(3056, "pg_stat_get_analyze_count(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_analyze_count">),
    statistic(3057, "pg_stat_get_autoanalyze_count(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_autoanalyze_count">),
    statistic(3065, "pg_stat_get_db_conflict_tablespace(oid) -> bigint", vectorise<uncounted>),
    statistic(3066, "pg_stat_get_db_conflict_lock(oid) -> bigint", vectorise<uncounted>),
    statistic(3067, "pg_stat_get_db_conflict_snapshot(oid) -> bigint", vectorise<uncounted>),
    statistic(3068, "pg_stat_get_db_conflict_bufferpin(oid) -> bigint", vectorise<uncounted>),
    statistic(3069, "pg_stat_get_db_conflict_startup_deadlock(oid) -> bigint",
              vectorise<uncounted>),
    statistic(3070, "pg_stat_get_db_conflict_all(oid) -> bigint", vectorise<uncounted>),
    statistic(3074, "pg_stat_get_db_stat_reset_time(oid) -> timestamp with time zone",
              strict_catalog_kernel<"pg_stat_get_db_stat_reset_time">),
    statistic(3075, "pg_stat_get_bgwriter_stat_reset_time() -> timestamp with time zone",
              vectorise<never_at_all>),
    statistic(3150, "pg_stat_get_db_temp_files(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_temp_files">),
    statistic(3151, "pg_stat_get_db_temp_bytes(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_temp_bytes">),
    statistic(3152, "pg_stat_get_db_deadlocks(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_deadlocks">),
    statistic(3160, "pg_stat_get_checkpoint_write_time() -> double precision",
              vectorise<no_time_at_all>),
    statistic(3161, "pg_stat_get_checkpoint_sync_time() -> double precision",
              vectorise<no_time_at_all>),
    statistic(3177, "pg_stat_get_mod_since_analyze(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_mod_since_analyze">),
    statistic(3426, "pg_stat_get_db_checksum_failures(oid) -> bigint", vectorise<uncounted>),
    statistic(3428, "pg_stat_get_db_checksum_last_failure(oid) -> timestamp with time zone",
              vectorise<never>),
    statistic(3788, "pg_stat_get_snapshot_timestamp() -> timestamp with time zone",
              strict_catalog_kernel<"pg_stat_get_snapshot_timestamp">),
    statistic(5053, "pg_stat_get_ins_since_vacuum(oid) -> bigint", vectorise<uncounted>),
    statistic(6185, "pg_stat_get_db_session_time(oid) -> double precision", vectorise<no_time>),
    statistic(6186, "pg_stat_get_db_active_time(oid) -> double precision",
              strict_catalog_kernel<"pg_stat_get_db_active_time">),
    statistic(6187, "pg_stat_get_db_idle_in_transaction_time(oid) -> double precision",
              vectorise<no_time>),
    statistic(6188, "pg_stat_get_db_sessions(oid) -> bigint",
              strict_catalog_kernel<"pg_stat_get_db_sessions">),
    statistic(6189, "pg_stat_get_db_sessions_abandoned(oid) -> bigint", vectorise<uncounted>),
    statistic(6190, "pg_stat_get_db_sessions_fatal(oid) -> bigint", vectorise<uncounted>),
    statistic(6191, "pg_stat_get_db_sessions_killed(oid) -> bigint", vectorise<uncounted>),
    statistic(6310, "pg_stat_get_lastscan(oid) -> timestamp with time zone",
              strict_catalog_kernel<"pg_stat_get_lastscan">),
    stable(internal(15885, "aerolith.last_index_scan(oid) -> timestamp with time zone",
                    strict_catalog_kernel<"aerolith.last_index_scan">,
                    "Time of the latest scan of any index of a table.")),
    volatile_(internal(3776, "pg_stat_reset_single_table_counters(oid) -> void",
                       strict_catalog_kernel<"pg_stat_reset_single_table_counters">)),
    volatile_(internal(3777, "pg_stat_reset_single_function_counters(oid) -> void",
                       strict_catalog_kernel<"pg_stat_reset_single_function_counters">)),
    volatile_(on_null(internal(6170, "pg_stat_reset_replication_slot(text) -> void",
                               catalog_kernel<"pg_stat_reset_replication_slot">))),
    volatile_(internal(6230, "pg_stat_have_stats(text, oid, oid) -> boolean",
                       strict_catalog_kernel<"pg_stat_have_stats">)),
    volatile_(internal(2137, "pg_stat_force_next_flush() -> void",
                       catalog_kernel<"pg_stat_force_next_flush">)),
    volatile_(internal(
        15960, "aerolith.reset_statements(oid, oid, bigint) -> void",
        strict_catalog_kernel<"aerolith.reset_statements">,
        "Discards the statement statistics for a role, database and query ID; 0 matches any.")),
};

}  // namespace

std::span<const FunctionSpec> statistics_functions() {
    return kStatistics;
}

}  // namespace aerolith
