#include "planner/nodes/scan.h"

#include "catalog/system_columns.h"
#include "planner/logical/make.h"
#include "planner/nodes/explainer.h"
#include "planner/physical/parallel_safety.h"
#include "planner/physical/row_search.h"

namespace aerolith {
namespace {

bool is_uncorrelated(const ExprPtr& expr) {
    return !expr || !any_node(*expr, [](const Expr& node) {
        return node.kind == ExprKind::kSubquery ||
               (node.kind == ExprKind::kParameter &&
                node.get<ParameterRef>().index >= kFirstCorrelation);
    });
}

std::string name_of(const IndexDescriptor* index, const RelationDescriptor& table) {
    if (!index) index = table.primary_key();
    return index ? index->name : "row id";
}

ExplainedNode describe_search(const RowSearch& rows, const PhysicalScan& scan,
                              const SlotNames& names, Explainer& explainer) {
    ExplainedNode out{.cost = rows.cost,
                      .rows = std::max(1.0, rows.share * scan.search->table_rows)};
    for (const RowSearch& part : rows.parts)
        out.children.push_back(describe_search(part, scan, names, explainer));
    if (!rows.parts.empty()) {
        name_node(out, rows.kind == RowSearch::Kind::kAll ? "BitmapAnd" : "BitmapOr");
        return out;
    }
    const std::string name = name_of(rows.index, *scan.table);
    name_node(out, "Bitmap Index Scan", "Bitmap Index Scan on " + name);
    identify(out, "Index Name", name);
    add_conditions(out, "Index Cond", explainer.printed(rows.conditions, names));
    return out;
}

}  // namespace

void PhysicalScan::derive() {
    if (unique_lookup) rows = 1;
}

SlotNames PhysicalScan::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames names;
    for (std::int16_t column : output)
        names.push_back(column == kRowKeyColumn ? "ctid"
                        : column < 0            ? std::string(system_column(column).name)
                                                : table->column(column).name);
    if (search) {
        name_node(out, "Bitmap Heap Scan", {}, explainer.is_divided(*this));
        out.children.push_back(describe_search(search->rows, *this, names, explainer));
    } else if (by_ctid) {
        name_node(out, "Tid Scan");
    } else if (uses_index()) {
        const std::string name = name_of(nearest_index ? nearest_index : index, *table);
        name_node(out, index_only ? "Index Only Scan" : "Index Scan");
        out.title += fmt::format("{} using {}", reverse ? " Backward" : "", name);
        identify(out, "Scan Direction", reverse ? "Backward" : "Forward");
        identify(out, "Index Name", name);
    } else {
        name_node(out, "Seq Scan", {}, explainer.is_divided(*this));
    }
    name_target(out, "Relation Name", table->name, alias);
    add_conditions(out,
                   search    ? "Recheck Cond"
                   : by_ctid ? "TID Cond"
                             : "Index Cond",
                   explainer.printed(index_conditions, names));
    if (distance || (search && search->ranked)) {
        const auto rank = expr_list((distance ? distance : search->ranked->rank)->clone());
        add_conditions(out, distance ? "Order By" : "Highest First",
                       explainer.printed(rank, names));
    }
    std::vector<std::string> asked =
        explainer.printed(search ? search->other_conditions : filter, names);
    if (range.skips_first)
        add_list(out, "Skipped Column",
                 {table->column((index ? index : table->primary_key())->columns[0].number).name});
    for (const std::string& again : explainer.printed(index_conditions, names))
        std::erase(asked, again);
    add_conditions(out, "Filter", asked);
    return names;
}

const PhysicalNode* PhysicalScan::pipeline_source() const {
    // A search has its own copies of the conditions, whose runtime constants are not replaced.
    if (search && !all_parallel_safe(filter)) return nullptr;
    const bool can_divide =
        !(search && search->ranked) && !unique_lookup && !reverse && !range.skips_first &&
        !distance && can_filter_in_parallel({&gate, 1}) && is_uncorrelated(range.shape) &&
        is_uncorrelated(range.radius) && can_filter_in_parallel(filter) &&
        std::ranges::all_of(range.equal, is_uncorrelated) && is_uncorrelated(range.low) &&
        is_uncorrelated(range.high) && std::ranges::all_of(range.low_rest, is_uncorrelated) &&
        std::ranges::all_of(range.high_rest, is_uncorrelated);
    return can_divide ? this : nullptr;
}

std::optional<ScanSlot> PhysicalScan::filterable_source(std::uint32_t slot) const {
    if (unique_lookup || search) return std::nullopt;
    return ScanSlot{this, slot};
}

}  // namespace aerolith
