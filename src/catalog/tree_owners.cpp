#include "catalog/tree_owners.h"

#include "common/number_spelling.h"

namespace aerolith {

std::string TreeAddress::text() const {
    return fmt::format("{{BOUNDTREE :object {} :part {} :slot {:d}}}", object, part, is_second);
}

std::optional<TreeAddress> TreeAddress::parse(std::string_view text) {
    const auto number_after = [&](std::string_view label) {
        const std::size_t at = text.find(label);
        return at == text.npos ? 0 : number_or_zero<Oid>(text.substr(at + label.size()));
    };
    const TreeAddress address{number_after(":object "), number_after(":part "),
                              number_after(":slot ") != 0};
    return address.text() == text ? std::optional(address) : std::nullopt;
}

std::vector<OwnedTree> trees_of(const RelationDescriptor& relation) {
    std::vector<OwnedTree> all;
    const auto add = [&](Oid part, std::string_view name, const StoredTree& tree,
                         bool is_second = false) {
        if (tree) all.push_back({{relation.oid, part, is_second}, name, tree});
    };
    add(kInvalidOid, relation.name, relation.query);
    add(kInvalidOid, relation.name, relation.expiry, true);
    if (relation.partition_key)
        for (const IndexColumn& key : relation.partition_key->columns)
            add(kInvalidOid, relation.name, key.expression);
    for (const ColumnDescriptor& column : relation.columns)
        add(column.default_oid, column.name, column.default_value);
    for (const ConstraintDescriptor& constraint : relation.constraints)
        add(constraint.oid, constraint.name, constraint.check);
    for (const IndexDescriptor& index : relation.indexes) {
        for (const IndexColumn& key : index.columns) add(index.oid, index.name, key.expression);
        add(index.oid, index.name, index.predicate, true);
    }
    for (const TriggerDescriptor& trigger : relation.triggers)
        add(trigger.oid, trigger.name, trigger.when);
    for (const PolicyDescriptor& policy : relation.policies) {
        add(policy.oid, policy.name, policy.visible);
        add(policy.oid, policy.name, policy.writable, true);
    }
    for (const RuleDescriptor& rule : relation.rules) {
        add(rule.oid, rule.name, rule.condition);
        for (const StoredTree& action : rule.actions) add(rule.oid, rule.name, action, true);
    }
    return all;
}

}  // namespace aerolith
