#include "call_source.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/cluster_queries.h"
#include "sample_values.h"

namespace aerolith::testing {
namespace {

struct RangeTypes {
    const char *element, *range, *multirange;
};
constexpr RangeTypes kRanges[] = {
    {"integer", "int4range", "int4multirange"},
    {"numeric", "numrange", "nummultirange"},
    {"bigint", "int8range", "int8multirange"},
    {"date", "daterange", "datemultirange"},
    {"timestamp without time zone", "tsrange", "tsmultirange"},
    {"timestamp with time zone", "tstzrange", "tstzmultirange"},
};

constexpr std::string_view kWithoutOrder[] = {"json", "jsonpath", "xml",     "point", "lseg",
                                              "line", "box",      "polygon", "path",  "circle"};
/// These get small numbers and plain constants only. PostgreSQL 15 overflows or rounds wrongly in the
/// first four, and casts the date of date_part() even beside a NULL; our shapes do not mind floats
/// that overflow, and our XML is kept as it was written.
constexpr std::string_view kTame[] = {"make_interval", "right", "width_bucket", "inetmi_int8",
                                      "date_part",     "point", "circle",       "xml"};

constexpr const char* kCallables = R"(
    SELECT proname, CASE WHEN proretset THEN 's' ELSE prokind END, format_type(prorettype, NULL),
           provariadic <> 0,
           CASE WHEN provariadic <> 0 AND n = pronargs THEN format_type(provariadic, NULL)
                ELSE format_type(proargtypes[n - 1], NULL) END, n
    FROM pg_proc, generate_series(1, pronargs) n
    WHERE provolatile <> 'v' AND prokind <> 'w' AND pronamespace = 11 AND oid < 10000
      AND prorettype NOT IN ('internal'::regtype, 'cstring'::regtype)
      AND (proretset OR prorettype <> 'record'::regtype)
      -- These ask the catalog or the session.
      AND proname !~ '^(pg_|has_|lo_|to_reg|reg|current_|format_type|row_security|oidvector|acl)|(description|validator|makeaclitem)$|_to_xml'
      -- PostgreSQL makes texts of this that are none: with a zero, or half a character.
      AND NOT (proname = 'bpchar' AND proargtypes[0] = '"char"'::regtype)
      -- These have a syntax of their own.
      AND proname !~ '^(percentile_|mode$)'
    ORDER BY oid, n)";
constexpr const char* kOperators = R"(
    SELECT oprname, 'o', format_type(oprresult, NULL), false, format_type(type, NULL),
           n - (oprleft = 0)::int
    FROM pg_operator, LATERAL (VALUES (oprleft, 1), (oprright, 2)) operand(type, n)
    WHERE type <> 0 ORDER BY oid, n)";

std::string element_of(const std::string& type) {
    return type.ends_with("[]") ? type.substr(0, type.size() - 2) : type;
}

bool is_pseudo(const std::string& type) {
    return type.starts_with("any") || type == "\"any\"";
}

bool is_known(const std::string& type) {
    return is_pseudo(type) ? type != "anyenum" : sample_values().contains(element_of(type));
}

}  // namespace

std::vector<CallSource::Catalog::Callable> CallSource::Catalog::read(Connection& connection) {
    std::vector<Callable> all;
    for (const char* sql : {kCallables, kOperators}) {
        const Answer answer = connection.execute(sql);
        expect(answer.ok(), answer.summary());
        for (const auto& row : answer.rows) {
            if (*row[5] == "1")
                all.push_back({*row[0], Kind{(*row[1])[0]}, *row[2], *row[3] == "t"});
            all.back().arguments.push_back(*row[4]);
        }
    }
    std::erase_if(
        all, [](const Callable& one) { return !std::ranges::all_of(one.arguments, is_known); });
    std::ranges::sort(all);
    return all;
}

CallSource::Catalog::Catalog(Connection& ours, Connection& oracle) : oracle_(oracle) {
    std::ranges::set_intersection(read(ours), read(oracle), std::back_inserter(callables_));
    for (std::size_t at = 0; at < callables_.size(); ++at) {
        if (callables_[at].kind == Kind::kFunction || callables_[at].kind == Kind::kOperator)
            by_result_[callables_[at].result].push_back(at);
    }
}

std::string CallSource::plain_type() {
    return choices_.one_of(sample_values()).first;
}

std::string CallSource::some_type() {
    const std::string type = plain_type();
    return choices_.happens(20) ? type + "[]" : type;
}

/// The pseudo types of a call all stand for the same plain one, but for "any".
CallSource::Texts CallSource::argument_types(const Catalog::Callable& callable) {
    Texts types = callable.arguments;
    while (callable.repeats_last && choices_.happens(60)) types.push_back(types.back());
    if (std::ranges::none_of(types, is_pseudo)) return types;
    const RangeTypes& ranges = choices_.one_of(kRanges);
    auto is_range = [](const std::string& type) { return type.ends_with("range"); };
    std::string element = std::ranges::any_of(types, is_range) ? ranges.element : plain_type();
    // PostgreSQL misses an equality or an order only when it comes to need one.
    const bool may_compare = std::ranges::count_if(types, is_pseudo) > 1 ||
                             callable.name == "min" || callable.name == "max";
    if (may_compare && std::ranges::count(kWithoutOrder, element)) element = "integer";
    for (std::string& type : types) {
        if (!is_pseudo(type)) continue;
        type = type == "\"any\""              ? some_type()
               : type.ends_with("multirange") ? ranges.multirange
               : is_range(type)               ? ranges.range
               : type.ends_with("nonarray")   ? element
               : type.ends_with("array")      ? element + "[]"
                                              : element;
    }
    return types;
}

std::string CallSource::literal(const std::string& type) {
    if (choices_.happens(10)) return fmt::format("NULL::{}", type);
    const std::string element = element_of(type);
    if (element == type)
        return fmt::format("'{}'::{}", choices_.one_of(sample_values().at(type)), type);
    const bool nests = choices_.happens(10);
    Texts items(choices_.below(4));
    for (std::string& item : items) {
        item = literal(element);
        if (nests) item = fmt::format("[{}, {}]", item, literal(element));
    }
    return fmt::format("ARRAY[{}]::{}", fmt::join(items, ", "), type);
}

std::string CallSource::value(const std::string& type, int depth) {
    auto makers = catalog_.by_result_.find(type);
    if (depth > 2 || makers == catalog_.by_result_.end() || !choices_.happens(25))
        return literal(type);
    // One that fails is tried on its own: of two errors either may come first.
    const std::string inner = call(catalog_.callables_[choices_.one_of(makers->second)], depth);
    return catalog_.oracle_.execute("SELECT " + inner).ok() ? inner : literal(type);
}

std::string CallSource::written(const Catalog::Callable& callable, const Texts& arguments) {
    // Only the sign of an order means something.
    if (callable.name.find("cmp") != std::string::npos || callable.name == "gin_compare_jsonb")
        return fmt::format("sign({}({}))::integer", callable.name, fmt::join(arguments, ", "));
    if (callable.kind != Catalog::Kind::kOperator)
        return fmt::format("\"{}\"({})", callable.name, fmt::join(arguments, ", "));
    if (arguments.size() == 1) return fmt::format("({} {})", callable.name, arguments[0]);
    return fmt::format("({} {} {})", arguments[0], callable.name, arguments[1]);
}

std::string CallSource::call(const Catalog::Callable& callable, int depth) {
    Texts arguments = argument_types(callable);
    for (std::string& argument : arguments) {
        if (!std::ranges::count(kTame, callable.name))
            argument = value(argument, depth + 1);
        else if (argument == "integer" || argument == "numeric" || argument == "double precision")
            argument = fmt::format("{}::{}", literal("smallint"), argument);
        else
            argument = literal(argument);
    }
    return written(callable, arguments);
}

std::string CallSource::call_over_rows(const Catalog::Callable& callable) {
    const Texts types = argument_types(callable);
    Texts rows(2 + choices_.below(3)), arguments;
    for (std::string& row : rows) {
        Texts values;
        for (const std::string& type : types) values.push_back(literal(type));
        row = fmt::format("({})", fmt::join(values, ", "));
    }
    for (const std::string& type : types) {
        arguments.push_back(choices_.happens(25) ? literal(type)
                                                 : fmt::format("column{}", arguments.size() + 1));
    }
    return fmt::format("SELECT {} FROM (VALUES {}) v", written(callable, arguments),
                       fmt::join(rows, ", "));
}

/// Each of the fields at most once; a field is the ways to write it.
std::string CallSource::template_of(std::vector<Texts> fields) {
    std::string text;
    do {
        const auto field =
            fields.begin() + choices_.below(static_cast<std::uint32_t>(fields.size()));
        text += choices_.one_of(*field);
        fields.erase(field);
    } while (!fields.empty() && choices_.happens(80));
    return fmt::format("'{}'", text);
}

std::string CallSource::formatting() {
    static const std::vector<Texts> kOfNumbers = {
        {"9", "999"}, {"99", "999999"}, {"9", "0"},   {"0", "00"}, {".", "D"}, {",", "G"},
        {"FM"},       {"S", "MI"},      {"PL", "PR"}, {"TH", "L"}, {" ", "x"}};
    static const std::vector<Texts> kOfTimes = {{" ", "-"},
                                                {" ", "/"},
                                                {"\"T\"", ":"},
                                                {"HH24", "HH12", "SSSS"},
                                                {"MI"},
                                                {"SS", "FMSS"},
                                                {"am", "FX"},
                                                {"MS", "US", "FF2"},
                                                {"MM"},
                                                {"DD", "FMDD", "DDth"},
                                                {"YYYY", "FMYYYY"}};
    static const std::vector<Texts> kOfDates = {{"YY", "Y,YYY", "IYYY"},  {"CC", "BC"},
                                                {"Mon", "FMMONTH", "RM"}, {"Dy", "Day", "D", "ID"},
                                                {"DDD", "IDDD", "J"},     {"W", "WW", "IW", "Q"},
                                                {"TZH", "TZH:TZM"}};
    const bool is_number = choices_.happens(50);
    const std::string type =
        is_number
            ? choices_.one_of(Texts{"numeric", "integer", "bigint", "double precision", "real"})
            : choices_.one_of(
                  Texts{"timestamp with time zone", "timestamp without time zone", "interval"});
    std::vector<Texts> fields = is_number ? kOfNumbers : kOfTimes;
    if (type.starts_with("time")) fields.insert(fields.end(), kOfDates.begin(), kOfDates.end());
    if (type == "numeric") fields.push_back({"V9", "V99"});
    auto some_template = [&] { return template_of(fields); };
    const std::string form = some_template();
    const std::string text = fmt::format("to_char({}, {})", literal(type), form);
    if (choices_.happens(50) || !catalog_.oracle_.execute("SELECT " + text).ok())
        return "SELECT " + text;
    return fmt::format("SELECT {}({}, {})", is_number ? "to_number" : "to_timestamp", text,
                       choices_.happens(20) ? some_template() : form);
}

std::string CallSource::statement() {
    if (choices_.happens(10)) return formatting();
    if (choices_.happens(15)) {
        const std::string from = some_type(), to = some_type();
        // Names of objects have a syntax of their own; of "char" see bpchar() above.
        const bool is_odd =
            to.starts_with("reg") || (from[0] == '"' && element_of(to) == "character");
        // PostgreSQL 15 lacks the casts between bytea and the integers.
        const auto is_newer = [](const std::string& a, const std::string& b) {
            return a.starts_with("bytea") && (b.starts_with("smallint") ||
                                              b.starts_with("integer") || b.starts_with("bigint"));
        };
        return fmt::format("SELECT ({})::{}", value(from, 1),
                           is_odd || is_newer(from, to) || is_newer(to, from) ? "text" : to);
    }
    const Catalog::Callable& callable = choices_.one_of(catalog_.callables_);
    if (callable.kind == Catalog::Kind::kSet)
        return fmt::format("SELECT {} LIMIT 50", call(callable, 0));
    if (callable.kind == Catalog::Kind::kAggregate ||
        (choices_.happens(30) && !std::ranges::count(kTame, callable.name)))
        return call_over_rows(callable);
    return fmt::format("SELECT x, pg_typeof(x) FROM (SELECT {} x) s", call(callable, 0));
}

}  // namespace aerolith::testing
