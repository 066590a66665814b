#include "extensions/support/definitions.h"
#include "runtime/clock.h"
#include "session/session_function.h"
#include "types/datetime/epoch.h"
#include "types/record/record.h"

namespace aerolith {
namespace {

Counts of_relation(CatalogView& session, SessionStatistics& statistics,
                   const std::vector<Value>& arguments) {
    const Oid relation = oid_at(arguments, 0);
    const Catalog& catalog = session.catalog();
    // The nodes discard the counters of dropped objects only periodically.
    const bool exists = catalog.relation(relation) || catalog.index(relation).index ||
                        catalog.routines().find(relation);
    return exists ? statistics.seen({session.database(), relation}) : Counts();
}

Counts of_indexes(CatalogView& session, SessionStatistics& statistics,
                  const std::vector<Value>& arguments) {
    Counts sum;
    if (const RelationPtr table = session.catalog().relation(oid_at(arguments, 0)))
        for (const IndexDescriptor& index : table->indexes)
            sum.add(statistics.seen({session.database(), index.oid}));
    return sum;
}

Counts of_database(CatalogView&, SessionStatistics& statistics,
                   const std::vector<Value>& arguments) {
    return statistics.seen({oid_at(arguments, 0)});
}

template <auto of, Count count>
Result<Value> counted(SessionContext& session, SessionStatistics& statistics,
                      const std::vector<Value>& arguments) {
    return Value::int8(of(session, statistics, arguments)[count]);
}

template <auto of, Count count>
Result<Value> last_time(SessionContext& session, SessionStatistics& statistics,
                        const std::vector<Value>& arguments) {
    const std::int64_t time = of(session, statistics, arguments)[count];
    if (time == 0) return Value::null({type_oid::kTimestamptz});
    return unix_time_value(time);
}

template <Count count>
Result<Value> written_in_transaction(StatementContext& session,
                                     const std::vector<Value>& arguments) {
    return Value::int8(session.counts().written(oid_at(arguments, 0), count));
}

/// A counter reset keeps the function's entry, but a function that was never tracked or was dropped has none.
bool has_function_entry(CatalogView& session, SessionStatistics& statistics, Oid function) {
    return session.catalog().routines().find(function) &&
           statistics.has_entry({session.database(), function});
}

Value call_counter(const Counts& counts, Count count) {
    if (count == Count::kCalls) return Value::int8(counts[count]);
    const std::int64_t micros = counts[count] / 1000;
    return Value::of<double>({type_oid::kFloat8}, static_cast<double>(micros) / 1000);
}

template <Count count>
Result<Value> function_counter(CatalogView& session, SessionStatistics& statistics,
                               const std::vector<Value>& arguments) {
    if (!has_function_entry(session, statistics, oid_at(arguments, 0))) return no_text();
    return call_counter(of_relation(session, statistics, arguments), count);
}

template <Count count>
Result<Value> function_counter_in_transaction(StatementContext& session,
                                              const std::vector<Value>& arguments) {
    const Counts counts = session.counts().calls(oid_at(arguments, 0));
    return counts[Count::kCalls] == 0 ? no_text() : call_counter(counts, count);
}

/// Returns whether counters are kept for an object, given its kind, database and OID.
Result<Value> has_statistics(CatalogView& session, SessionStatistics& statistics,
                             const std::vector<Value>& arguments) {
    const auto kind = arguments[0].as<std::string_view>();
    const Oid database = oid_at(arguments, 1), object = oid_at(arguments, 2);
    const Catalog& catalog = session.catalog();
    if (kind == "database")
        return Value::boolean(object == kInvalidOid && catalog.databases().contains(database));
    if (kind == "relation" || kind == "function") {
        if (database != session.database())
            return Value::boolean(statistics.has_entry({database, object}));
        if (kind == "function")
            return Value::boolean(has_function_entry(session, statistics, object));
        return Value::boolean(catalog.relation(object) || catalog.index(object).index);
    }
    if (kind == "replslot" || kind == "subscription") return Value::boolean(false);
    for (const std::string_view shared : {"archiver", "bgwriter", "checkpointer", "slru", "wal"})
        if (kind == shared) return Value::boolean(true);
    return error(SqlState::kInvalidParameterValue, "invalid statistics kind: \"{}\"", kind);
}

Result<Value> statistics_snapshot_time(SessionContext& session, SessionStatistics& statistics) {
    const std::int64_t time = statistics.cached_at();
    if (time == 0 || session.settings().value("stats_fetch_consistency") != "snapshot")
        return Value::null({type_oid::kTimestamptz});
    return unix_time_value(time);
}

Result<Value> live_rows(CatalogView& session, SessionStatistics& statistics,
                        const std::vector<Value>& arguments) {
    const TableStatisticsPtr known = session.catalog().statistics(oid_at(arguments, 0));
    const std::int64_t rows = (known ? static_cast<std::int64_t>(known->rows) : 0) +
                              of_relation(session, statistics, arguments)[Count::kGrowth];
    return Value::int8(std::max<std::int64_t>(rows, 0));
}

Result<Value> dead_rows(CatalogView& session, SessionStatistics& statistics,
                        const std::vector<Value>& arguments) {
    // The counter is briefly negative if a reset coincides with the expiry of dead rows.
    return Value::int8(
        std::max<std::int64_t>(of_relation(session, statistics, arguments)[Count::kDeadRows], 0));
}

Result<Value> active_time(CatalogView& session, SessionStatistics& statistics,
                          const std::vector<Value>& arguments) {
    const std::int64_t micros = of_database(session, statistics, arguments)[Count::kActiveMicros];
    return Value::of<double>({type_oid::kFloat8}, static_cast<double>(micros) / 1000);
}

Result<Value> sessions_in(StatementContext& session, const std::vector<Value>& arguments) {
    return Value::int4(session.sessions_in(oid_at(arguments, 0)));
}

Result<Value> nothing_to_do() {
    return void_value();
}

Result<Value> clear_snapshot(SessionStatistics& statistics) {
    statistics.clear_cached_counts();
    return void_value();
}

Result<Value> reset_database(SessionStatistics& statistics) {
    statistics.reset(kInvalidOid);
    return void_value();
}

Result<Value> reset_relation(SessionStatistics& statistics, const std::vector<Value>& arguments) {
    if (oid_at(arguments, 0) != kInvalidOid) statistics.reset(oid_at(arguments, 0));
    return void_value();
}

Result<Value> reset_function(CatalogView& session, SessionStatistics& statistics,
                             const std::vector<Value>& arguments) {
    if (session.catalog().routines().find(oid_at(arguments, 0)))
        statistics.reset(oid_at(arguments, 0));
    return void_value();
}

Result<Value> reset_statements(SessionContext& session, const std::vector<Value>& arguments) {
    const std::int64_t now = system_clock().wall_micros() - kUnixMicrosAt2000;
    session.parts().cluster_sessions.reset_statements(
        {{oid_at(arguments, 0), oid_at(arguments, 1),
          static_cast<std::uint64_t>(arguments[2].as<std::int64_t>())},
         arguments[3].as<bool>()});
    return Value::of({type_oid::kTimestamptz}, now);
}

Result<Value> statements_info(Instance::Parts& node) {
    const StatementTable& table = node.statements;
    const std::int64_t since = std::max(table.reset_time(), node.start_time) - kUnixMicrosAt2000;
    RecordBuilder row(2);
    row.add("dealloc", Vector::constant(Value::int8(table.evictions())), 0);
    row.add("stats_reset", Vector::constant(Value::of({type_oid::kTimestamptz}, since)), 0);
    return Value::of({type_oid::kRecord}, row.bytes());
}

constexpr FunctionSpec kStatisticsCalls[] = {
    volatile_(on_null(
        internal(2230, "pg_stat_clear_snapshot() -> void", session_kernel<clear_snapshot>))),
    volatile_(on_null(internal(2274, "pg_stat_reset() -> void", session_kernel<reset_database>))),
    stable_call<sessions_in>(1941, "pg_stat_get_db_numbackends(oid) -> integer"),
    stable_call<counted<of_relation, Count::kScans>>(1928, "pg_stat_get_numscans(oid) -> bigint"),
    stable_call<counted<of_relation, Count::kReturned>>(
        1929, "pg_stat_get_tuples_returned(oid) -> bigint"),
    stable_call<counted<of_relation, Count::kFetched>>(1930,
                                                       "pg_stat_get_tuples_fetched(oid) -> bigint"),
    stable_call<counted<of_relation, Count::kInserted>>(
        1931, "pg_stat_get_tuples_inserted(oid) -> bigint"),
    stable_call<counted<of_relation, Count::kUpdated>>(1932,
                                                       "pg_stat_get_tuples_updated(oid) -> bigint"),
    stable_call<counted<of_relation, Count::kDeleted>>(1933,
                                                       "pg_stat_get_tuples_deleted(oid) -> bigint"),
    stable_call<counted<of_database, Count::kCommits>>(1942,
                                                       "pg_stat_get_db_xact_commit(oid) -> bigint"),
    stable_call<counted<of_database, Count::kRollbacks>>(
        1943, "pg_stat_get_db_xact_rollback(oid) -> bigint"),
    stable_call<counted<of_database, Count::kReturned>>(
        2758, "pg_stat_get_db_tuples_returned(oid) -> bigint"),
    stable_call<counted<of_database, Count::kFetched>>(
        2759, "pg_stat_get_db_tuples_fetched(oid) -> bigint"),
    stable_call<counted<of_database, Count::kInserted>>(
        2760, "pg_stat_get_db_tuples_inserted(oid) -> bigint"),
    stable_call<counted<of_database, Count::kUpdated>>(
        2761, "pg_stat_get_db_tuples_updated(oid) -> bigint"),
    stable_call<counted<of_database, Count::kDeleted>>(
        2762, "pg_stat_get_db_tuples_deleted(oid) -> bigint"),
    stable_call<last_time<of_relation, Count::kLastVacuum>>(
        2781, "pg_stat_get_last_vacuum_time(oid) -> timestamp with time zone"),
    stable_call<last_time<of_relation, Count::kLastAnalysis>>(
        2783, "pg_stat_get_last_analyze_time(oid) -> timestamp with time zone"),
    stable_call<last_time<of_relation, Count::kLastAutoAnalysis>>(
        2784, "pg_stat_get_last_autoanalyze_time(oid) -> timestamp with time zone"),
    stable_call<live_rows>(2878, "pg_stat_get_live_tuples(oid) -> bigint"),
    stable_call<dead_rows>(2879, "pg_stat_get_dead_tuples(oid) -> bigint"),
    stable_call<function_counter<Count::kCalls>>(2978, "pg_stat_get_function_calls(oid) -> bigint"),
    stable_call<function_counter<Count::kTotalNanos>>(
        2979, "pg_stat_get_function_total_time(oid) -> double precision"),
    stable_call<function_counter<Count::kSelfNanos>>(
        2980, "pg_stat_get_function_self_time(oid) -> double precision"),
    stable_call<written_in_transaction<Count::kInserted>>(
        3040, "pg_stat_get_xact_tuples_inserted(oid) -> bigint"),
    stable_call<written_in_transaction<Count::kUpdated>>(
        3041, "pg_stat_get_xact_tuples_updated(oid) -> bigint"),
    stable_call<written_in_transaction<Count::kDeleted>>(
        3042, "pg_stat_get_xact_tuples_deleted(oid) -> bigint"),
    stable_call<function_counter_in_transaction<Count::kCalls>>(
        3046, "pg_stat_get_xact_function_calls(oid) -> bigint"),
    stable_call<function_counter_in_transaction<Count::kTotalNanos>>(
        3047, "pg_stat_get_xact_function_total_time(oid) -> double precision"),
    stable_call<function_counter_in_transaction<Count::kSelfNanos>>(
        3048, "pg_stat_get_xact_function_self_time(oid) -> double precision"),
    stable_call<counted<of_relation, Count::kVacuums>>(3054,
                                                       "pg_stat_get_vacuum_count(oid) -> bigint"),
    stable_call<counted<of_relation, Count::kAnalyses>>(3056,
                                                        "pg_stat_get_analyze_count(oid) -> bigint"),
    stable_call<counted<of_relation, Count::kAutoAnalyses>>(
        3057, "pg_stat_get_autoanalyze_count(oid) -> bigint"),
    stable_call<last_time<of_database, Count::kLastReset>>(
        3074, "pg_stat_get_db_stat_reset_time(oid) -> timestamp with time zone"),
    stable_call<counted<of_database, Count::kTempFiles>>(
        3150, "pg_stat_get_db_temp_files(oid) -> bigint"),
    stable_call<counted<of_database, Count::kTempBytes>>(
        3151, "pg_stat_get_db_temp_bytes(oid) -> bigint"),
    stable_call<counted<of_database, Count::kDeadlocks>>(3152,
                                                         "pg_stat_get_db_deadlocks(oid) -> bigint"),
    stable_call<counted<of_relation, Count::kChanged>>(
        3177, "pg_stat_get_mod_since_analyze(oid) -> bigint"),
    stable_call<statistics_snapshot_time>(
        3788, "pg_stat_get_snapshot_timestamp() -> timestamp with time zone"),
    stable_call<active_time>(6186, "pg_stat_get_db_active_time(oid) -> double precision"),
    stable_call<counted<of_database, Count::kSessions>>(6188,
                                                        "pg_stat_get_db_sessions(oid) -> bigint"),
    stable_call<last_time<of_relation, Count::kLastScan>>(
        6310, "pg_stat_get_lastscan(oid) -> timestamp with time zone"),
    stable_call<last_time<of_indexes, Count::kLastScan>>(
        15885, "aerolith.last_index_scan(oid) -> timestamp with time zone",
        "Time of the latest scan of any index of a table."),
    volatile_call<reset_relation>(3776, "pg_stat_reset_single_table_counters(oid) -> void"),
    volatile_call<reset_function>(3777, "pg_stat_reset_single_function_counters(oid) -> void"),
    volatile_call<has_statistics>(6230, "pg_stat_have_stats(text, oid, oid) -> boolean"),
    volatile_call<nothing_to_do>(2137, "pg_stat_force_next_flush() -> void"),
};

}  // namespace

std::span<const FunctionSpec> statistics_calls() {
    return kStatisticsCalls;
}

// The pg_stat_statements view, version 1.12 (PostgreSQL 18 manual, F.32), aggregated from the per-node rows of
// aerolith.statements. The block, WAL, JIT and parallel worker columns are always 0.
BuiltInExtension pg_stat_statements_extension() {
    // The arguments are the count column, and the suffixes of the source and the result columns.
    constexpr std::string_view kPhase = R"(
sum({0})::bigint AS {0}, sum(total_{1}) AS total_{2},
coalesce(min(min_{1}) FILTER (WHERE max_{1} > 0), 0) AS min_{2}, max(max_{1}) AS max_{2},
sum(total_{1}) / greatest(sum({0}), 1)::float8 AS mean_{2},
CASE WHEN sum({0}) <= 1 THEN 0 ELSE
sqrt(greatest(0, sum(squared_{1}) / sum({0})::float8 - (sum(total_{1}) / sum({0})::float8) ^ 2::float8))
END AS stddev_{2})";
    const std::string planning = fmt::format(kPhase, "plans", "plan_time", "plan_time");
    const std::string execution = fmt::format(kPhase, "calls", "time", "exec_time");
    constexpr std::string_view kAllNodes = R"(
SELECT userid, dbid, toplevel, min(queryid) AS queryid, CASE WHEN {} THEN min(query) END AS query,
{}, {}, sum(rows)::bigint AS rows,
0::bigint AS shared_blks_hit, 0::bigint AS shared_blks_read, 0::bigint AS shared_blks_dirtied,
0::bigint AS shared_blks_written, 0::bigint AS local_blks_hit, 0::bigint AS local_blks_read,
0::bigint AS local_blks_dirtied, 0::bigint AS local_blks_written, 0::bigint AS temp_blks_read,
0::bigint AS temp_blks_written, 0::float8 AS shared_blk_read_time, 0::float8 AS shared_blk_write_time,
0::float8 AS local_blk_read_time, 0::float8 AS local_blk_write_time,
0::float8 AS temp_blk_read_time, 0::float8 AS temp_blk_write_time, 0::bigint AS wal_records,
0::bigint AS wal_fpi, 0::numeric AS wal_bytes, 0::bigint AS wal_buffers_full, 0::bigint AS jit_functions,
0::float8 AS jit_generation_time, 0::bigint AS jit_inlining_count, 0::float8 AS jit_inlining_time,
0::bigint AS jit_optimization_count, 0::float8 AS jit_optimization_time,
0::bigint AS jit_emission_count, 0::float8 AS jit_emission_time, 0::bigint AS jit_deform_count,
0::float8 AS jit_deform_time, 0::bigint AS parallel_workers_to_launch, 0::bigint AS parallel_workers_launched,
min(stats_since) AS stats_since, min(minmax_stats_since) AS minmax_stats_since
FROM aerolith.statements GROUP BY userid, dbid, statement, toplevel)";
    BuiltInExtension extension{"pg_stat_statements", "1.12", extension_comment::pg_stat_statements};
    extension.trusted = false;
    extension.functions = {
        extension_call<reset_statements>(
            "pg_stat_statements_reset(userid oid = 0, dbid oid = 0, queryid int8 = 0, "
            "minmax_only bool = false) -> timestamptz"),
        extension_call<statements_info>(
            "pg_stat_statements_info(OUT dealloc int8, OUT stats_reset timestamptz) -> record")};
    extension.script = fmt::format(R"(
        CREATE VIEW pg_stat_statements AS {};
        CREATE FUNCTION pg_stat_statements(showtext boolean) RETURNS SETOF pg_stat_statements STRICT
            BEGIN ATOMIC {}; END;
        CREATE VIEW pg_stat_statements_info AS SELECT * FROM pg_stat_statements_info();
        GRANT SELECT ON pg_stat_statements, pg_stat_statements_info TO PUBLIC;
        REVOKE ALL ON FUNCTION pg_stat_statements_reset(oid, oid, bigint, boolean) FROM PUBLIC;)",
                                   fmt::format(kAllNodes, "true", planning, execution),
                                   fmt::format(kAllNodes, "showtext", planning, execution));
    return extension;
}

}  // namespace aerolith
