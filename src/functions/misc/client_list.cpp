// Miscellaneous functions that drivers and tools call: keywords, WAL positions, extensions and temporary files.

#include "functions/eval_context.h"
#include "functions/families.h"
#include "functions/set/value_rows.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/numeric/numeric.h"
#include "types/text/text.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Builds a specific_name for information_schema.
void name_with_oid(std::string_view name, std::int32_t oid, std::string& out) {
    constexpr std::size_t kLongest = 63;
    const std::string suffix = fmt::format("_{}", static_cast<std::uint32_t>(oid));
    out += name.substr(0, kLongest - suffix.size());
    out += suffix;
}

void log_distance(std::int64_t to, std::int64_t from, std::string& out) {
    const BigInteger distance =
        BigInteger(static_cast<std::uint64_t>(to)) - static_cast<std::uint64_t>(from);
    encode_numeric(Numeric::of(distance, 0), out);
}

/// Implements currtid2. The tid of a row never changes.
std::string_view newest_place(std::string_view, std::string_view place) {
    return place;
}

// No node replays another node's WAL the way a PostgreSQL standby does.
std::optional<std::int64_t> never_replayed() {
    return std::nullopt;
}
constexpr FunctionSpec kClientFunctions[] = {
    volatile_(internal(3820, "pg_last_wal_receive_lsn() -> pg_lsn", vectorise<never_replayed>)),
    volatile_(internal(3821, "pg_last_wal_replay_lsn() -> pg_lsn", vectorise<never_replayed>)),
    volatile_(internal(3830, "pg_last_xact_replay_timestamp() -> timestamp with time zone",
                       vectorise<never_replayed>)),
    function(266, "nameconcatoid(name, oid) -> name", vectorise<name_with_oid>,
             "Appends an underscore and an OID to a name, truncating the name to fit."),
    function(3165, "pg_wal_lsn_diff(pg_lsn, pg_lsn) -> numeric", vectorise<log_distance>,
             "Difference in bytes between two write-ahead log locations."),
    internal(3237, "pg_lsn_mi(pg_lsn, pg_lsn) -> numeric", vectorise<log_distance>),
    volatile_(internal(1294, "currtid2(text, tid) -> tid", vectorise<newest_place>)),
};

struct SqlWord {
    std::string_view word;
    char category;
    bool is_label;
};
constexpr SqlWord kSqlWords[] = {
#define KEYWORD(word, category, label) {word, category, label},
#include "postgresql/keywords.def"
#undef KEYWORD
};

std::string_view describe(char category) {
    switch (category) {
        case 'U':
            return "unreserved";
        case 'C':
            return "unreserved (cannot be function or type name)";
        case 'T':
            return "reserved (can be function or type name)";
        default:
            return "reserved";
    }
}

Result<std::unique_ptr<SetSource>> open_keywords(EvalContext&, std::span<const Value>) {
    PendingRows rows;
    for (const SqlWord& keyword : kSqlWords)
        rows.push_back({Value::text(keyword.word),
                        Value::of<std::string_view>({type_oid::kChar}, {&keyword.category, 1}),
                        Value::boolean(keyword.is_label), Value::text(describe(keyword.category)),
                        Value::text(keyword.is_label ? "can be bare label" : "requires AS")});
    return listed_rows(std::move(rows));
}

constexpr std::pair<std::string_view, Oid> kKeywordColumns[] = {{"word", type_oid::kText},
                                                                {"catcode", type_oid::kChar},
                                                                {"barelabel", type_oid::kBool},
                                                                {"catdesc", type_oid::kText},
                                                                {"baredesc", type_oid::kText}};

constexpr SetFunctionSpec kClientSets[] = {
    {.oid = 1686,
     .signature = "pg_get_keywords() -> setof record",
     .summary = "Lists the SQL keywords and their categories.",
     .columns = kKeywordColumns,
     .volatility = Volatility::kStable,
     .open = open_keywords},
};

}  // namespace

std::span<const FunctionSpec> client_functions() {
    return kClientFunctions;
}
std::span<const SetFunctionSpec> client_set_functions() {
    return kClientSets;
}

}  // namespace aerolith
