// Functions that query a system table or view as the current role. In PostgreSQL most of these views are defined by
// the functions, and tools call either.
#include <algorithm>

#include "functions/eval_context.h"
#include "functions/families.h"
#include "functions/set/value_rows.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// A function's name as a template argument.
template <std::size_t n>
struct FunctionName {
    constexpr FunctionName(const char (&text)[n]) { std::copy_n(text, n, value); }
    char value[n];
};

using ViewColumns = std::vector<std::pair<std::string_view, Oid>>;

/// Parses a list such as "name:text size:int8".
ViewColumns parse_view_columns(std::string_view list) {
    ViewColumns columns;
    while (!list.empty()) {
        const std::string_view item = list.substr(0, list.find(' '));
        const std::size_t colon = item.find(':');
        columns.emplace_back(item.substr(0, colon), find_type_by_name(item.substr(colon + 1))->oid);
        list.remove_prefix(std::min(item.size() + 1, list.size()));
    }
    return columns;
}

Result<std::unique_ptr<SetSource>> open_view_rows(EvalContext& context, std::string_view view,
                                                  const ViewColumns& columns) {
    std::string list;
    for (const auto& [name, type] : columns)
        list += fmt::format("{}\"{}\"::pg_catalog.{}", list.empty() ? "" : ", ", name,
                            type_info(type).name);
    PendingRows rows =
        TRY(query_rows(context, fmt::format("SELECT {} FROM pg_catalog.{}", list, view)));
    return listed_rows(std::move(rows));
}

/// A function that returns the columns in `list` (see parse_view_columns()) of all rows of `view`.
template <FunctionName view, FunctionName list>
struct ViewFunction {
    static SetFunctionSpec spec(Oid oid, std::string_view signature, Volatility volatility) {
        static const auto* const columns = new ViewColumns(parse_view_columns(list.value));
        static const auto* const summary =
            new std::string(fmt::format("Returns the rows of the view {}.", view.value));
        const auto open = [](EvalContext& context, std::span<const Value>) {
            return open_view_rows(context, view.value, *columns);
        };
        return {.oid = oid,
                .signature = signature,
                .summary = *summary,
                .columns = *columns,
                .volatility = volatility,
                .open = open};
    }
};

/// The backend ID of a session is its process ID.
Result<std::unique_ptr<SetSource>> open_backend_ids(EvalContext& context, std::span<const Value>) {
    return open_view_rows(context, "pg_stat_activity", {{"pid", type_oid::kInt4}});
}

/// Kernel that runs the query that `query` builds from integer arguments. The result is NULL if the query is empty or
/// returns no row.
template <std::string (*query)(std::span<const std::int32_t>)>
Status first_value_of(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        std::vector<std::int32_t> numbers;
        for (const Vector& argument : arguments)
            numbers.push_back(argument.at(row).as<std::int32_t>());
        PendingRows rows;
        if (const std::string sql = query(numbers); !sql.empty())
            rows = TRY(query_rows(context, sql));
        out.set_value(row, rows.empty() ? Value::null(out.type()) : rows[0][0]);
    }
    return {};
}

/// Returns a query that does not depend on the search path.
std::string lookup_query(std::string_view column, std::string_view table, std::string_view key,
                         std::int32_t value) {
    return fmt::format("SELECT {} FROM pg_catalog.{} WHERE {} OPERATOR(pg_catalog.=) '{}'", column,
                       table, key, value);
}

template <FunctionName column>
std::string activity_query(std::span<const std::int32_t> arguments) {
    return lookup_query(column.value, "pg_stat_activity", "pid", arguments[0]);
}

/// The arguments are the OID of a system table, the OID of an object in it, and a column number or 0.
std::string acl_query(std::span<const std::int32_t> arguments) {
    constexpr std::int32_t kRelationClass = 1259;
    constexpr std::tuple<std::int32_t, std::string_view, std::string_view> kAclTables[] = {
        {1213, "pg_tablespace", "spcacl"},
        {1247, "pg_type", "typacl"},
        {1255, "pg_proc", "proacl"},
        {kRelationClass, "pg_class", "relacl"},
        {1262, "pg_database", "datacl"},
        {1417, "pg_foreign_server", "srvacl"},
        {2328, "pg_foreign_data_wrapper", "fdwacl"},
        {2612, "pg_language", "lanacl"},
        {2613, "pg_largeobject_metadata", "lomacl"},
        {2995, "pg_largeobject_metadata", "lomacl"},
        {2615, "pg_namespace", "nspacl"}};
    if (arguments[0] == kRelationClass && arguments[2] != 0)
        return lookup_query("attacl", "pg_attribute", "attrelid", arguments[1]) +
               fmt::format(" AND attnum OPERATOR(pg_catalog.=) {}", arguments[2]);
    for (const auto& [oid, table, column] : kAclTables)
        if (oid == arguments[0]) return lookup_query(column, table, "oid", arguments[1]);
    return {};
}

constexpr FunctionSpec kViewLookups[] = {
    stable(function(6385, "pg_get_acl(oid, oid, integer) -> aclitem[]", first_value_of<acl_query>,
                    "Access control list of an object, identified as in pg_depend.")),
    stable(internal(1937, "pg_stat_get_backend_pid(integer) -> integer",
                    first_value_of<activity_query<"pid">>)),
    stable(internal(1938, "pg_stat_get_backend_dbid(integer) -> oid",
                    first_value_of<activity_query<"datid">>)),
    stable(internal(1939, "pg_stat_get_backend_userid(integer) -> oid",
                    first_value_of<activity_query<"usesysid">>)),
    stable(internal(1940, "pg_stat_get_backend_activity(integer) -> text",
                    first_value_of<activity_query<"query">>)),
    stable(internal(1391, "pg_stat_get_backend_start(integer) -> timestamptz",
                    first_value_of<activity_query<"backend_start">>)),
    stable(internal(1392, "pg_stat_get_backend_client_addr(integer) -> inet",
                    first_value_of<activity_query<"client_addr">>)),
    stable(internal(1393, "pg_stat_get_backend_client_port(integer) -> integer",
                    first_value_of<activity_query<"client_port">>)),
    stable(internal(2094, "pg_stat_get_backend_activity_start(integer) -> timestamptz",
                    first_value_of<activity_query<"query_start">>)),
    stable(internal(2788, "pg_stat_get_backend_wait_event_type(integer) -> text",
                    first_value_of<activity_query<"wait_event_type">>)),
    stable(internal(2853, "pg_stat_get_backend_wait_event(integer) -> text",
                    first_value_of<activity_query<"wait_event">>)),
    stable(internal(2857, "pg_stat_get_backend_xact_start(integer) -> timestamptz",
                    first_value_of<activity_query<"xact_start">>)),
};

}  // namespace

std::span<const FunctionSpec> view_lookup_functions() {
    return kViewLookups;
}

std::span<const SetFunctionSpec> view_set_functions() {
    static const SetFunctionSpec kSets[] = {
        ViewFunction<
            "pg_settings",
            "name:text setting:text unit:text category:text short_desc:text extra_desc:text "
            "context:text vartype:text source:text min_val:text max_val:text enumvals:_text "
            "boot_val:text reset_val:text sourcefile:text sourceline:int4 pending_restart:bool">::
            spec(2084, "pg_show_all_settings() -> setof record", Volatility::kStable),
        ViewFunction<"pg_file_settings",
                     "sourcefile:text sourceline:int4 seqno:int4 name:text setting:text "
                     "applied:bool error:text">::spec(3329,
                                                      "pg_show_all_file_settings() -> setof record",
                                                      Volatility::kVolatile),
        ViewFunction<"pg_hba_file_rules",
                     "line_number:int4 type:text database:_text user_name:_text address:text "
                     "netmask:text auth_method:text options:_text error:text">::
            spec(3401, "pg_hba_file_rules() -> setof record", Volatility::kVolatile),
        ViewFunction<
            "pg_locks",
            "locktype:text database:oid relation:oid page:int4 tuple:int2 virtualxid:text "
            "transactionid:xid classid:oid objid:oid objsubid:int2 virtualtransaction:text "
            "pid:int4 mode:text granted:bool fastpath:bool waitstart:timestamptz">::
            spec(1371, "pg_lock_status() -> setof record", Volatility::kVolatile),
        ViewFunction<"pg_prepared_statements",
                     "name:text statement:text prepare_time:timestamptz parameter_types:_regtype "
                     "from_sql:bool generic_plans:int8 custom_plans:int8">::
            spec(2510, "pg_prepared_statement() -> setof record", Volatility::kStable),
        ViewFunction<"pg_cursors",
                     "name:text statement:text is_holdable:bool is_binary:bool is_scrollable:bool "
                     "creation_time:timestamptz">::spec(2511, "pg_cursor() -> setof record",
                                                        Volatility::kStable),
        ViewFunction<"pg_timezone_abbrevs", "abbrev:text utc_offset:interval is_dst:bool">::spec(
            2599, "pg_timezone_abbrevs() -> setof record", Volatility::kStable),
        ViewFunction<"pg_timezone_names", "name:text abbrev:text utc_offset:interval is_dst:bool">::
            spec(2856, "pg_timezone_names() -> setof record", Volatility::kStable),
        ViewFunction<"pg_available_extension_versions",
                     "name:name version:text superuser:bool trusted:bool relocatable:bool "
                     "schema:name requires:_name comment:text">::
            spec(3083, "pg_available_extension_versions() -> setof record", Volatility::kStable),
        ViewFunction<"pg_available_extensions", "name:name default_version:text comment:text">::
            spec(3082, "pg_available_extensions() -> setof record", Volatility::kStable),
        ViewFunction<"pg_stat_archiver",
                     "archived_count:int8 last_archived_wal:text last_archived_time:timestamptz "
                     "failed_count:int8 last_failed_wal:text last_failed_time:timestamptz "
                     "stats_reset:timestamptz">::spec(3195,
                                                      "pg_stat_get_archiver() -> setof record",
                                                      Volatility::kStable),
        ViewFunction<"pg_stat_wal",
                     "wal_records:int8 wal_fpi:int8 wal_bytes:numeric wal_buffers_full:int8 "
                     "stats_reset:timestamptz">::spec(1136, "pg_stat_get_wal() -> setof record",
                                                      Volatility::kStable),
        {.oid = 1936,
         .signature = "pg_stat_get_backend_idset() -> setof integer",
         .summary = "Lists the IDs that the pg_stat_get_backend functions accept.",
         .volatility = Volatility::kStable,
         .open = open_backend_ids},
    };
    return kSets;
}

}  // namespace aerolith
