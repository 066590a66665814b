#include "ddl/drop/mention_index.h"

#include <algorithm>

#include "catalog/tree_owners.h"
#include "ddl/subscriptions/conflict_functions.h"
#include "types/text/collation.h"

namespace aerolith {
namespace {

void mention_uses(const StoredTree& tree, const auto& mention) {
    if (!tree) return;
    for (const ObjectUse& use : tree->uses) mention(use.object);
}

void mention_columns(const std::vector<ColumnDescriptor>& columns, const auto& mention) {
    for (const ColumnDescriptor& column : columns) {
        mention(column.type.oid);
        mention(user_collation_oid(column.collation));
    }
}

void mention_keys(const std::vector<IndexColumn>& keys, const auto& mention) {
    for (const IndexColumn& key : keys) {
        mention(key.user_class);
        mention(key.hash_function);
        mention(user_collation_oid(key.collation));
    }
}

void find_relation_mentions(const RelationDescriptor& relation, const Catalog& catalog,
                            const auto& mention) {
    mention(relation.oid);  // its own expressions refer to it as kOwnRow
    mention(relation.server);
    mention(relation.of_type);
    mention(relation.access_method);
    mention(conflict_function_of(relation, catalog));
    if (relation.sequence) mention(relation.sequence->owner_table);
    if (relation.partition_key) mention_keys(relation.partition_key->columns, mention);
    mention_columns(relation.columns, mention);
    for (const IndexDescriptor& index : relation.indexes) mention_keys(index.columns, mention);
    for (const ConstraintDescriptor& constraint : relation.constraints)
        mention(constraint.referenced_table);
    for (const TriggerDescriptor& trigger : relation.triggers) mention(trigger.function);
    for (const OwnedTree& owned : trees_of(relation)) mention_uses(owned.tree, mention);
}

template <class Descriptor>
void find_object_mentions(const Descriptor& object, const auto& mention) {
    std::ranges::for_each(object.needs(), mention);
    if constexpr (SubordinateDescriptor<Descriptor>)
        std::ranges::for_each(object.dropped_with(), mention);
    if constexpr (AttachedDescriptor<Descriptor>) mention(object.table);
    if constexpr (requires { object.trees(); })
        for (const StoredTree& tree : object.trees()) mention_uses(tree, mention);
    if constexpr (std::is_same_v<Descriptor, FunctionDescriptor>) {
        mention(object.result);
        for (const FunctionParameter& parameter : object.parameters) mention(parameter.type);
    } else if constexpr (std::is_same_v<Descriptor, TypeDescriptor>) {
        mention(object.base.oid);
        mention(user_collation_oid(object.collation));
        mention_columns(object.attributes, mention);
    }
}

template <class Element>
std::vector<Element> select_mentioning(const std::vector<Element>& all, const auto& mentions,
                                       Oid one, Oid other) {
    std::vector<std::size_t> positions;
    for (const Oid oid : {one, other}) {
        if (oid == kInvalidOid) continue;
        if (oid < kFirstUserOid) return all;
        for (auto next = std::ranges::lower_bound(mentions, std::pair(oid, std::size_t{0}));
             next != mentions.end() && next->first == oid; ++next)
            positions.push_back(next->second);
    }
    std::ranges::sort(positions);
    positions.erase(std::unique(positions.begin(), positions.end()), positions.end());
    std::vector<Element> selected;
    selected.reserve(positions.size());
    for (const std::size_t position : positions) selected.push_back(all[position]);
    return selected;
}

}  // namespace

MentionIndex::MentionIndex(const Catalog& catalog) {
    for (const auto& [oid, relation] : catalog.relations()) {
        find_relation_mentions(*relation, catalog, [this](Oid used) {
            if (used >= kFirstUserOid) by_relations_.emplace_back(used, relations_.size());
        });
        relations_.push_back(relation);
    }
    const auto mention = [this](Oid used) {
        if (used >= kFirstUserOid) by_objects_.emplace_back(used, objects_.size());
    };
    catalog.for_each_object([&](const auto& object) {
        find_object_mentions(object, mention);
        objects_.push_back(object.oid);
    });
    std::ranges::sort(by_relations_);
    std::ranges::sort(by_objects_);
}

std::vector<RelationPtr> MentionIndex::relations(Oid one, Oid other) const {
    return select_mentioning(relations_, by_relations_, one, other);
}

std::vector<Oid> MentionIndex::objects(Oid one, Oid other) const {
    return select_mentioning(objects_, by_objects_, one, other);
}

}  // namespace aerolith
