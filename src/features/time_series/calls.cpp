#include "features/time_series/calls.h"

#include "backup/cold_store.h"
#include "ddl/access/authorize.h"
#include "ddl/tables/time_partitioning.h"
#include "extensions/support/definitions.h"
#include "features/time_series/cold_tier.h"
#include "features/time_series/retention.h"
#include "functions/set/value_rows.h"
#include "session/instance_parts.h"
#include "session/run/statement_runner.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"

namespace aerolith {
namespace {

Result<RelationPtr> relation_at(std::span<const Value> arguments, SessionContext& session) {
    if (arguments[0].is_null())
        return Error(SqlState::kNullValueNotAllowed, "the relation must not be NULL");
    if (RelationPtr relation = session.catalog().relation(oid_at(arguments, 0))) return relation;
    return error(SqlState::kUndefinedTable, "relation with OID {} does not exist",
                 oid_at(arguments, 0));
}

Result<RelationPtr> changed_table(std::string_view command, std::span<const Value> arguments,
                                  SessionContext& session) {
    TRY(require_writable(command, session));
    const RelationPtr table = TRY(relation_at(arguments, session));
    TRY(require_owner(*table, session));
    return table;
}

Result<Value> call_partition_by_time(SessionContext& session, StatementRunner& runner,
                                     const std::vector<Value>& arguments) {
    const SessionEval::Away away = session.away();
    const TablesInUse::DdlScope claims(runner.tables_in_use());
    TRY(changed_table("aerolith.partition_by_time()", arguments, session));
    TRY(session.lock_latest(oid_at(arguments, 0), RelationLockMode::kAccessExclusive));
    const RelationPtr table =
        TRY(changed_table("aerolith.partition_by_time()", arguments, session));
    TRY(partition_by_time(table, arguments[1].as<std::string_view>(),
                          arguments[2].as<std::string_view>(), session));
    return void_value();
}

Result<Value> call_freeze(SessionContext& session, StatementRunner& runner,
                          const std::vector<Value>& arguments) {
    const SessionEval::Away away = session.away();
    const TablesInUse::DdlScope claims(runner.tables_in_use());
    return Value::boolean(TRY(freeze_partition(
        TRY(changed_table("aerolith.freeze_partition()", arguments, session))->oid, session)));
}

Result<Value> call_thaw(SessionContext& session, const std::vector<Value>& arguments) {
    const SessionEval::Away away = session.away();
    const RelationPtr table = TRY(changed_table("aerolith.thaw_partition()", arguments, session));
    TRY(thaw_partition(table->oid, session));
    return Value::boolean(is_cold(*table));
}

Result<Value> call_sweep(SessionContext& session) {
    TRY(require_superuser("delete unused cold objects", session));
    const std::string location = session.parts().setting_files->value(kColdLocationSetting);
    std::optional<std::uint64_t> deleted;
    TRY(run_off_fiber([&]() -> Status {
        deleted = TRY(sweep_cold_objects(location, session.storage(), session.cancel_token()));
        return {};
    }));
    if (deleted) return Value::int8(static_cast<std::int64_t>(*deleted));
    return Error(SqlState::kLockNotAvailable,
                 "cannot delete unused cold objects while others are being written")
        .hint(
            "Try again when no partition is moving to the cold tier, and no backup or restore is "
            "running.");
}

Result<Value> call_await_view(SessionContext& session, const std::vector<Value>& arguments) {
    TRY(await_view(TRY(relation_at(arguments, session)), session));
    return void_value();
}

SetRows list_cold_partitions(std::span<const Value>, SessionContext& session) {
    PendingRows lines;
    for (const auto& [oid, table] : session.catalog().relations()) {
        if (!is_cold(*table) || !authority_of(session).owns(session.current_role(), table->owner))
            continue;
        const ColdRows rows = TRY(cold_rows(*table));
        lines.push_back({oid_value(oid, type_oid::kRegclass),
                         Value::int8(static_cast<std::int64_t>(rows.rows)),
                         Value::int8(static_cast<std::int64_t>(rows.bytes)),
                         Value::int8(std::ssize(rows.objects)), Value::boolean(!rows.key.empty()),
                         unix_time_value(moved_at(*table) * 1'000'000)});
    }
    return listed_rows(std::move(lines));
}

/// Converts the argument older_than or newer_than: an interval before now, or a point in time.
Result<__int128> chunk_limit(const Value& given, Type type, __int128 otherwise,
                             SessionContext& session) {
    if (given.is_null()) return otherwise;
    const FormatSettings& format = session.format();
    const bool is_integer = type_info(type.oid).category == 'N';
    const char category = type_info(given.type().oid).category;
    if (given.type().oid == type_oid::kInterval && !is_integer)
        return __int128{TRY(time_before(format.now, given.as<Interval>(), type, format))};
    if (category == 'X' || category == 'S' ||
        (is_time_type(given.type().oid) && (category == 'N') == is_integer))
        return __int128{time_of(TRY(parse_typed(
            printed_text(given, format), {is_integer ? type_oid::kInt8 : type.oid}, format)))};
    return error(SqlState::kInvalidParameterValue, "invalid time argument type \"{}\"",
                 format_type(given.type()))
        .hint(fmt::format("Try casting the argument to \"{}\".", format_type({type.oid})));
}

Result<TimeRange> chunk_range(const RelationDescriptor& table, std::span<const Value> arguments,
                              SessionContext& session) {
    const IndexColumn* key = time_key(table);
    if (!key)
        return error(SqlState::kWrongObjectType, "table \"{}\" is not a hypertable", table.name);
    const TimeRange range{
        TRY(chunk_limit(arguments[2], key->type, -TimeRange::kUnbounded, session)),
        TRY(chunk_limit(arguments[1], key->type, TimeRange::kUnbounded, session))};
    if (range.low < range.high) return range;
    return Error(SqlState::kInvalidParameterValue, "invalid time range")
        .hint(
            "When both older_than and newer_than are specified, older_than must be the later "
            "time.");
}

SetRows show_chunks(std::span<const Value> arguments, SessionContext& session) {
    const RelationPtr table = TRY(relation_at(arguments, session));
    PendingRows lines;
    for (const RelationPtr& partition :
         partitions_within(*table, TRY(chunk_range(*table, arguments, session)), session.catalog()))
        lines.push_back({oid_value(partition->oid, type_oid::kRegclass)});
    return listed_rows(std::move(lines));
}

SetRows drop_chunks(std::span<const Value> arguments, SessionContext& session) {
    const RelationPtr table = TRY(changed_table("drop_chunks()", arguments, session));
    if (arguments[1].is_null() && arguments[2].is_null())
        return Error(SqlState::kInvalidParameterValue, "invalid time range for dropping chunks")
            .hint("At least one of older_than or newer_than must be provided.");
    PendingRows lines;
    for (const std::string& name :
         TRY(drop_partitions(table->oid, TRY(chunk_range(*table, arguments, session)), session)))
        lines.push_back({Value::text(name)});
    return listed_rows(std::move(lines));
}

constexpr FunctionSpec kTimeSeriesCalls[] = {
    volatile_call<call_partition_by_time>(
        16181, "aerolith.partition_by_time(regclass, name, text) -> void",
        "Partitions an existing table by the range of a column, with the given partition_interval, "
        "and moves its rows."),
    volatile_call<call_freeze>(
        16182, "aerolith.freeze_partition(regclass) -> boolean",
        "Moves a partition to the cold tier; returns false if it is there already."),
    volatile_call<call_thaw>(
        16183, "aerolith.thaw_partition(regclass) -> boolean",
        "Brings a partition back from the cold tier; returns false if it is not there."),
    volatile_call<call_sweep>(
        16184, "aerolith.sweep_cold_objects() -> bigint",
        "Deletes the unused objects of the cold tier now; returns their number."),
    volatile_call<call_await_view>(16185, "aerolith.await_view(regclass) -> void",
                                   "Waits until an incremental view contains all commits so far."),
};

constexpr SetColumn kColdPartitionColumns[] = {
    {"partition", type_oid::kRegclass}, {"rows", type_oid::kInt8},
    {"bytes", type_oid::kInt8},         {"objects", type_oid::kInt8},
    {"encrypted", type_oid::kBool},     {"frozen_at", type_oid::kTimestamptz}};
constexpr SetFunctionSpec kTimeSeriesSets[] = {
    session_set<list_cold_partitions>(
        16186, "aerolith.cold_partitions() -> setof record",
        "Lists the partitions in the cold tier that the current role owns.", kColdPartitionColumns),
};

}  // namespace

std::span<const FunctionSpec> time_series_calls() {
    return kTimeSeriesCalls;
}
std::span<const SetFunctionSpec> time_series_sets() {
    return kTimeSeriesSets;
}

void add_chunk_functions(std::vector<NativeFunction>& functions) {
    constexpr std::string_view kParameters =
        "relation regclass, older_than any = NULL::text, newer_than any = NULL::text";
    constexpr unsigned kTraits = NativeFunction::kVolatile | NativeFunction::kCalledOnNull;
    functions.push_back(set_function(fmt::format("show_chunks({}) -> setof regclass", kParameters),
                                     open_in_session<show_chunks>, kTraits));
    functions.push_back(set_function(
        fmt::format("drop_chunks({}, verbose bool = false) -> setof text", kParameters),
        open_in_session<drop_chunks>, kTraits));
}

}  // namespace aerolith
