#include "catalog/row_security.h"
#include "catalog/tree_owners.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::string statistics_kind_array(const StatisticsDescriptor& object) {
    return fmt::format("{{{}}}",
                       fmt::join(object.kinds + (object.expressions.empty() ? "" : "e"), ","));
}

/// Returns the text form of pg_ndistinct or pg_dependencies.
std::string measures_text(const ColumnGroupStatistics& group,
                          const std::vector<ColumnGroupStatistics::Measure>& measures) {
    const auto numbers = [&](unsigned mask) {
        std::vector<int> chosen;
        for (std::size_t i = 0; i < group.columns.size(); ++i)
            if ((mask >> i) & 1U) chosen.push_back(group.columns[i]);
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
            std::string text;
            type_info(value.type().oid).print(value.datum(), format, text);
            text = array_text({text});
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

}  // namespace

Status produce_pg_statistic_ext(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_statistic_ext", emit);
    for (const auto& [oid, object] : context.session.catalog().objects<StatisticsDescriptor>()) {
        row.set("oid", oid).set("stxrelid", object->table).set("stxname", object->name);
        row.set("stxnamespace", object->schema).set("stxowner", object->owner);
        row.set("stxstattarget", object->target).set("stxkeys", vector_text(object->columns));
        if (!object->expressions.empty()) row.set("stxexprs", TreeAddress{oid}.text());
        TRY(row.set("stxkind", statistics_kind_array(*object)).emit());
    }
    return {};
}

/// Lists only the tables that the current role owns, and reads without row security.
Status produce_pg_stats_ext(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_stats_ext", emit);
    const Catalog& catalog = context.session.catalog();
    const Oid role = context.session.current_role();
    AccessChecker authority(catalog, context.session.database());
    for (const auto& [oid, object] : catalog.objects<StatisticsDescriptor>()) {
        const RelationPtr table = catalog.relation(object->table);
        const TableStatisticsPtr statistics = catalog.statistics(object->table);
        if (!statistics || !statistics->groups.contains(oid) ||
            !authority.owns(role, table->owner) || has_row_security(*table, role, authority))
            continue;
        const ColumnGroupStatistics& group = statistics->groups.at(oid);
        row.set("schemaname", catalog.schema(table->schema)->name).set("tablename", table->name);
        row.set("statistics_schemaname", catalog.schema(object->schema)->name)
            .set("statistics_name", object->name);
        if (const RoleDescriptor* owner = catalog.role(object->owner))
            row.set("statistics_owner", owner->name);
        std::vector<std::string> names;
        for (const std::int16_t number : group.columns) names.push_back(table->column(number).name);
        row.set("attnames", array_text(names)).set("kinds", statistics_kind_array(*object));
        if (!group.distinct.empty()) row.set("n_distinct", measures_text(group, group.distinct));
        if (!group.dependencies.empty())
            row.set("dependencies", measures_text(group, group.dependencies));
        if (!group.frequencies.empty())
            set_common_combinations(row, group, context.session.format());
        TRY(row.set("inherited", table->partition_key.has_value()).emit());
    }
    return {};
}

}  // namespace aerolith
