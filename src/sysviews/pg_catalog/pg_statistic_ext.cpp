#include "catalog/row_security.h"
#include "catalog/tree_owners.h"
#include "ddl/access/disclose.h"
#include "planner/bind/masks/row_inputs.h"
#include "session/state/stored_text.h"
#include "session/system_view_context.h"
#include "sysviews/announced_version.h"
#include "sysviews/column_statistics_row.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::string statistics_kind_array(const StatisticsDescriptor& object) {
    return fmt::format("{{{}}}",
                       fmt::join(object.kinds + (object.expressions.empty() ? "" : "e"), ","));
}

/// PostgreSQL numbers the expressions of each object separately, from -1 downwards.
int shown_number(const ColumnGroupStatistics& group, std::int16_t number) {
    const auto& numbers = group.expression_numbers;
    return number > 0 ? number
                      : static_cast<int>(numbers.begin() - std::ranges::find(numbers, number)) - 1;
}

/// Returns the text form of pg_ndistinct or pg_dependencies.
std::string measures_text(const ColumnGroupStatistics& group,
                          const std::vector<ColumnGroupStatistics::Measure>& measures) {
    const auto numbers = [&](unsigned mask) {
        std::vector<int> chosen;
        for (std::size_t i = 0; i < group.columns.size(); ++i)
            if ((mask >> i) & 1U) chosen.push_back(shown_number(group, group.columns[i]));
        return fmt::to_string(fmt::join(chosen, ", "));
    };
    std::vector<std::string> items;
    for (const auto& each : measures)
        items.push_back(each.dependent
                            ? fmt::format("\"{} => {}\": {:f}", numbers(each.subset),
                                          numbers(each.dependent), each.value)
                            : fmt::format("\"{}\": {:.0f}", numbers(each.subset), each.value));
    return fmt::format("{{{}}}", fmt::join(items, ", "));
}

void set_common_combinations(RowBuilder& row, const ColumnGroupStatistics& group,
                             const FormatSettings& format) {
    const auto braced = [](const auto& items) {
        return fmt::format("{{{}}}", fmt::join(items, ","));
    };
    std::vector<std::string> values, nulls;
    std::vector<double> base_frequencies;
    for (std::size_t item = 0; item < group.frequencies.size(); ++item) {
        std::vector<std::string> elements;
        std::string flags;
        for (const ColumnStatistics& column : group.common) {
            flags += column.sample[item] == 0 ? 't' : 'f';
            elements.emplace_back("NULL");
            if (column.sample[item] == 0) continue;
            const Value& value = column.common_values[column.sample[item] - 1U];
            const std::string text = array_text({printed_text(value, format)});
            elements.back() = text.substr(1, text.size() - 2);
        }
        values.push_back(braced(elements));
        nulls.push_back(braced(flags));
        base_frequencies.push_back(group.base_frequency(item));
    }
    row.set("most_common_vals", braced(values)).set("most_common_val_nulls", braced(nulls));
    row.set("most_common_freqs", braced(group.frequencies))
        .set("most_common_base_freqs", braced(base_frequencies));
}

/// A statistics object for which ANALYZE has collected data.
struct AnalyzedObject {
    const StatisticsDescriptor& object;
    RelationPtr table;
    TableStatisticsPtr statistics;
    std::vector<std::string> expressions = {};  // as SQL

    /// Sets the columns that identify the object.
    void identify(RowBuilder& row, const Catalog& catalog) const {
        row.set("schemaname", catalog.schema(table->schema)->name).set("tablename", table->name);
        row.set("statistics_schemaname", catalog.schema(object.schema)->name)
            .set("statistics_name", object.name);
        if (const RoleDescriptor* owner = catalog.role(object.owner))
            row.set("statistics_owner", owner->name);
        row.set("inherited", table->partition_key.has_value());
    }
};

/// Lists only the objects of tables that the current role owns, and reads without row security.
Result<std::vector<AnalyzedObject>> analyzed_objects(StatementContext& session) {
    const Catalog& catalog = session.catalog();
    const Oid role = session.current_role();
    AccessChecker authority(catalog, session.database());
    std::vector<AnalyzedObject> found;
    for (const auto& [oid, object] : catalog.objects<StatisticsDescriptor>()) {
        AnalyzedObject each{*object, catalog.relation(object->table),
                            catalog.statistics(object->table)};
        if (!each.statistics || !each.statistics->groups.contains(oid) ||
            !authority.owns(role, each.table->owner) ||
            has_row_security(*each.table, role, authority))
            continue;
        std::set<std::int16_t> inputs(object->columns.begin(), object->columns.end());
        const BindEnvironment environment = session.bind_environment();
        for (const StoredTree& tree : object->expressions) {
            each.expressions.push_back(TRY(shown_expression(session, tree, each.table.get())));
            for (const std::int16_t input : RowInputs(*each.table, environment).of(tree))
                inputs.insert(input);
        }
        Disclosure shown{ValueExit::kStatistics, each.table, inputs};
        TRY(disclose_all({&shown, 1}, session));
        if (*shown.columns != inputs) continue;
        found.push_back(std::move(each));
    }
    return found;
}

}  // namespace

Status produce_pg_statistic_ext(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, object] : context.session.catalog().objects<StatisticsDescriptor>()) {
        row.set("oid", oid).set("stxrelid", object->table).set("stxname", object->name);
        row.set("stxnamespace", object->schema).set("stxowner", object->owner);
        if (object->target >= 0 || announced_version(context.session) < 17)
            row.set("stxstattarget", object->target);
        row.set("stxkeys", vector_text(object->columns));
        if (!object->expressions.empty()) row.set("stxexprs", TreeAddress{oid}.text());
        TRY(row.set("stxkind", statistics_kind_array(*object)).emit());
    }
    return {};
}

Status produce_pg_stats_ext_exprs(SystemViewContext& context, RowBuilder& row) {
    for (const AnalyzedObject& each : TRY(analyzed_objects(context.session))) {
        for (const auto& [key, column] : each.statistics->expressions) {
            if (key.first != each.object.oid) continue;
            each.identify(row, context.session.catalog());
            set_column_statistics(row, column, each.statistics->rows, context.session.format());
            TRY(row.set("expr", each.expressions.at(key.second)).emit());
        }
    }
    return {};
}

Status produce_pg_stats_ext(SystemViewContext& context, RowBuilder& row) {
    for (const AnalyzedObject& each : TRY(analyzed_objects(context.session))) {
        const ColumnGroupStatistics& group = each.statistics->groups.at(each.object.oid);
        each.identify(row, context.session.catalog());
        std::vector<std::string> names;
        for (const std::int16_t number : group.columns)
            if (number > 0) names.push_back(each.table->column(number).name);
        if (!names.empty()) row.set("attnames", array_text(names));
        if (!each.expressions.empty()) row.set("exprs", array_text(each.expressions));
        row.set("kinds", statistics_kind_array(each.object));
        if (!group.distinct.empty()) row.set("n_distinct", measures_text(group, group.distinct));
        if (!group.dependencies.empty())
            row.set("dependencies", measures_text(group, group.dependencies));
        if (!group.frequencies.empty())
            set_common_combinations(row, group, context.session.format());
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
