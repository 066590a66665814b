#include <sys/utsname.h>

#include <cmath>

#include "common/number_spelling.h"
#include "functions/argument_row.h"
#include "functions/datetime/fields.h"
#include "functions/families.h"
#include "functions/misc/planned_calls.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/datetime/datetime_text.h"
#include "types/oid/object_names.h"
#include "types/text/text.h"
#include "types/type_info.h"
#include "types/type_modifier.h"

namespace aerolith {
namespace {

void current_user(EvalContext& context, std::string& out) {
    out += context.current_user();
}
void session_user(EvalContext& context, std::string& out) {
    out += context.session_user();
}
void current_database(EvalContext& context, std::string& out) {
    out += context.current_database();
}
bool current_schema(EvalContext& context, std::string& out) {
    std::vector<std::string> path = context.search_path(false);
    if (path.empty()) return false;
    out += path.front();
    return true;
}
void current_schemas(EvalContext& context, bool implicit, std::string& out) {
    ArrayBuilder builder(type_oid::kName);
    std::vector<std::string> path = context.search_path(implicit);
    for (const std::string& schema : path) builder.add(Datum::of<std::string_view>(schema));
    builder.finish(out);
}
std::int32_t backend_pid(EvalContext& context) {
    return context.backend_pid();
}
Status version(EvalContext& context, std::string& out) {
#ifdef __clang__
    static constexpr std::string_view kCompiler = "clang";
#else
    static constexpr std::string_view kCompiler = "gcc";
#endif
    static const std::string build = [] {
        utsname system{};
        uname(&system);
        return fmt::format("(AerolithDB 0.1.0) on {}-pc-linux-gnu, compiled by {}, 64-bit",
                           system.machine, kCompiler);
    }();
    out += fmt::format("PostgreSQL {} {}", TRY(context.setting("server_version", false)), build);
    return {};
}
Status client_encoding(EvalContext& context, std::string& out) {
    out += TRY(context.setting("client_encoding", false));
    return {};
}

Status current_setting(EvalContext& context, std::string_view name, std::string& out) {
    out += TRY(context.setting(name, false));
    return {};
}
Result<bool> current_setting_if_set(EvalContext& context, std::string_view name, bool missing_ok,
                                    std::string& out) {
    Result<std::string> value = context.setting(name, false);
    if (missing_ok && !value.ok()) return false;
    out += TRY(std::move(value));
    return true;
}
/// A NULL value resets the setting, and a NULL third argument means false.
Status set_config(const ArgumentRow& call, std::string& out) {
    if (call.is_null(0))
        return Error(SqlState::kNullValueNotAllowed, "SET requires parameter name");
    const bool is_local = !call.is_null(2) && call.datum(2).as<bool>();
    out = TRY(call.is_null(1) ? call.context.reset_setting(call.bytes(0), is_local)
                              : call.context.set_setting(call.bytes(0), call.bytes(1), is_local));
    return {};
}

Oid as_oid(std::int32_t sequence) {
    return static_cast<Oid>(sequence);
}
Result<std::int64_t> next_value(EvalContext& context, std::int32_t sequence) {
    return context.nextval(as_oid(sequence));
}
Result<std::int64_t> next_identity(EvalContext& context, std::int32_t sequence) {
    return context.next_identity(as_oid(sequence));
}
/// Fetches the values for all rows at once: in a cluster, each fetch is a call to another node.
template <auto next>
Status next_values(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    if (arguments[0].is_constant()) context.expect_sequence_calls(count);
    Status done = vectorise<next>(context, arguments, count, out);
    context.expect_sequence_calls(1);
    return done;
}
Result<std::int64_t> current_value(EvalContext& context, std::int32_t sequence) {
    return context.currval(as_oid(sequence));
}
Result<std::int64_t> last_value(EvalContext& context) {
    return context.lastval();
}
Result<std::int64_t> set_value(EvalContext& context, std::int32_t sequence, std::int64_t value) {
    return context.setval(as_oid(sequence), value, true);
}
Result<std::int64_t> set_value_called(EvalContext& context, std::int32_t sequence,
                                      std::int64_t value, bool is_called) {
    return context.setval(as_oid(sequence), value, is_called);
}

/// Resolves a relation name, or a numeric OID, which is how regclass prints an OID that has no relation.
Result<std::int32_t> relation_of(EvalContext& context, std::string_view name) {
    if (name == "-") return 0;
    const auto number = exact_number<std::uint32_t>(name);
    return static_cast<std::int32_t>(number ? *number : TRY(context.relation_oid(name)));
}

double random_number(EvalContext& context) {
    return context.random();
}
Status set_seed(EvalContext& context, double seed, std::string&) {
    if (!(seed >= -1 && seed <= 1)) {
        return error(SqlState::kInvalidParameterValue,
                     "setseed parameter {} is out of allowed range [-1,1]", seed);
    }
    context.seed_random(seed);
    return {};
}
Uuid random_uuid(EvalContext& context) {
    return context.random_uuid();
}
Status sleep_for(EvalContext& context, double seconds, std::string&) {
    return context.sleep(seconds);
}

Status type_of_argument(EvalContext&, std::span<const Vector> arguments, std::size_t, Vector& out) {
    Value oid = Value::of<std::int32_t>({type_oid::kRegtype},
                                        static_cast<std::int32_t>(arguments[0].type().oid));
    out = Vector::constant(oid);
    return {};
}

template <bool nulls>
Status count_nulls(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    std::int32_t* results = out.data<std::int32_t>();
    for (std::size_t row = 0; row < count; ++row) {
        results[row] = 0;
        for (const Vector& argument : arguments) results[row] += argument.is_null(row) == nulls;
    }
    return {};
}

std::string shown_type_name(EvalContext& context, Type type) {
    if (type.oid == kInvalidOid) return "-";
    ObjectNames* names = type.oid < kFirstCatalogType ? nullptr : ObjectNames::of(context.format());
    if (!names) return find_type(type.oid) ? format_type(type) : "???";
    const std::string name = names->name_of(type_oid::kRegtype, type.oid);
    return name.empty() ? "???" : with_type_modifier(name, type);
}

void names_of_types(EvalContext& context, std::string_view oids, std::string& out) {
    for (ArrayView::Cursor oid = ArrayView(oids).elements(); oid.next();) {
        if (!out.empty()) out += ", ";
        out += shown_type_name(context, {static_cast<Oid>(oid.datum().as<std::int32_t>())});
    }
}

Status sleep_until(EvalContext& context, std::int64_t moment, std::string&) {
    return context.sleep((static_cast<double>(moment) - static_cast<double>(context.clock_time())) /
                         kMicrosPerSecond);
}

Status sleep_an_interval(EvalContext& context, Interval length, std::string& out) {
    const std::optional<std::int64_t> end = add_interval(context.clock_time(), length);
    if (!end) return timestamp_out_of_range();
    return sleep_until(context, *end, out);
}

Status format_type_name(const ArgumentRow& call, std::string& out) {
    std::int32_t typmod = call.is_null(1) ? -1 : call.datum(1).as<std::int32_t>();
    const auto oid = static_cast<Oid>(call.datum(0).as<std::int32_t>());
    out = shown_type_name(call.context, {oid, typmod});
    // Without a modifier, the names "character" and "bit" would imply a length of 1.
    if (typmod < 0 && !call.is_null(1)) {
        if (out == "character" || out == "character[]") out.replace(0, 9, "bpchar");
        if (out == "bit" || out == "bit[]") out.replace(0, 3, "\"bit\"");
    }
    return {};
}

Status domain_value(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                    Vector& out) {
    const auto domain = static_cast<Oid>(arguments[1].at(0).as<std::int32_t>());
    TRY(context.check_domain(domain, arguments[0], count));
    const Type type = out.type();
    out = arguments[0];
    out.set_type(type);
    return {};
}

constexpr FunctionSpec kSessionFunctions[] = {
    stable(function(745, "current_user() -> name", vectorise<current_user>,
                    "Name of the role whose privileges currently apply.", {})),
    stable(function(746, "session_user() -> name", vectorise<session_user>,
                    "Name of the session user.", {})),
    stable(function(710, "getpgusername() -> name", vectorise<current_user>,
                    "Name of the role whose privileges currently apply.", {})),
    stable(function(861, "current_database() -> name", vectorise<current_database>,
                    "Name of the current database.", {})),
    stable(function(
        1402, "current_schema() -> name", vectorise<current_schema>,
        "Name of the first schema in the search path, in which new objects are created.", {})),
    stable(function(
        1403, "current_schemas(boolean) -> name[]", vectorise<current_schemas>,
        "Names of the schemas in the search path, including implicit ones if the argument is true.",
        {})),
    stable(function(2026, "pg_backend_pid() -> integer", vectorise<backend_pid>,
                    "Process ID that identifies the current session.", {})),
    stable(function(89, "version() -> text", vectorise<version>, "Name and version of the server.",
                    {})),
    stable(function(810, "pg_client_encoding() -> name", vectorise<client_encoding>,
                    "Name of the current client encoding.",
                    {"SELECT pg_client_encoding()", "UTF8"})),
    stable(function(2077, "current_setting(text) -> text", vectorise<current_setting>,
                    "Current value of a setting.", {})),
    stable(function(
        3294, "current_setting(text, boolean) -> text", vectorise<current_setting_if_set>,
        "Current value of a setting, or null if it does not exist and the second argument is true.",
        {})),
    in_turn(on_null(
        function(2078, "set_config(text, text, boolean) -> text", row_by_row<set_config>,
                 "Changes a setting for the session, or only for the transaction if the third "
                 "argument is true.",
                 {}))),
    stable(function(1079, "regclass(text) -> regclass", vectorise<relation_of>,
                    "Looks up a relation by name and returns its OID.", {})),
    in_turn(internal(kNextIdentityFunction, "aerolith_next_identity(internal) -> bigint",
                     next_values<next_identity>)),
    in_turn(function(1574, "nextval(regclass) -> bigint", next_values<next_value>,
                     "Advances a sequence and returns its new value.", {})),
    in_turn(function(1575, "currval(regclass) -> bigint", vectorise<current_value>,
                     "Value most recently returned by nextval for a sequence in this session.",
                     {})),
    in_turn(function(2559, "lastval() -> bigint", vectorise<last_value>,
                     "Value most recently returned by nextval for any sequence in this session.",
                     {})),
    in_turn(function(1576, "setval(regclass, bigint) -> bigint", vectorise<set_value>,
                     "Sets the current value of a sequence.", {})),
    in_turn(function(1765, "setval(regclass, bigint, boolean) -> bigint",
                     vectorise<set_value_called>,
                     "Sets the current value of a sequence; if the third argument is false, "
                     "nextval returns that value next.",
                     {})),
    volatile_(function(1598, "random() -> double precision", vectorise<random_number>,
                       "Random number that is at least 0 and less than 1.", {})),
    volatile_(function(
        1599, "setseed(double precision) -> void", vectorise<set_seed>,
        "Sets the seed for subsequent random() calls; the seed must be between -1 and 1.", {})),
    volatile_(function(3432, "gen_random_uuid() -> uuid", vectorise<random_uuid>,
                       "Generates a random (version 4) UUID.", {})),
    volatile_(function(2626, "pg_sleep(double precision) -> void", vectorise<sleep_for>,
                       "Sleeps for the given number of seconds.", {})),
    volatile_(function(3935, "pg_sleep_for(interval) -> void", vectorise<sleep_an_interval>,
                       "Sleeps for the given interval.", {})),
    volatile_(function(3936, "pg_sleep_until(timestamp with time zone) -> void",
                       vectorise<sleep_until>, "Sleeps until the given time.", {})),
    stable(function(1349, "oidvectortypes(oidvector) -> text", vectorise<names_of_types>,
                    "Converts a vector of type OIDs to a comma-separated list of type names.",
                    {"SELECT oidvectortypes('23 25')", "integer, text"})),
    on_null(stable(function(1619, "pg_typeof(\"any\") -> regtype", type_of_argument,
                            "Data type of the argument.", {"SELECT pg_typeof(33)", "integer"}))),
    on_null(function(438, "num_nulls(variadic \"any\") -> integer", count_nulls<true>,
                     "Number of arguments that are NULL.", {"SELECT num_nulls(1, NULL, 2)", "1"})),
    on_null(function(440, "num_nonnulls(variadic \"any\") -> integer", count_nulls<false>,
                     "Number of arguments that are not NULL.",
                     {"SELECT num_nonnulls(1, NULL, 2)", "2"})),
    on_null(stable(internal(kDomainValueFunction, "aerolith.domain_value(\"any\", oid) -> text",
                            domain_value,
                            "Checks a value against the constraints of a domain and returns it."))),
    on_null(
        stable(function(1081, "format_type(oid, integer) -> text", row_by_row<format_type_name, 1>,
                        "SQL name of a data type, given its OID and type modifier.",
                        {"SELECT format_type(23, NULL)", "integer"}))),
};

}  // namespace

std::span<const FunctionSpec> session_functions() {
    return kSessionFunctions;
}

}  // namespace aerolith
