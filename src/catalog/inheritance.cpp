#include "catalog/inheritance.h"

#include <algorithm>
#include <set>

namespace aerolith {

bool is_included(const RelationDescriptor& child, DetachPolicy detaching) {
    return !child.detach_pending || detaching == DetachPolicy::kIncluded ||
           (detaching == DetachPolicy::kBySnapshot && child.attached_for_snapshot);
}

std::vector<RelationPtr> descendants_of(Oid table, const Catalog& catalog, DetachPolicy detaching) {
    std::vector<RelationPtr> found;
    std::set<Oid> seen;
    const auto add_children = [&](Oid parent) {
        for (Oid child : catalog.children(parent))
            if (is_included(*catalog.relation(child), detaching) && seen.insert(child).second)
                found.push_back(catalog.relation(child));
    };
    add_children(table);
    for (std::size_t i = 0; i < found.size(); ++i) add_children(found[i]->oid);
    return found;
}

std::vector<RelationPtr> all_ancestors(const RelationDescriptor& table, const Catalog& catalog) {
    std::vector<RelationPtr> all;
    for (std::size_t i = 0; i <= all.size(); ++i)
        for (const Oid oid : (i == 0 ? table : *all[i - 1]).parents)
            if (RelationPtr parent = catalog.relation(oid);
                parent && std::ranges::count(all, parent) == 0)
                all.push_back(std::move(parent));
    return all;
}

std::size_t inheritance_depth(const RelationDescriptor& table, const Catalog& catalog) {
    std::size_t steps = 0;
    for (std::set<Oid> level(table.parents.begin(), table.parents.end()); !level.empty(); ++steps) {
        std::set<Oid> above;
        for (Oid oid : level)
            if (const RelationPtr parent = catalog.relation(oid))
                above.insert(parent->parents.begin(), parent->parents.end());
        level = std::move(above);
    }
    return steps;
}

std::int32_t inherited_count(const RelationDescriptor& table, const ColumnDescriptor& column,
                             const Catalog& catalog) {
    return static_cast<std::int32_t>(std::ranges::count_if(table.parents, [&](Oid parent) {
        return catalog.relation(parent)->find_column(column.name) != nullptr;
    }));
}

const ConstraintDescriptor* find_counterpart(const ConstraintDescriptor& constraint,
                                             const RelationDescriptor& table,
                                             const RelationDescriptor& other) {
    if (constraint.kind != 'n') {
        const ConstraintDescriptor* namesake = other.find_constraint(constraint.name);
        return namesake && namesake->kind == constraint.kind ? namesake : nullptr;
    }
    const ColumnDescriptor* column = other.find_column(table.column(constraint.columns[0]).name);
    return column ? other.not_null_constraint(column->number) : nullptr;
}

std::int32_t inherited_count(const RelationDescriptor& table,
                             const ConstraintDescriptor& constraint, const Catalog& catalog) {
    if (constraint.parent != kInvalidOid) return 1;
    return static_cast<std::int32_t>(std::ranges::count_if(table.parents, [&](Oid parent) {
        const ConstraintDescriptor* same =
            find_counterpart(constraint, table, *catalog.relation(parent));
        return same && same->is_inheritable();
    }));
}

}  // namespace aerolith
