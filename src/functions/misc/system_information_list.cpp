// System information functions. Those that need the session are implemented in
// features/catalog_functions/system_information.cpp and privileges.cpp.
#include "functions/eval_context.h"
#include "functions/families.h"
#include "functions/set/value_rows.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Prints the time as DateStyle "Postgres, MDY" does, but always with six fractional digits.
void time_of_day(EvalContext& context, std::string& out) {
    FormatSettings format = context.format();
    format.date_style = DateStyle::kPostgres;
    format.date_order = DateOrder::kMdy;
    type_info(type_oid::kTimestamptz).print(Datum::of(context.clock_time()), format, out);
    const std::size_t point = out.find(':') + 6, end = out.find(' ', point);
    out.insert(end, std::string_view(".000000").substr(end - point));
}

/// Monitoring tools apply age() to relfrozenxid and related columns, which are 0 here, to measure the risk of a
/// wraparound. There is none. Other transaction IDs are local to a node, and have no order.
Result<std::int32_t> age_of_xid(std::int32_t xid) {
    if (xid == 0) return 0;
    return Error(SqlState::kFeatureNotSupported, "the age of a transaction ID is not supported")
        .detail("Transaction IDs do not reflect the order of transactions, and need no freezing.");
}

template <class T>
Result<T> outside_recovery() {
    return Error(SqlState::kObjectNotInPrerequisiteState, "recovery is not in progress")
        .hint("Recovery control functions can only be executed during recovery.");
}

std::optional<std::int32_t> max_character_bytes(std::int32_t encoding) {
    constexpr std::string_view kByNumber = "133343441111111111111111111111111112222432";
    if (encoding < 0 || encoding >= std::ssize(kByNumber)) return std::nullopt;
    return kByNumber[static_cast<std::size_t>(encoding)] - '0';
}

Result<std::unique_ptr<SetSource>> open_tablespace_databases(EvalContext& context,
                                                             std::span<const Value> arguments) {
    PendingRows rows =
        TRY(query_rows(context, fmt::format("SELECT oid FROM pg_catalog.pg_database WHERE "
                                            "dattablespace OPERATOR(pg_catalog.=) '{}'",
                                            static_cast<Oid>(arguments[0].as<std::int32_t>()))));
    return listed_rows(std::move(rows));
}

constexpr std::pair<std::string_view, Oid> kCatalogKeyColumns[] = {
    {"fktable", type_oid::kRegclass}, {"fkcols", type_oid::kTextArray},
    {"pktable", type_oid::kRegclass}, {"pkcols", type_oid::kTextArray},
    {"is_array", type_oid::kBool},    {"is_opt", type_oid::kBool}};

Result<std::unique_ptr<SetSource>> open_catalog_foreign_keys(EvalContext& context,
                                                             std::span<const Value>) {
    static constexpr std::string_view kKeys[][std::size(kCatalogKeyColumns)] = {
#include "postgresql/foreign_keys.def"
    };
    PendingRows rows;
    for (const auto& key : kKeys) {
        std::vector<Value>& row = rows.emplace_back();
        for (const std::string_view text : key) {
            const Oid type = kCatalogKeyColumns[row.size()].second;
            row.push_back(TRY(parse_typed(text, {type}, context.format())));
        }
    }
    return listed_rows(std::move(rows));
}

constexpr FunctionSpec kSystemInformationFunctions[] = {
    volatile_(function(274, "timeofday() -> text", vectorise<time_of_day>,
                       "Current date and time, like clock_timestamp(), as text.",
                       {"SELECT timeofday() ~ ':[0-9]{2}[.][0-9]{6} [0-9]{4} '", "t"})),
    stable(function(1181, "age(xid) -> integer", vectorise<age_of_xid>,
                    "Returns 0 for relfrozenxid and datfrozenxid, because rows need no freezing.")),
    stable(function(3939, "mxid_age(xid) -> integer", vectorise<age_of_xid>,
                    "Returns 0 for relminmxid and datminmxid, because rows need no freezing.")),
    volatile_(internal(3071, "pg_wal_replay_pause() -> void",
                       vectorise<outside_recovery<std::string_view>>)),
    volatile_(internal(3072, "pg_wal_replay_resume() -> void",
                       vectorise<outside_recovery<std::string_view>>)),
    volatile_(
        internal(3073, "pg_is_wal_replay_paused() -> boolean", vectorise<outside_recovery<bool>>)),
    volatile_(internal(1137, "pg_get_wal_replay_pause_state() -> text",
                       vectorise<outside_recovery<std::string_view>>)),
    function(2319, "pg_encoding_max_length(integer) -> integer", vectorise<max_character_bytes>,
             "Maximum length in bytes of a character in an encoding.",
             {"SELECT pg_encoding_max_length(pg_char_to_encoding('UTF8'))", "4"}),
};

constexpr SetFunctionSpec kSystemInformationSets[] = {
    {.oid = 6159,
     .signature = "pg_get_catalog_foreign_keys() -> setof record",
     .summary = "Lists the references between the system tables.",
     .columns = kCatalogKeyColumns,
     .volatility = Volatility::kStable,
     .open = open_catalog_foreign_keys},
    {.oid = 2556,
     .signature = "pg_tablespace_databases(oid) -> setof oid",
     .summary = "Lists the databases whose default tablespace is the given one.",
     .volatility = Volatility::kStable,
     .open = open_tablespace_databases},
};

}  // namespace

std::span<const FunctionSpec> system_information_functions() {
    return kSystemInformationFunctions;
}
std::span<const SetFunctionSpec> system_information_set_functions() {
    return kSystemInformationSets;
}

}  // namespace aerolith
