#include "planner/hints/plan_hints.h"

#include "planner/logical/operators.h"

namespace aerolith {
namespace {

void add_relation_names(const LogicalOp& op, RelationNames& names) {
    if (const auto* scan = op.try_as<LogicalScan>())
        names.push_back(relation_name(scan->alias, scan->repetition));
    if (const auto* scan = op.try_as<LogicalVirtualScan>()) names.push_back(scan->alias);
    if (const auto* scan = op.try_as<LogicalCteScan>()) names.push_back(scan->alias);
    if (op.kind == LogicalKind::kSetFunction) names.push_back(op.as<LogicalSetFunction>().alias);
    if (op.kind == LogicalKind::kValues) names.emplace_back("*VALUES*");
    // The definition of a WITH query has a join order of its own.
    for (std::size_t i = op.kind == LogicalKind::kCte; i < op.children.size(); ++i)
        add_relation_names(op.child(i), names);
}

RelationNames normalized(RelationNames names) {
    std::ranges::sort(names);
    names.erase(std::unique(names.begin(), names.end()), names.end());
    return names;
}

const IndexDescriptor* parent_index(const IndexDescriptor& index,
                                    const std::vector<RelationPtr>& parents) {
    for (const RelationPtr& table : parents)
        for (const IndexDescriptor& each : table->indexes)
            if (each.oid == index.parent) return &each;
    return nullptr;
}

}  // namespace

std::string relation_name(std::string_view alias, std::uint32_t repetition) {
    return repetition == 0 ? std::string(alias) : fmt::format("{}#{}", alias, repetition + 1);
}

RelationNames relation_names(const LogicalOp& op) {
    RelationNames names;
    add_relation_names(op, names);
    return normalized(std::move(names));
}

RelationNames united(const RelationNames& one, const RelationNames& other) {
    RelationNames both;
    std::ranges::set_union(one, other, std::back_inserter(both));
    return both;
}

JoinTree JoinTree::joining(JoinTree outer, JoinTree inner, bool is_directed) {
    JoinTree tree{united(outer.relations, inner.relations), {}, is_directed};
    tree.sides.push_back(std::move(outer));
    tree.sides.push_back(std::move(inner));
    return tree;
}

const JoinTree* JoinTree::find(const RelationNames& joined) const {
    if (relations == joined) return sides.empty() ? nullptr : this;
    for (const JoinTree& side : sides)
        if (std::ranges::includes(side.relations, joined)) return side.find(joined);
    return nullptr;
}

const Hint* PlanHints::find(Hint::Kind kind, const RelationNames& relations) const {
    for (auto hint = all.rbegin(); hint != all.rend(); ++hint)
        if (hint->kind == kind && hint->relations == relations) return &*hint;
    const std::size_t number = relations.size() == 1 ? relations[0].rfind('#') : std::string::npos;
    // A row count, or a part of a pinned plan, is meant for one table.
    if (number == std::string::npos || kind == Hint::Kind::kRows || is_pinned) return nullptr;
    return find(kind, {relations[0].substr(0, number)});
}

const JoinTree* PlanHints::find_order(const RelationNames& relations) const {
    for (auto hint = all.rbegin(); hint != all.rend(); ++hint)
        if (const JoinTree* tree = hint->order.find(relations)) return tree;
    return nullptr;
}

bool has_name(const IndexDescriptor& index, std::string_view name,
              const std::vector<RelationPtr>& parents) {
    for (const IndexDescriptor* each = &index; each; each = parent_index(*each, parents))
        if (each->name == name) return true;
    return false;
}

const IndexDescriptor& root_index(const IndexDescriptor& index,
                                  const std::vector<RelationPtr>& parents) {
    const IndexDescriptor* parent = parent_index(index, parents);
    return parent ? root_index(*parent, parents) : index;
}

}  // namespace aerolith
