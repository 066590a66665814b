// PostgreSQL's statistics functions (pg_stat_get_*). Counters that have no equivalent here (blocks, the
// background writer) are always 0.
#include "functions/eval_context.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace {

// These ignore the argument of the SQL function, if it has one.
std::int64_t uncounted() {
    return 0;
}
double no_time() {
    return 0;
}
std::optional<std::int64_t> never() {
    return std::nullopt;
}

constexpr FunctionSpec statistic(Oid oid, std::string_view signature, ScalarKernel kernel) {
    return stable(internal(oid, signature, kernel));
}

constexpr FunctionSpec kStatistics[] = {
    statistic(1934, "pg_stat_get_blocks_fetched(oid) -> bigint", vectorise<uncounted>),
    statistic(1935, "pg_stat_get_blocks_hit(oid) -> bigint", vectorise<uncounted>),
    statistic(1944, "pg_stat_get_db_blocks_fetched(oid) -> bigint", vectorise<uncounted>),
    statistic(1945, "pg_stat_get_db_blocks_hit(oid) -> bigint", vectorise<uncounted>),
    statistic(1972, "pg_stat_get_tuples_hot_updated(oid) -> bigint", vectorise<uncounted>),
    statistic(2769, "pg_stat_get_bgwriter_timed_checkpoints() -> bigint", vectorise<uncounted>),
    statistic(2770, "pg_stat_get_bgwriter_requested_checkpoints() -> bigint", vectorise<uncounted>),
    statistic(2771, "pg_stat_get_bgwriter_buf_written_checkpoints() -> bigint",
              vectorise<uncounted>),
    statistic(2772, "pg_stat_get_bgwriter_buf_written_clean() -> bigint", vectorise<uncounted>),
    statistic(2773, "pg_stat_get_bgwriter_maxwritten_clean() -> bigint", vectorise<uncounted>),
    statistic(2782, "pg_stat_get_last_autovacuum_time(oid) -> timestamp with time zone",
              vectorise<never>),
    statistic(2844, "pg_stat_get_db_blk_read_time(oid) -> double precision", vectorise<no_time>),
    statistic(2845, "pg_stat_get_db_blk_write_time(oid) -> double precision", vectorise<no_time>),
    statistic(2859, "pg_stat_get_buf_alloc() -> bigint", vectorise<uncounted>),
    statistic(3037, "pg_stat_get_xact_numscans(oid) -> bigint", vectorise<uncounted>),
    statistic(3038, "pg_stat_get_xact_tuples_returned(oid) -> bigint", vectorise<uncounted>),
    statistic(3039, "pg_stat_get_xact_tuples_fetched(oid) -> bigint", vectorise<uncounted>),
    statistic(3043, "pg_stat_get_xact_tuples_hot_updated(oid) -> bigint", vectorise<uncounted>),
    statistic(3044, "pg_stat_get_xact_blocks_fetched(oid) -> bigint", vectorise<uncounted>),
    statistic(3045, "pg_stat_get_xact_blocks_hit(oid) -> bigint", vectorise<uncounted>),
    statistic(3055, "pg_stat_get_autovacuum_count(oid) -> bigint", vectorise<uncounted>),
    statistic(3065, "pg_stat_get_db_conflict_tablespace(oid) -> bigint", vectorise<uncounted>),
    statistic(3066, "pg_stat_get_db_conflict_lock(oid) -> bigint", vectorise<uncounted>),
    statistic(3067, "pg_stat_get_db_conflict_snapshot(oid) -> bigint", vectorise<uncounted>),
    statistic(3068, "pg_stat_get_db_conflict_bufferpin(oid) -> bigint", vectorise<uncounted>),
    statistic(3069, "pg_stat_get_db_conflict_startup_deadlock(oid) -> bigint",
              vectorise<uncounted>),
    statistic(3070, "pg_stat_get_db_conflict_all(oid) -> bigint", vectorise<uncounted>),
    statistic(3075, "pg_stat_get_bgwriter_stat_reset_time() -> timestamp with time zone",
              vectorise<never>),
    statistic(3160, "pg_stat_get_checkpoint_write_time() -> double precision", vectorise<no_time>),
    statistic(3161, "pg_stat_get_checkpoint_sync_time() -> double precision", vectorise<no_time>),
    statistic(3426, "pg_stat_get_db_checksum_failures(oid) -> bigint", vectorise<uncounted>),
    statistic(3428, "pg_stat_get_db_checksum_last_failure(oid) -> timestamp with time zone",
              vectorise<never>),
    statistic(5053, "pg_stat_get_ins_since_vacuum(oid) -> bigint", vectorise<uncounted>),
    statistic(6185, "pg_stat_get_db_session_time(oid) -> double precision", vectorise<no_time>),
    statistic(6187, "pg_stat_get_db_idle_in_transaction_time(oid) -> double precision",
              vectorise<no_time>),
    statistic(6189, "pg_stat_get_db_sessions_abandoned(oid) -> bigint", vectorise<uncounted>),
    statistic(6190, "pg_stat_get_db_sessions_fatal(oid) -> bigint", vectorise<uncounted>),
    statistic(6191, "pg_stat_get_db_sessions_killed(oid) -> bigint", vectorise<uncounted>),
};

}  // namespace

std::span<const FunctionSpec> statistics_functions() {
    return kStatistics;
}

}  // namespace aerolith
