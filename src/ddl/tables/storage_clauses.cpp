#include "ddl/tables/storage_clauses.h"

#include <boost/algorithm/string/predicate.hpp>
#include <charconv>
#include <optional>

#include "catalog/conflict_resolution.h"
#include "catalog/incremental_view.h"
#include "catalog/index_methods.h"
#include "catalog/time_partitions.h"
#include "ddl/catalog/retention_option.h"
#include "ddl/extensions/extension.h"
#include "ddl/objects/access_method.h"
#include "ddl/objects/tablespace.h"
#include "ddl/tables/incremental_options.h"
#include "types/boolean/boolean.h"
#include "types/text/qualified_name.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using Parameter = StorageParameter;

constexpr Parameter kTableParameters[] = {
    {"fillfactor", Parameter::Kind::kInteger, 10, 100, 100},
    {"parallel_workers", Parameter::Kind::kInteger, 0, 1024, -1, true},
    {"toast_tuple_target", Parameter::Kind::kInteger, 128, 8160, 2032},
    {"autovacuum_enabled", Parameter::Kind::kBoolean, 0, 1, 1, true},
    {"user_catalog_table", Parameter::Kind::kBoolean, 0, 1, 0},
    {"vacuum_truncate", Parameter::Kind::kBoolean, 0, 1, 1},
    {"vacuum_index_cleanup", Parameter::Kind::kOther},
    {"log_autovacuum_min_duration", Parameter::Kind::kOther},
    {"autovacuum_vacuum_threshold", Parameter::Kind::kOther},
    {"autovacuum_vacuum_scale_factor", Parameter::Kind::kOther},
    {"autovacuum_vacuum_max_threshold", Parameter::Kind::kOther},
    {"vacuum_max_eager_freeze_failure_rate", Parameter::Kind::kOther},
    {"autovacuum_vacuum_insert_threshold", Parameter::Kind::kOther},
    {"autovacuum_vacuum_insert_scale_factor", Parameter::Kind::kOther},
    {"autovacuum_analyze_threshold", Parameter::Kind::kInteger, 0, INT32_MAX, -1, true},
    {"autovacuum_analyze_scale_factor", Parameter::Kind::kReal, 0, 100, -1, true},
    {"autovacuum_vacuum_cost_delay", Parameter::Kind::kOther},
    {"autovacuum_vacuum_cost_limit", Parameter::Kind::kOther},
    {"autovacuum_freeze_min_age", Parameter::Kind::kOther},
    {"autovacuum_freeze_max_age", Parameter::Kind::kOther},
    {"autovacuum_freeze_table_age", Parameter::Kind::kOther},
    {"sharding", Parameter::Kind::kSharding},
    {"shards", Parameter::Kind::kSharding},
    {"hash_columns", Parameter::Kind::kSharding},
    {"colocated_with", Parameter::Kind::kSharding},
    {"replicas", Parameter::Kind::kSharding},
    {"placement", Parameter::Kind::kSharding},
    {"conflict_resolution", Parameter::Kind::kConflictResolution},
    {"conflict_function", Parameter::Kind::kName},
    {"segments", Parameter::Kind::kSegments},
    {"retention", Parameter::Kind::kRetention},
    {"ledger", Parameter::Kind::kLedger},
    {"ledger_id", Parameter::Kind::kAssigned},
    {"ledger_retain_until", Parameter::Kind::kDate},
    {"endorsed", Parameter::Kind::kBoolean, 0, 1, 0, true},
    {"incremental", Parameter::Kind::kBoolean, 0, 1, 0, true},
    {"keep_dropped", Parameter::Kind::kBoolean, 0, 1, 0, true},
    {"timezone", Parameter::Kind::kTimeZone},
    {kPartitionIntervalOption, Parameter::Kind::kTimePolicy},
    {kDropAfterOption, Parameter::Kind::kTimePolicy},
    {kColdAfterOption, Parameter::Kind::kTimePolicy},
    {"ttl", Parameter::Kind::kExpiry},
    {"ttl_expiration_expression", Parameter::Kind::kExpiry},
    {"ttl_expire_after", Parameter::Kind::kExpiry},
    {"ttl_job_cron", Parameter::Kind::kExpiry},
    {"ttl_select_batch_size", Parameter::Kind::kInteger, 1, 100'000, 0, true},
    {"ttl_delete_batch_size", Parameter::Kind::kInteger, 1, 100'000, 0, true},
    {"ttl_delete_rate_limit", Parameter::Kind::kInteger, 0, INT32_MAX, 0, true},
    {"ttl_pause", Parameter::Kind::kBoolean, 0, 1, 0, true},
    {"autovacuum_multixact_freeze_min_age", Parameter::Kind::kOther},
    {"autovacuum_multixact_freeze_max_age", Parameter::Kind::kOther},
    {"autovacuum_multixact_freeze_table_age", Parameter::Kind::kOther},
};

/// Translates an option of a continuous aggregate.
Status add_timescale_option(ast::Option option, std::vector<ast::Option>& parameters) {
    const bool is_on = parse_boolean_word(option_text(option)).value_or(false);
    if (option.name == "create_group_indexes" ||
        (is_on && (option.name == "finalized" || option.name == "materialized_only")))
        return {};
    if (option.name == "materialized_only")
        return not_supported("real-time aggregation")
            .hint(
                "The view follows its table within a second. A query on the table itself is always "
                "current, and uses the view if it can.");
    if (!is_continuous_option(option))
        return not_supported(fmt::format("the option timescaledb.{}", option.name))
            .hint(
                "Use create_hypertable(). Rows are always compressed, and the option cold_after "
                "moves old ones to Parquet.");
    option.name_space = {};
    for (const std::string_view name : {"incremental", "keep_dropped"}) {
        option.name = name;
        parameters.push_back(option);
    }
    return {};
}

template <class Number>
Result<Number> number_value(const Parameter& parameter, const std::string& text) {
    constexpr bool kIsInteger = std::is_integral_v<Number>;
    Number value = 0;
    auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (problem != std::errc{} || end != text.data() + text.size() || value != value) {
        return error(SqlState::kInvalidParameterValue, "invalid value for {} option \"{}\": {}",
                     kIsInteger ? "integer" : "floating point", parameter.name, text);
    }
    if (value < parameter.lowest || value > parameter.highest) {
        return error(SqlState::kInvalidParameterValue, "value {} out of bounds for option \"{}\"",
                     text, parameter.name)
            .detail(fmt::format("Valid values are between \"{0}{2}\" and \"{1}{2}\".",
                                parameter.lowest, parameter.highest, kIsInteger ? "" : ".000000"));
    }
    return value;
}

/// Validates the value. Returns true if it needs no warning, for example because it is the default.
Result<bool> is_standard(const Parameter& parameter, const std::string& text) {
    switch (parameter.kind) {
        case Parameter::Kind::kInteger:
            return TRY(number_value<std::int64_t>(parameter, text)) == parameter.standard;
        case Parameter::Kind::kReal:
            return TRY(number_value<double>(parameter, text)) == parameter.standard;
        case Parameter::Kind::kBoolean: {
            std::optional<bool> value = parse_boolean_word(text);
            if (!value) {
                return error(SqlState::kInvalidParameterValue,
                             "invalid value for boolean option \"{}\": {}", parameter.name, text);
            }
            return *value == (parameter.standard != 0);
        }
        case Parameter::Kind::kSegments:
            if (text == "auto" || parse_boolean_word(text)) return true;
            return invalid_enum_option(parameter.name, text, R"("on", "off", and "auto")");
        case Parameter::Kind::kRetention:
            TRY(parse_retention(text));
            return true;
        case Parameter::Kind::kConflictResolution:
            if (parse_conflict_resolution(text) != ConflictResolution::kNone) return true;
            return invalid_enum_option(parameter.name, text,
                                       R"("last_writer_wins", "function", and "stop")");
        case Parameter::Kind::kLedger:
            if (text == "append_only" || text == "updatable") return true;
            return invalid_enum_option(parameter.name, text, R"("append_only" and "updatable")");
        case Parameter::Kind::kName:
            if (TRY(split_name(text, NameKind::kInSchema, {})).size() == 2) return true;
            return error(SqlState::kInvalidParameterValue,
                         "option \"{}\" requires a schema-qualified name", parameter.name);
        case Parameter::Kind::kAssigned:
        case Parameter::Kind::kSharding:
        case Parameter::Kind::kExpiry:
        case Parameter::Kind::kTimeZone:
            return true;
        case Parameter::Kind::kDate:
        case Parameter::Kind::kTimePolicy:
            // A stored empty value would count as a missing option.
            if (!text.empty()) return true;
            return error(SqlState::kInvalidParameterValue, "option \"{}\" requires {}",
                         parameter.name,
                         parameter.kind == Parameter::Kind::kDate ? "a date" : "an interval");
        case Parameter::Kind::kOther:
            return false;
    }
    return false;
}

/// The sharding of hashed tables and the expiration expression are members of the descriptor.
bool is_kept(const Parameter& parameter, std::string_view text) {
    if (parameter.kind == Parameter::Kind::kAssigned) return false;
    if (parameter.kind == Parameter::Kind::kExpiry) return parameter.name == "ttl_job_cron";
    return parameter.kind != Parameter::Kind::kSharding || text == "range";
}

bool is_toast_parameter(std::string_view name) {
    return name.find("vacuum_") != name.npos && !name.starts_with("autovacuum_analyze_");
}

Result<std::vector<std::string>> read_parameters(ast::List<ast::Option> options,
                                                 std::span<const Parameter> known,
                                                 StatementContext& context) {
    std::vector<std::string> texts;
    for (std::size_t i = 0; i < options.size(); ++i) {
        const ast::Option& option = options[i];
        if (!option.name_space.empty() &&
            (option.name_space != "toast" || known.data() != kTableParameters))
            return error(SqlState::kInvalidParameterValue,
                         "unrecognized parameter namespace \"{}\"", option.name_space);
        auto parameter = std::ranges::find(known, option.name, &Parameter::name);
        if (parameter == known.end() ||
            (!option.name_space.empty() && !is_toast_parameter(option.name)))
            return error(SqlState::kInvalidParameterValue, "unrecognized parameter \"{}\"",
                         option.name);
        for (std::size_t other = 0; other < i; ++other) {
            if (options[other].name == option.name &&
                options[other].name_space == option.name_space)
                return error(SqlState::kInvalidParameterValue,
                             "parameter \"{}\" specified more than once", option.name);
        }
        std::string text = option_text(option);
        if (!TRY(is_standard(*parameter, text)) && !parameter->never_warns) {
            context.notice(Severity::kWarning, "storage parameter \"{}\" has no effect",
                           option.name);
        }
        if (is_kept(*parameter, text)) texts.push_back(stored_option_key(option) + text);
    }
    return texts;
}

}  // namespace

bool option_is_on(const ast::Option& option) {
    return option.type == ast::Option::Type::kNone || option.integer != 0 ||
           option.text == "true" || option.text == "on";
}

std::string option_text(const ast::Option& option) {
    if (option.type == ast::Option::Type::kNone) return "true";
    return option.type == ast::Option::Type::kInteger ? std::to_string(option.integer)
                                                      : std::string(option.text);
}

std::string stored_option_key(const ast::Option& option) {
    if (is_continuous_option(option)) return "incremental=";
    return fmt::format("{}{}{}=", option.name_space, option.name_space.empty() ? "" : ".",
                       option.name);
}

Status check_integer_option(std::string_view name, const std::string& text, int min, int max) {
    TRY(number_value<int>({name, Parameter::Kind::kInteger, min, max}, text));
    return {};
}

Result<std::int64_t> bigint_option(std::string_view name, const std::string& text, std::int64_t min,
                                   std::int64_t max) {
    return number_value<std::int64_t>({name, Parameter::Kind::kInteger, min, max}, text);
}

Error invalid_enum_option(std::string_view name, std::string_view text, std::string_view valid) {
    return error(SqlState::kInvalidParameterValue, "invalid value for enum option \"{}\": {}", name,
                 text)
        .detail(fmt::format("Valid values are {}.", valid));
}

void erase_option(std::vector<std::string>& options, std::string_view name) {
    const std::string prefix = fmt::format("{}=", name);
    std::erase_if(options, [&](const std::string& each) { return each.starts_with(prefix); });
}

Status check_reset(ast::List<ast::Option> options) {
    for (const ast::Option& option : options) {
        if (option.type != ast::Option::Type::kNone)
            return Error(SqlState::kSyntaxError, "RESET must not include values for parameters");
        if (const std::string key = stored_option_key(option);
            key.starts_with("incremental.") || key.starts_with("cold."))
            return error(SqlState::kInvalidParameterValue,
                         "unrecognized parameter namespace \"{}\"", key.substr(0, key.find('.')));
    }
    return {};
}

Result<std::vector<std::string>> table_storage(const StorageClauses& clauses,
                                               StatementContext& context) {
    if (clauses.persistence == ast::Persistence::kUnlogged)
        context.notice(Severity::kWarning, "UNLOGGED has no effect: every table is logged");
    if (!clauses.access_method.empty()) TRY(table_access_method(clauses.access_method, context));
    if (!clauses.tablespace.empty()) TRY(usable_tablespace(clauses.tablespace, context));
    std::vector<ast::Option> parameters;
    for (const ast::Option& option : clauses.parameters) {
        if (option.name_space == "timescaledb")
            TRY(add_timescale_option(option, parameters));
        else if (option.name != "oids")
            parameters.push_back(option);
        else if (parse_boolean_word(option_text(option)).value_or(true))
            return Error(SqlState::kFeatureNotSupported,
                         "tables declared WITH OIDS are not supported");
    }
    return read_parameters(parameters, kTableParameters, context);
}

Result<std::vector<std::string>> index_storage(const StorageClauses& clauses,
                                               StatementContext& context) {
    if (!clauses.tablespace.empty()) TRY(usable_tablespace(clauses.tablespace, context));
    const IndexMethod* method =
        find_index_method(clauses.access_method.empty() ? "btree" : clauses.access_method);
    if (!method || (!method->extension.empty() && !has_extension(method->extension, context)))
        return unusable_index_method(clauses.access_method, context.catalog());
    return read_parameters(clauses.parameters, method->parameters, context);
}

Result<char> column_storage(std::string_view mode, Type type) {
    constexpr std::pair<std::string_view, char> kModes[] = {
        {"plain", 'p'}, {"external", 'e'}, {"extended", 'x'}, {"main", 'm'}, {"default", '\0'}};
    for (const auto& [word, letter] : kModes) {
        if (!boost::iequals(word, mode)) continue;
        if (!letter || letter == 'p' || type_info(type.oid).storage != 'p') return letter;
        return error(SqlState::kFeatureNotSupported,
                     "column data type {} can only have storage PLAIN", format_type(type));
    }
    return error(SqlState::kInvalidParameterValue, "invalid storage type \"{}\"", mode);
}

Result<std::int16_t> checked_statistics_target(std::int64_t target, StatementContext& context) {
    constexpr std::int16_t kHighestTarget = 10000;
    if (target < -1)
        return error(SqlState::kInvalidParameterValue, "statistics target {} is too low", target);
    if (target > kHighestTarget) {
        target = kHighestTarget;
        context.notice(Severity::kWarning, "lowering statistics target to {}", target);
    }
    return static_cast<std::int16_t>(target);
}

Result<std::vector<std::string>> tablespace_options(ast::List<ast::Option> options,
                                                    StatementContext& context) {
    // These override planner settings, which are also accepted without a warning.
    constexpr Parameter kTablespaceParameters[] = {
        {"seq_page_cost", Parameter::Kind::kReal, 0, INT32_MAX, -1, true},
        {"random_page_cost", Parameter::Kind::kReal, 0, INT32_MAX, -1, true},
        {"effective_io_concurrency", Parameter::Kind::kInteger, 0, 1000, -1, true},
        {"maintenance_io_concurrency", Parameter::Kind::kInteger, 0, 1000, -1, true}};
    return read_parameters(options, kTablespaceParameters, context);
}

Result<std::string> column_option(const ast::Option& option, StatementContext& context) {
    constexpr Parameter kColumnParameters[] = {
        {"n_distinct", Parameter::Kind::kReal, -1, INT64_MAX, 0, true},
        {"n_distinct_inherited", Parameter::Kind::kReal, -1, INT64_MAX, 0, true}};
    const std::vector<std::string> texts =
        TRY(read_parameters({&option, 1}, kColumnParameters, context));
    return texts.at(0);
}

}  // namespace aerolith
