// The functions with which the dumps of PostgreSQL 18 restore planner statistics.
#include <cfloat>
#include <cmath>
#include <set>

#include "ddl/access/authorize.h"
#include "ddl/catalog/schema_lookup.h"
#include "features/support/size_estimates.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "types/array/array.h"
#include "types/range/user_order.h"

namespace aerolith {
namespace {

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
    void warn(std::string message) {
        is_complete_ = false;
        session_.notice(Severity::kWarning, std::move(message));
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
                         name);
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
    const std::optional<double> rows =
                                    arguments.number("reltuples", type_oid::kFloat4, -1, FLT_MAX),
                                pages =
                                    arguments.number("relpages", type_oid::kInt4, -1, INT32_MAX);
    // The planner derives the size of an index from its table.
    if (!place.index) TRY(set_size_estimates(place.table->oid, rows, pages, session));
    return arguments.finish({"relallvisible", "relallfrozen"});
}

/// Parses the text of an array of values of `type`.
Result<std::vector<Value>> parse_statistics_values(std::string_view text, const TypeInfo& type,
                                                   const FormatSettings& format) {
    std::string array;
    TRY(type_info(type_oid::kTextArray).parse(text, -1, format, array));
    std::vector<Value> values;
    const ArrayView view(array);
    for (ArrayView::Cursor cursor = view.elements(); cursor.next();) {
        if (cursor.is_null())
            return Error(SqlState::kNullValueNotAllowed, "statistics must not contain null values");
        values.push_back(
            TRY(parse_typed(cursor.datum().as<std::string_view>(), {type.oid}, format)));
    }
    return values;
}

void restore_distribution(ColumnStatistics& column, const TypeInfo& type,
                          StatisticsArguments& arguments, const FormatSettings& format) {
    constexpr Oid kFloat4ArrayType = 1021;
    constexpr std::size_t kMaxValues = 10001;  // the highest statistics target, plus one bound
    const auto values = [&](const std::string& name) -> std::optional<std::vector<Value>> {
        const Value* text = arguments.take(name, type_oid::kText);
        if (!text || !type.compare || contains_user_order(type.oid) || !type.parse)
            return std::nullopt;
        Result<std::vector<Value>> parsed =
            parse_statistics_values(text->as<std::string_view>(), type, format);
        if (parsed.ok() && parsed->size() <= kMaxValues) return std::move(*parsed);
        arguments.warn(parsed.ok() ? fmt::format("argument \"{}\" has too many values", name)
                                   : parsed.error().diagnostic().message);
        return std::nullopt;
    };
    std::vector<double> frequencies;
    if (const Value* array = arguments.take("most_common_freqs", kFloat4ArrayType)) {
        const ArrayView view(array->as<std::string_view>());
        for (ArrayView::Cursor cursor = view.elements(); cursor.next();)
            frequencies.push_back(cursor.is_null() ? -1 : cursor.datum().as<float>());
    }
    if (std::optional<std::vector<Value>> common = values("most_common_vals")) {
        if (common->size() == frequencies.size() &&
            std::ranges::all_of(frequencies, [](double share) { return share >= 0 && share <= 1; }))
            std::tie(column.common_values, column.common_frequencies) =
                std::tie(*common, frequencies);
        else
            arguments.warn(
                "argument \"most_common_freqs\" must have a fraction for each of "
                "\"most_common_vals\"");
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
    const TableStatisticsPtr old = session.catalog().statistics(place.table->oid);
    if (!old)
        arguments.warn(fmt::format("table \"{}\" has no row count, which column statistics need",
                                   place.table->name));
    TableStatistics statistics = old ? *old : TableStatistics();
    const auto position = static_cast<std::uint32_t>(number - 1);
    ColumnStatistics& column = place.index ? statistics.expressions[{place.index->oid, position}]
                                           : statistics.columns[number];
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
    return arguments.finish({"most_common_elems", "most_common_elem_freqs", "elem_count_histogram",
                             "range_length_histogram", "range_empty_frac",
                             "range_bounds_histogram"});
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
