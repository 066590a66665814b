#include "session/backend/backend.h"
#include "features/catalog_functions/list.h"
#include "types/datetime/epoch.h"
#include "types/record/record.h"

namespace aerolith {
namespace {

Counts of_relation(Backend& session, const std::vector<Value>& arguments) {
    const Oid relation = oid_at(arguments, 0);
    const Catalog& catalog = session.catalog();
    // The nodes discard the counters of dropped objects only periodically.
    const bool exists = catalog.relation(relation) || catalog.index(relation).index ||
                        catalog.routines().find(relation);
    return exists ? session.statistics().seen({session.database(), relation}) : Counts();
}

Counts of_indexes(Backend& session, const std::vector<Value>& arguments) {
    Counts sum;
    if (const RelationPtr table = session.catalog().relation(oid_at(arguments, 0)))
        for (const IndexDescriptor& index : table->indexes)
            sum.add(session.statistics().seen({session.database(), index.oid}));
    return sum;
}

Counts of_database(Backend& session, const std::vector<Value>& arguments) {
    return session.statistics().seen({oid_at(arguments, 0)});
}

template <auto of, Count count>
Result<Value> counted(Backend& session, const std::vector<Value>& arguments) {
    return Value::int8(of(session, arguments)[count]);
}

template <auto of, Count count>
Result<Value> last_time(Backend& session, const std::vector<Value>& arguments) {
    const std::int64_t time = of(session, arguments)[count];
    if (time == 0) return Value::null({type_oid::kTimestamptz});
    return Value::of<std::int64_t>({type_oid::kTimestamptz}, time - kUnixMicrosAt2000);
}

template <Count count>
Result<Value> written_in_transaction(Backend& session, const std::vector<Value>& arguments) {
    return Value::int8(session.counts().written(oid_at(arguments, 0), count));
}

/// A counter reset keeps the function's entry, but a function that was never tracked or was dropped has none.
bool has_function_entry(Backend& session, Oid function) {
    return session.catalog().routines().find(function) &&
           session.statistics().has_entry({session.database(), function});
}

Value call_counter(const Counts& counts, Count count) {
    if (count == Count::kCalls) return Value::int8(counts[count]);
    const std::int64_t micros = counts[count] / 1000;
    return Value::of<double>({type_oid::kFloat8}, static_cast<double>(micros) / 1000);
}

template <Count count>
Result<Value> function_counter(Backend& session, const std::vector<Value>& arguments) {
    if (!has_function_entry(session, oid_at(arguments, 0))) return no_text();
    return call_counter(of_relation(session, arguments), count);
}

template <Count count>
Result<Value> function_counter_in_transaction(Backend& session,
                                              const std::vector<Value>& arguments) {
    const Counts counts = session.counts().calls(oid_at(arguments, 0));
    return counts[Count::kCalls] == 0 ? no_text() : call_counter(counts, count);
}

/// Returns whether counters are kept for an object, given its kind, database and OID.
Result<Value> has_statistics(Backend& session, const std::vector<Value>& arguments) {
    const auto kind = arguments[0].as<std::string_view>();
    const Oid database = oid_at(arguments, 1), object = oid_at(arguments, 2);
    const Catalog& catalog = session.catalog();
    if (kind == "database")
        return Value::boolean(object == kInvalidOid && catalog.databases().count(database) > 0);
    if (kind == "relation" || kind == "function") {
        if (database != session.database())
            return Value::boolean(session.statistics().has_entry({database, object}));
        if (kind == "function") return Value::boolean(has_function_entry(session, object));
        return Value::boolean(catalog.relation(object) || catalog.index(object).index);
    }
    if (kind == "replslot" || kind == "subscription") return Value::boolean(false);
    for (const std::string_view shared : {"archiver", "bgwriter", "checkpointer", "slru", "wal"})
        if (kind == shared) return Value::boolean(true);
    return error(SqlState::kInvalidParameterValue, "invalid statistics kind: \"{}\"", kind);
}

Result<Value> statistics_snapshot_time(Backend& session, const std::vector<Value>&) {
    const std::int64_t time = session.statistics().cached_at();
    if (time == 0 || session.settings().value("stats_fetch_consistency") != "snapshot")
        return Value::null({type_oid::kTimestamptz});
    return Value::of<std::int64_t>({type_oid::kTimestamptz}, time - kUnixMicrosAt2000);
}

Result<Value> live_rows(Backend& session, const std::vector<Value>& arguments) {
    const TableStatisticsPtr known = session.catalog().statistics(oid_at(arguments, 0));
    const std::int64_t rows = (known ? static_cast<std::int64_t>(known->rows) : 0) +
                              of_relation(session, arguments)[Count::kGrowth];
    return Value::int8(std::max<std::int64_t>(rows, 0));
}

Result<Value> dead_rows(Backend& session, const std::vector<Value>& arguments) {
    // The counter is briefly negative if a reset coincides with the expiry of dead rows.
    return Value::int8(
        std::max<std::int64_t>(of_relation(session, arguments)[Count::kDeadRows], 0));
}

Result<Value> active_time(Backend& session, const std::vector<Value>& arguments) {
    const std::int64_t micros = of_database(session, arguments)[Count::kActiveMicros];
    return Value::of<double>({type_oid::kFloat8}, static_cast<double>(micros) / 1000);
}

Result<Value> sessions_in(Backend& session, const std::vector<Value>& arguments) {
    return Value::int4(session.sessions_in(oid_at(arguments, 0)));
}

Result<Value> nothing_to_do(Backend&, const std::vector<Value>&) {
    return Value::of<std::string_view>({type_oid::kVoid}, "");
}

Result<Value> clear_snapshot(Backend& session, const std::vector<Value>& arguments) {
    session.statistics().clear_cached_counts();
    return nothing_to_do(session, arguments);
}

Result<Value> reset_database(Backend& session, const std::vector<Value>& arguments) {
    session.statistics().reset(kInvalidOid);
    return nothing_to_do(session, arguments);
}

Result<Value> reset_relation(Backend& session, const std::vector<Value>& arguments) {
    if (oid_at(arguments, 0) != kInvalidOid) session.statistics().reset(oid_at(arguments, 0));
    return nothing_to_do(session, arguments);
}

Result<Value> reset_function(Backend& session, const std::vector<Value>& arguments) {
    if (session.catalog().routines().find(oid_at(arguments, 0)))
        session.statistics().reset(oid_at(arguments, 0));
    return nothing_to_do(session, arguments);
}

Result<Value> reset_statements(Backend& session, const std::vector<Value>& arguments) {
    session.parts().cluster_sessions.reset_statements(
        {oid_at(arguments, 0), oid_at(arguments, 1),
         static_cast<std::uint64_t>(arguments[2].as<std::int64_t>())});
    return nothing_to_do(session, arguments);
}

Result<Value> statements_info(Backend& session, const std::vector<Value>&) {
    const StatementTable& table = session.parts().statements;
    const std::int64_t since =
        std::max(table.reset_time(), session.parts().start_time) - kUnixMicrosAt2000;
    RecordBuilder row(2);
    row.add("dealloc", Vector::constant(Value::int8(table.evictions())), 0);
    row.add("stats_reset", Vector::constant(Value::of({type_oid::kTimestamptz}, since)), 0);
    return Value::of({type_oid::kRecord}, row.bytes());
}

constexpr CatalogFunction kStatisticsCalls[] = {
    {"pg_stat_statements_info", statements_info},
    {"pg_stat_get_numscans", counted<of_relation, Count::kScans>},
    {"pg_stat_get_tuples_returned", counted<of_relation, Count::kReturned>},
    {"pg_stat_get_tuples_fetched", counted<of_relation, Count::kFetched>},
    {"pg_stat_get_tuples_inserted", counted<of_relation, Count::kInserted>},
    {"pg_stat_get_tuples_updated", counted<of_relation, Count::kUpdated>},
    {"pg_stat_get_tuples_deleted", counted<of_relation, Count::kDeleted>},
    {"pg_stat_get_mod_since_analyze", counted<of_relation, Count::kChanged>},
    {"pg_stat_get_vacuum_count", counted<of_relation, Count::kVacuums>},
    {"pg_stat_get_analyze_count", counted<of_relation, Count::kAnalyses>},
    {"pg_stat_get_autoanalyze_count", counted<of_relation, Count::kAutoAnalyses>},
    {"pg_stat_get_live_tuples", live_rows},
    {"pg_stat_get_dead_tuples", dead_rows},
    {"pg_stat_get_lastscan", last_time<of_relation, Count::kLastScan>},
    {"aerolith.last_index_scan", last_time<of_indexes, Count::kLastScan>},
    {"pg_stat_get_last_vacuum_time", last_time<of_relation, Count::kLastVacuum>},
    {"pg_stat_get_last_analyze_time", last_time<of_relation, Count::kLastAnalysis>},
    {"pg_stat_get_last_autoanalyze_time", last_time<of_relation, Count::kLastAutoAnalysis>},
    {"pg_stat_get_xact_tuples_inserted", written_in_transaction<Count::kInserted>},
    {"pg_stat_get_xact_tuples_updated", written_in_transaction<Count::kUpdated>},
    {"pg_stat_get_xact_tuples_deleted", written_in_transaction<Count::kDeleted>},
    {"pg_stat_get_db_numbackends", sessions_in},
    {"pg_stat_get_db_xact_commit", counted<of_database, Count::kCommits>},
    {"pg_stat_get_db_xact_rollback", counted<of_database, Count::kRollbacks>},
    {"pg_stat_get_db_sessions", counted<of_database, Count::kSessions>},
    {"pg_stat_get_db_tuples_returned", counted<of_database, Count::kReturned>},
    {"pg_stat_get_db_tuples_fetched", counted<of_database, Count::kFetched>},
    {"pg_stat_get_db_tuples_inserted", counted<of_database, Count::kInserted>},
    {"pg_stat_get_db_tuples_updated", counted<of_database, Count::kUpdated>},
    {"pg_stat_get_db_tuples_deleted", counted<of_database, Count::kDeleted>},
    {"pg_stat_get_db_temp_files", counted<of_database, Count::kTempFiles>},
    {"pg_stat_get_db_temp_bytes", counted<of_database, Count::kTempBytes>},
    {"pg_stat_get_db_deadlocks", counted<of_database, Count::kDeadlocks>},
    {"pg_stat_get_db_active_time", active_time},
    {"pg_stat_get_db_stat_reset_time", last_time<of_database, Count::kLastReset>},
    {"pg_stat_get_function_calls", function_counter<Count::kCalls>},
    {"pg_stat_get_function_total_time", function_counter<Count::kTotalNanos>},
    {"pg_stat_get_function_self_time", function_counter<Count::kSelfNanos>},
    {"pg_stat_get_xact_function_calls", function_counter_in_transaction<Count::kCalls>},
    {"pg_stat_get_xact_function_total_time", function_counter_in_transaction<Count::kTotalNanos>},
    {"pg_stat_get_xact_function_self_time", function_counter_in_transaction<Count::kSelfNanos>},
    {"pg_stat_reset_single_function_counters", reset_function},
    {"pg_stat_have_stats", has_statistics},
    {"pg_stat_get_snapshot_timestamp", statistics_snapshot_time},
    {"pg_stat_clear_snapshot", clear_snapshot},
    {"pg_stat_force_next_flush", nothing_to_do},
    {"pg_stat_reset", reset_database},
    {"pg_stat_reset_single_table_counters", reset_relation},
    {"aerolith.reset_statements", reset_statements},
};

}  // namespace

std::span<const CatalogFunction> statistics_calls() {
    return kStatisticsCalls;
}

}  // namespace aerolith
