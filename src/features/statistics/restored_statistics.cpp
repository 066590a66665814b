// The functions with which the dumps of PostgreSQL 18 restore planner statistics.
#include <cfloat>
#include <cmath>
#include <set>

#include "catalog/system_columns.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/schema_lookup.h"
#include "ddl/maintenance/analyze.h"
#include "ddl/names.h"
#include "features/support/size_estimates.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "types/array/array.h"
#include "types/range/user_order.h"

namespace aerolith {
namespace {

constexpr Oid kFloat4ArrayType = 1021;

/// The arguments of pg_restore_relation_stats() and pg_restore_attribute_stats(): pairs of a name and a value.
class StatisticsArguments {
  public:
    static Result<StatisticsArguments> read(const std::vector<Value>& arguments,
                                            StatementContext& session) {
        constexpr SqlState kInvalid = SqlState::kInvalidParameterValue;
        if (arguments.size() % 2 != 0)
            return Error(kInvalid, "variadic arguments must be name/value pairs")
                .hint(
                    "Provide an even number of variadic arguments that can be divided into pairs.");
        StatisticsArguments named(session);
        for (std::size_t i = 0; i < arguments.size(); i += 2) {
            if (arguments[i].is_null())
                return error(kInvalid, "name at variadic position {} is null", i + 1);
            if (!is_text(arguments[i]))
                return error(kInvalid,
                             "name at variadic position {} has type {}, expected type text", i + 1,
                             format_type(arguments[i].type()));
            if (!arguments[i + 1].is_null())
                named.values_[std::string(arguments[i].as<std::string_view>())] = arguments[i + 1];
        }
        return named;
    }

    /// Consumes an argument. Returns null if it is absent or, with a warning, if it has another type.
    const Value* take(const std::string& name, Oid type) {
        taken_.insert(name);
        const auto found = values_.find(name);
        if (found == values_.end()) return nullptr;
        const Value& value = found->second;
        if (type == type_oid::kText ? is_text(value) : value.type().oid == type) return &value;
        warn(fmt::format("argument \"{}\" has type {}, expected type {}", name,
                         format_type(value.type()), format_type({type})));
        return nullptr;
    }
    Result<std::string_view> required_text(const std::string& name) {
        if (const Value* value = take(name, type_oid::kText)) return value->as<std::string_view>();
        return error(SqlState::kInvalidParameterValue, "argument \"{}\" must not be null", name);
    }
    /// Returns nullopt also, with a warning, for a value outside [low, high].
    std::optional<double> number(const std::string& name, Oid type, double low, double high) {
        const Value* value = take(name, type);
        if (!value) return std::nullopt;
        const double number = type == type_oid::kFloat4
                                  ? static_cast<double>(value->as<float>())
                                  : static_cast<double>(value->as<std::int32_t>());
        if (number >= low && number <= high) return number;
        warn(fmt::format("argument \"{}\" is out of range", name));
        return std::nullopt;
    }
    /// Returns whether both arguments are present. Warns if only one is.
    bool has_pair(const std::string& first, Oid first_type, const std::string& second,
                  Oid second_type) {
        const bool has_first = take(first, first_type), has_second = take(second, second_type);
        if (has_first != has_second)
            warn(fmt::format(R"(argument "{}" must be specified when argument "{}" is specified)",
                             has_first ? second : first, has_first ? first : second));
        return has_first && has_second;
    }
    void warn(std::string message) {
        is_complete_ = false;
        session_.notice({.severity = Severity::kWarning,
                         .state = SqlState::kInvalidParameterValue,
                         .message = std::move(message)});
    }
    /// Returns the function's result, which is false if an argument could not be used. `unused` are PostgreSQL's
    /// statistics that the planner has no counterpart for.
    Value finish(std::initializer_list<std::string_view> unused) {
        for (const auto& [name, value] : values_)
            if (!taken_.contains(name) && name != "version" &&
                std::ranges::count(unused, name) == 0)
                warn(fmt::format("unrecognized argument name: \"{}\"", name));
        return Value::boolean(is_complete_);
    }

  private:
    explicit StatisticsArguments(StatementContext& session) : session_(session) {}
    static bool is_text(const Value& value) {
        return value.type().oid == type_oid::kText || value.type().oid == type_oid::kUnknown;
    }

    StatementContext& session_;
    std::map<std::string, Value> values_;
    std::set<std::string> taken_;
    bool is_complete_ = true;
};

/// Returns a table, or an index with its table. Takes the lock of ANALYZE, and requires its privileges.
Result<Catalog::IndexLocation> lock_for_statistics(std::string_view schema_name,
                                                   std::string_view name,
                                                   StatementContext& session) {
    if (session.transaction().read_only())
        return Error(SqlState::kReadOnlySqlTransaction,
                     "cannot change statistics in a read-only transaction");
    TRY(require_schema_usage(schema_name, session));
    for (Oid locked = kInvalidOid;;) {
        const Catalog& catalog = session.catalog();
        const SchemaDescriptor* schema = find_qualifier(schema_name, session);
        if (!schema) return undefined_schema(schema_name);
        Catalog::IndexLocation place = catalog.find_index(schema->oid, name);
        if (!place.table) place.table = catalog.find_relation(schema->oid, name);
        if (!place.table)
            return error(SqlState::kUndefinedTable, "relation \"{}.{}\" does not exist",
                         schema_name, name);
        if (!place.table->has_rows() && place.table->kind != RelationKind::kForeignTable)
            return error(SqlState::kWrongObjectType, "cannot modify statistics for relation \"{}\"",
                         name)
                .detail(fmt::format("This operation is not supported for {}s.",
                                    relation_kind_name(place.table->kind)));
        const AccessChecker authority = authority_of(session);
        if (!authority.owns(session.current_role(), place.table->owner) &&
            !authority.owns(session.current_role(),
                            catalog.databases().at(session.database())->owner))
            return permission_denied(*place.table);
        if (std::exchange(locked, place.table->oid) == place.table->oid) return place;
        TRY(session.transaction().lock_relation(locked, RelationLockMode::kShareUpdateExclusive));
        TRY(session.refresh_catalog());
    }
}

Result<Catalog::IndexLocation> lock_for_statistics(StatisticsArguments& arguments,
                                                   StatementContext& session) {
    const std::string_view schema = TRY(arguments.required_text("schemaname"));
    return lock_for_statistics(schema, TRY(arguments.required_text("relname")), session);
}

Status store_statistics(Oid table, const TableStatistics& statistics, StatementContext& session) {
    TRY(session.store().put(table, statistics));
    return session.catalog_changed();
}

Result<Value> restore_relation_statistics(StatementContext& session,
                                          const std::vector<Value>& given) {
    StatisticsArguments arguments = TRY(StatisticsArguments::read(given, session));
    const Catalog::IndexLocation place = TRY(lock_for_statistics(arguments, session));
    std::optional<double> rows, pages;
    if (const Value* given_pages = arguments.take("relpages", type_oid::kInt4))
        pages = given_pages->as<std::int32_t>();
    if (const Value* given_rows = arguments.take("reltuples", type_oid::kFloat4)) {
        if (const float count = given_rows->as<float>(); std::isfinite(count) && count >= -1)
            rows = count;
        else
            arguments.warn(std::isfinite(count)
                               ? "argument \"reltuples\" must not be less than -1.0"
                               : "argument \"reltuples\" must be a finite value");
    }
    // The planner derives the size of an index from its table.
    if (!place.index) TRY(set_size_estimates(place.table->oid, rows, pages, session));
    return arguments.finish({"relallvisible", "relallfrozen"});
}

/// Parses the text of an array of values of `type`.
Result<std::vector<Value>> parse_statistics_values(std::string_view name, std::string_view text,
                                                   const TypeInfo& type,
                                                   const FormatSettings& format) {
    std::string array;
    TRY(type_info(type_oid::kTextArray).parse(text, -1, format, array));
    std::vector<Value> values;
    const ArrayView view(array);
    if (view.dimension_count() > 1)
        return error(SqlState::kInvalidParameterValue, "\"{}\" must be a one-dimensional array",
                     name);
    for (ArrayView::Cursor cursor = view.elements(); cursor.next();) {
        if (cursor.is_null())
            return error(SqlState::kNullValueNotAllowed,
                         "\"{}\" array must not contain null values", name);
        values.push_back(
            TRY(parse_typed(cursor.datum().as<std::string_view>(), {type.oid}, format)));
    }
    return values;
}

void restore_distribution(ColumnStatistics& column, const TypeInfo& type,
                          StatisticsArguments& arguments, const FormatSettings& format) {
    constexpr std::size_t kMaxValues = 10001;  // the highest statistics target, plus one bound
    const auto values = [&](const std::string& name) -> std::optional<std::vector<Value>> {
        const Value* text = arguments.take(name, type_oid::kText);
        if (!text || !type.compare || contains_user_order(type.oid) || !type.parse)
            return std::nullopt;
        Result<std::vector<Value>> parsed =
            parse_statistics_values(name, text->as<std::string_view>(), type, format);
        if (parsed.ok() && parsed->size() <= kMaxValues) return std::move(*parsed);
        arguments.warn(parsed.ok() ? fmt::format("argument \"{}\" has too many values", name)
                                   : parsed.error().diagnostic().message);
        return std::nullopt;
    };
    const bool has_common = arguments.has_pair("most_common_vals", type_oid::kText,
                                               "most_common_freqs", kFloat4ArrayType);
    if (auto common = has_common ? values("most_common_vals") : std::nullopt) {
        std::vector<double> frequencies;
        const ArrayView view(
            arguments.take("most_common_freqs", kFloat4ArrayType)->as<std::string_view>());
        for (ArrayView::Cursor cursor = view.elements(); cursor.next();)
            frequencies.push_back(cursor.is_null() ? -1 : cursor.datum().as<float>());
        if (common->size() != frequencies.size())
            arguments.warn(
                "could not parse \"most_common_vals\": incorrect number of elements (same as "
                "\"most_common_freqs\" required)");
        else if (!std::ranges::all_of(frequencies,
                                      [](double each) { return each >= 0 && each <= 1; }))
            arguments.warn("argument \"most_common_freqs\" must contain only fractions");
        else
            std::tie(column.common_values, column.common_frequencies) =
                std::tie(*common, frequencies);
    }
    if (std::optional<std::vector<Value>> bounds = values("histogram_bounds");
        bounds && bounds->size() > 1) {
        // The source may have had another collation.
        std::ranges::sort(*bounds, [&](const Value& a, const Value& b) {
            return type.compare(a.datum(), b.datum()) < 0;
        });
        column.histogram = std::move(*bounds);
    }
    column.sample.clear();  // its codes refer to the old values
}

/// Returns the number of a table column, or the one-based position of an index column.
Result<std::int16_t> statistics_column(const Catalog::IndexLocation& place, const Value* name,
                                       const Value* number) {
    if (!name == !number)
        return Error(SqlState::kInvalidParameterValue,
                     name ? "cannot specify both \"attname\" and \"attnum\""
                          : "must specify either \"attname\" or \"attnum\"");
    const RelationDescriptor& table = *place.table;
    std::vector<std::string> names =
        place.index ? place.index->attribute_names : std::vector<std::string>();
    if (place.index) names.resize(place.index->columns.size());
    for (const ColumnDescriptor& column : table.columns)
        if (!place.index) names.push_back(column.name);
    for (std::int16_t each = 1; each <= std::ssize(names); ++each)
        if ((name ? names[static_cast<std::size_t>(each) - 1] == name->as<std::string_view>()
                  : each == number->as<std::int16_t>()) &&
            (place.index || !table.column(each).dropped))
            return each;
    if (name && !place.index && find_system_column(name->as<std::string_view>()))
        return error(SqlState::kFeatureNotSupported,
                     "cannot modify statistics on system column \"{}\"",
                     name->as<std::string_view>());
    return error(SqlState::kUndefinedColumn, "column {} of relation \"{}\" does not exist",
                 name ? fmt::format("\"{}\"", name->as<std::string_view>())
                      : std::to_string(number->as<std::int16_t>()),
                 place.index ? place.index->name : table.name);
}

Result<Value> restore_column_statistics(StatementContext& session,
                                        const std::vector<Value>& given) {
    StatisticsArguments arguments = TRY(StatisticsArguments::read(given, session));
    const Catalog::IndexLocation place = TRY(lock_for_statistics(arguments, session));
    const Value* name = arguments.take("attname", type_oid::kText);
    const std::int16_t number =
        TRY(statistics_column(place, name, arguments.take("attnum", type_oid::kInt2)));
    const Value* inherited = arguments.take("inherited", type_oid::kBool);
    if (!inherited)
        return Error(SqlState::kInvalidParameterValue, "argument \"inherited\" must not be null");
    if (!session.catalog().statistics(place.table->oid) && place.table->has_rows() &&
        !place.table->partition_key)
        TRY(count_rows(place.table, session));
    const TableStatisticsPtr old = session.catalog().statistics(place.table->oid);
    if (!old)
        arguments.warn(fmt::format("table \"{}\" has no row count, which column statistics need",
                                   place.table->name));
    TableStatistics statistics = old ? *old : TableStatistics();
    const auto position = static_cast<std::uint32_t>(number - 1);
    ColumnStatistics unknown;
    unknown.average_width = 0;
    ColumnStatistics& column =
        place.index ? statistics.expressions.try_emplace({place.index->oid, position}, unknown)
                          .first->second
                    : statistics.columns.try_emplace(number, unknown).first->second;
    const Type type =
        place.index ? place.index->columns[position].type : place.table->column(number).type;
    column.null_fraction =
        arguments.number("null_frac", type_oid::kFloat4, 0, 1).value_or(column.null_fraction);
    column.average_width =
        arguments.number("avg_width", type_oid::kInt4, 0, INT32_MAX).value_or(column.average_width);
    column.correlation =
        arguments.number("correlation", type_oid::kFloat4, -1, 1).value_or(column.correlation);
    if (const std::optional<double> distinct =
            arguments.number("n_distinct", type_oid::kFloat4, -1, FLT_MAX))
        column.distinct = *distinct < 0 ? std::round(-*distinct * statistics.rows) : *distinct;
    restore_distribution(column, type_info(type.oid), arguments, session.format());
    // Only the statistics of a partitioned table include other tables.
    if (old && inherited->as<bool>() == place.table->partition_key.has_value())
        TRY(store_statistics(place.table->oid, statistics, session));
    arguments.has_pair("most_common_elems", type_oid::kText, "most_common_elem_freqs",
                       kFloat4ArrayType);
    arguments.has_pair("range_length_histogram", type_oid::kText, "range_empty_frac",
                       type_oid::kFloat4);
    return arguments.finish({"elem_count_histogram", "range_bounds_histogram"});
}

Result<Value> clear_relation_statistics(StatementContext& session,
                                        const std::vector<Value>& arguments) {
    const Catalog::IndexLocation place = TRY(lock_for_statistics(
        arguments[0].as<std::string_view>(), arguments[1].as<std::string_view>(), session));
    if (!place.index) {
        TRY(session.store().erase(ObjectClass::kStatistics, place.table->oid));
        TRY(session.catalog_changed());
    }
    return void_value();
}

Result<Value> clear_column_statistics(StatementContext& session,
                                      const std::vector<Value>& arguments) {
    const Catalog::IndexLocation place = TRY(lock_for_statistics(
        arguments[0].as<std::string_view>(), arguments[1].as<std::string_view>(), session));
    const std::int16_t number = TRY(statistics_column(place, &arguments[2], nullptr));
    const TableStatisticsPtr old = session.catalog().statistics(place.table->oid);
    if (old && arguments[3].as<bool>() == place.table->partition_key.has_value()) {
        TableStatistics statistics = *old;
        if (place.index)
            statistics.expressions.erase(
                {place.index->oid, static_cast<std::uint32_t>(number - 1)});
        else
            statistics.columns.erase(number);
        TRY(store_statistics(place.table->oid, statistics, session));
    }
    return void_value();
}

constexpr FunctionSpec kRestoredStatisticsCalls[] = {
    on_null(
        in_turn(function(6362, "pg_restore_relation_stats(variadic \"any\") -> boolean",
                         session_kernel<restore_relation_statistics>,
                         "Sets the row count and size of a table from pairs of a name and a value, "
                         "as written by pg_dump 18."))),
    on_null(in_turn(
        function(6363, "pg_restore_attribute_stats(variadic \"any\") -> boolean",
                 session_kernel<restore_column_statistics>,
                 "Sets the planner statistics of a column from pairs of a name and a value, "
                 "as written by pg_dump 18."))),
    in_turn(function(6397, "pg_clear_relation_stats(text, text) -> void",
                     strict_session_kernel<clear_relation_statistics>,
                     "Removes the planner statistics of a table, given its schema and name.")),
    in_turn(
        function(6398, "pg_clear_attribute_stats(text, text, text, boolean) -> void",
                 strict_session_kernel<clear_column_statistics>,
                 "Removes the planner statistics of a column, given its schema, table, name and "
                 "whether they include child tables.")),
};

}  // namespace

std::span<const FunctionSpec> restored_statistics_calls() {
    return kRestoredStatisticsCalls;
}

}  // namespace aerolith
