// Functions behind PostgreSQL's operators and aggregates that have no family of their own. User-defined aggregates and
// the views in old dumps call them by name.
#include "common/name_list.h"
#include "functions/argument_row.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/similar.h"
#include "functions/typed_order.h"
#include "types/array/array.h"
#include "types/numeric/numeric.h"

namespace aerolith {
namespace {

/// Of two equal values, such as 1.0 and 1.00, returns the second. Blank-padded strings are the exception.
template <class Is>
Status extreme_of_two(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    const auto compare = TRY(comparison_of(type_info(out.type().oid), false));
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        const Datum left = arguments[0].at(row), right = arguments[1].at(row);
        const int order = compare(left, right);
        const bool is_left = order == 0 ? out.type().oid == type_oid::kBpchar : Is::of(order, 0);
        out.set(row, is_left ? left : right);
    }
    return {};
}

bool both_true(bool left, bool right) {
    return left && right;
}
bool either_true(bool left, bool right) {
    return left || right;
}

template <class T>
Result<T> plus_one(T number) {
    if (number < std::numeric_limits<T>::max()) return number + 1;
    return error(SqlState::kNumericValueOutOfRange, "{} out of range",
                 sizeof(T) == 4 ? "integer" : "bigint");
}

/// A NULL escape character means the default one.
Status similar_escape(const ArgumentRow& call, std::string& out) {
    return similar_to_escape_by(call.bytes(0), call.is_null(1) ? "\\" : call.bytes(1), out);
}

std::int32_t xid_of_xid8(std::int64_t id) {
    return static_cast<std::int32_t>(id);
}

/// Returns `lsn` + `sign` * `bytes`, rounded to a whole number.
Result<std::int64_t> move_lsn(std::int64_t lsn, int sign, std::string_view bytes,
                              const char* nan_message) {
    const Numeric offset = decode_numeric(bytes);
    if (!offset.finite())
        return Error(SqlState::kFeatureNotSupported,
                     offset.nan ? nan_message : "cannot convert infinity to pg_lsn");
    const BigInteger unit = big_power_of_ten(offset.scale);
    const BigInteger sum = unit * static_cast<std::uint64_t>(lsn) + sign * offset.signed_value();
    const BigInteger moved = round_numeric(Numeric::of(sum, offset.scale), 0).signed_value();
    if (moved < 0 || moved > UINT64_MAX)
        return Error(SqlState::kInvalidParameterValue, "pg_lsn out of range");
    return static_cast<std::int64_t>(moved.convert_to<std::uint64_t>());
}
Result<std::int64_t> lsn_plus(std::int64_t lsn, std::string_view bytes) {
    return move_lsn(lsn, 1, bytes, "cannot add NaN to pg_lsn");
}
Result<std::int64_t> lsn_minus(std::int64_t lsn, std::string_view bytes) {
    return move_lsn(lsn, -1, bytes, "cannot subtract NaN from pg_lsn");
}
Result<std::int64_t> lsn_of_number(std::string_view bytes) {
    return move_lsn(0, 1, bytes, "cannot convert NaN to pg_lsn");
}

/// Splits an aclitem, grantee=privileges/grantor. Quoted role names may contain both separators.
std::array<std::string_view, 3> split_acl_item(std::string_view item) {
    std::array<std::string_view, 3> parts;
    std::size_t part = 0, start = 0;
    bool is_quoted = false;
    for (std::size_t at = 0; at < item.size() && part < 2; ++at) {
        if (item[at] == '"') is_quoted = !is_quoted;
        if (is_quoted || item[at] != "=/"[part]) continue;
        parts[part++] = item.substr(start, at - start);
        start = at + 1;
    }
    parts[part] = item.substr(start);
    return parts;
}
/// Returns true if `held` has the grantee and the grantor of `wanted`, and at least its privileges and grant options.
bool acl_item_covers(std::string_view held, std::string_view wanted) {
    const auto [grantee, letters, grantor] = split_acl_item(wanted);
    const std::array<std::string_view, 3> parts = split_acl_item(held);
    for (std::size_t at = 0; at < letters.size(); ++at) {
        const std::string_view privilege =
            letters[at] == '*' && at > 0 ? letters.substr(at - 1, 2) : letters.substr(at, 1);
        if (parts[1].find(privilege) == std::string_view::npos) return false;
    }
    return parts[0] == grantee && parts[2] == grantor;
}
bool same_acl_item(std::string_view left, std::string_view right) {
    return acl_item_covers(left, right) && acl_item_covers(right, left);
}
Result<bool> acl_contains(std::string_view acl, std::string_view wanted) {
    const ArrayView items(acl);
    bool is_found = false;
    for (ArrayView::Cursor item = items.elements(); item.next();) {
        if (item.is_null())
            return Error(SqlState::kNullValueNotAllowed, "ACL arrays must not contain null values");
        is_found = is_found || acl_item_covers(item.datum().as<std::string_view>(), wanted);
    }
    return is_found;
}

/// Accepts connection options for a foreign server, credentials for a user mapping, and no other options.
Result<bool> validate_connection_options(std::string_view options, std::int32_t catalog) {
    constexpr std::int32_t kPgForeignServer = 1417, kPgUserMapping = 1418;
    std::string_view valid;
    if (catalog == kPgUserMapping) valid = "user, password";
    if (catalog == kPgForeignServer)
        valid =
            "authtype, service, connect_timeout, dbname, host, hostaddr, port, tty, options, "
            "requiressl, sslmode, gsslib";
    const ArrayView array(options);
    for (ArrayView::Cursor option = array.elements(); option.next();) {
        if (option.is_null())
            return Error(SqlState::kNullValueNotAllowed,
                         "null array element not allowed in this context");
        const auto text = option.datum().as<std::string_view>();
        const std::string_view name = text.substr(0, text.find('='));
        if (std::ranges::count(split_names(valid), name) > 0) continue;
        return error(SqlState::kSyntaxError, "invalid option \"{}\"", name)
            .hint(valid.empty() ? "There are no valid options in this context."
                                : fmt::format("Valid options in this context are: {}", valid));
    }
    return true;
}

constexpr FunctionSpec kSupportFunctions[] = {
    internal(2316, "postgresql_fdw_validator(text[], oid) -> boolean",
             vectorise<validate_connection_options>),
    internal(515, "array_larger(anyarray, anyarray) -> anyarray", extreme_of_two<IsGreater>),
    internal(516, "array_smaller(anyarray, anyarray) -> anyarray", extreme_of_two<IsLess>),
    internal(1063, "bpchar_larger(character, character) -> character", extreme_of_two<IsGreater>),
    internal(1064, "bpchar_smaller(character, character) -> character", extreme_of_two<IsLess>),
    internal(6393, "bytea_larger(bytea, bytea) -> bytea", extreme_of_two<IsGreater>),
    internal(6394, "bytea_smaller(bytea, bytea) -> bytea", extreme_of_two<IsLess>),
    internal(1138, "date_larger(date, date) -> date", extreme_of_two<IsGreater>),
    internal(1139, "date_smaller(date, date) -> date", extreme_of_two<IsLess>),
    internal(209, "float4larger(real, real) -> real", extreme_of_two<IsGreater>),
    internal(211, "float4smaller(real, real) -> real", extreme_of_two<IsLess>),
    internal(223, "float8larger(double precision, double precision) -> double precision",
             extreme_of_two<IsGreater>),
    internal(224, "float8smaller(double precision, double precision) -> double precision",
             extreme_of_two<IsLess>),
    internal(770, "int2larger(smallint, smallint) -> smallint", extreme_of_two<IsGreater>),
    internal(771, "int2smaller(smallint, smallint) -> smallint", extreme_of_two<IsLess>),
    internal(768, "int4larger(integer, integer) -> integer", extreme_of_two<IsGreater>),
    internal(769, "int4smaller(integer, integer) -> integer", extreme_of_two<IsLess>),
    internal(1236, "int8larger(bigint, bigint) -> bigint", extreme_of_two<IsGreater>),
    internal(1237, "int8smaller(bigint, bigint) -> bigint", extreme_of_two<IsLess>),
    internal(1198, "interval_larger(interval, interval) -> interval", extreme_of_two<IsGreater>),
    internal(1197, "interval_smaller(interval, interval) -> interval", extreme_of_two<IsLess>),
    internal(1767, "numeric_larger(numeric, numeric) -> numeric", extreme_of_two<IsGreater>),
    internal(1766, "numeric_smaller(numeric, numeric) -> numeric", extreme_of_two<IsLess>),
    internal(1965, "oidlarger(oid, oid) -> oid", extreme_of_two<IsGreater>),
    internal(1966, "oidsmaller(oid, oid) -> oid", extreme_of_two<IsLess>),
    internal(4187, "pg_lsn_larger(pg_lsn, pg_lsn) -> pg_lsn", extreme_of_two<IsGreater>),
    internal(4188, "pg_lsn_smaller(pg_lsn, pg_lsn) -> pg_lsn", extreme_of_two<IsLess>),
    internal(458, "text_larger(text, text) -> text", extreme_of_two<IsGreater>),
    internal(459, "text_smaller(text, text) -> text", extreme_of_two<IsLess>),
    internal(2795, "tidlarger(tid, tid) -> tid", extreme_of_two<IsGreater>),
    internal(2796, "tidsmaller(tid, tid) -> tid", extreme_of_two<IsLess>),
    internal(1377, "time_larger(time, time) -> time", extreme_of_two<IsGreater>),
    internal(1378, "time_smaller(time, time) -> time", extreme_of_two<IsLess>),
    internal(2036, "timestamp_larger(timestamp, timestamp) -> timestamp",
             extreme_of_two<IsGreater>),
    internal(2035, "timestamp_smaller(timestamp, timestamp) -> timestamp", extreme_of_two<IsLess>),
    internal(1196, "timestamptz_larger(timestamptz, timestamptz) -> timestamptz",
             extreme_of_two<IsGreater>),
    internal(1195, "timestamptz_smaller(timestamptz, timestamptz) -> timestamptz",
             extreme_of_two<IsLess>),
    internal(1379, "timetz_larger(timetz, timetz) -> timetz", extreme_of_two<IsGreater>),
    internal(1380, "timetz_smaller(timetz, timetz) -> timetz", extreme_of_two<IsLess>),
    internal(5097, "xid8_larger(xid8, xid8) -> xid8", extreme_of_two<IsGreater>),
    internal(5098, "xid8_smaller(xid8, xid8) -> xid8", extreme_of_two<IsLess>),
    internal(2515, "booland_statefunc(boolean, boolean) -> boolean", vectorise<both_true>),
    internal(2516, "boolor_statefunc(boolean, boolean) -> boolean", vectorise<either_true>),
    internal(766, "int4inc(integer) -> integer", vectorise<plus_one<std::int32_t>>),
    internal(1219, "int8inc(bigint) -> bigint", vectorise<plus_one<std::int64_t>>),
    on_null(internal(1623, "similar_escape(text, text) -> text", row_by_row<similar_escape, 1>)),
    internal(5096, "xid8cmp(xid8, xid8) -> integer", compare_typed),
    internal(3251, "pg_lsn_cmp(pg_lsn, pg_lsn) -> integer", compare_typed),
    internal(5071, "xid(xid8) -> xid", vectorise<xid_of_xid8>),
    internal(5022, "pg_lsn_pli(pg_lsn, numeric) -> pg_lsn", vectorise<lsn_plus>),
    internal(5023, "numeric_pl_pg_lsn(numeric, pg_lsn) -> pg_lsn", vectorise<swapped<lsn_plus>>),
    internal(5024, "pg_lsn_mii(pg_lsn, numeric) -> pg_lsn", vectorise<lsn_minus>),
    internal(6103, "pg_lsn(numeric) -> pg_lsn", vectorise<lsn_of_number>),
    internal(1062, "aclitemeq(aclitem, aclitem) -> boolean", vectorise<same_acl_item>),
    internal(1037, "aclcontains(aclitem[], aclitem) -> boolean", vectorise<acl_contains>),
};

}  // namespace

std::span<const FunctionSpec> support_functions() {
    return kSupportFunctions;
}

}  // namespace aerolith
