// The part of DropPlan that finds the stored expressions and queries that use an object.
#include "catalog/column_masks.h"
#include "catalog/tree_owners.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/tables/table_parts.h"
#include "functions/text/text_functions.h"
#include "planner/deparse/catalog_names.h"

namespace aerolith {

void DropPlan::find_readers(ObjectUse used, const std::string& on, std::vector<Item>& found) const {
    const Catalog& catalog = context_.catalog();
    const auto is_reader = [&](const StoredTree& tree) { return depends_on(tree, used); };
    const auto add_object = [&](const auto& descriptor) {
        found.push_back(object_item(object_of(descriptor, context_), on));
    };
    for_each_mentioning(
        used.object, [&]<class Descriptor>([[maybe_unused]] const Descriptor& each) {
            // A domain outlives its checks.
            if constexpr (requires { each.trees(); } && !std::is_same_v<Descriptor, TypeDescriptor>)
                if (std::ranges::any_of(each.trees(), is_reader)) add_object(each);
        });
    for (const Oid oid : mentions().objects(used.object)) {
        const TypePtr type = catalog.types().find(oid);
        if (!type) continue;
        if (is_reader(type->default_value)) add_object(*type);
        for (const DomainCheck& check : type->checks) {
            if (!is_reader(check.condition)) continue;
            const std::string name = quoted_name(check.name);
            found.push_back({nullptr, 0, check.oid, false, "constraint " + name, on, std::nullopt,
                             fmt::format("ALTER DOMAIN {} DROP CONSTRAINT IF EXISTS {}",
                                         CatalogNames{catalog, {}}.type({oid}), name),
                             type->owner});
        }
    }
    for (const RelationPtr& relation : mentions().relations(used.object))
        for (const OwnedTree& owned : trees_of(*relation))
            if (std::optional<Item> item = reader_item(relation, owned, used, on))
                found.push_back(std::move(*item));
}

std::optional<DropPlan::Item> DropPlan::reader_item(const RelationPtr& relation,
                                                    const OwnedTree& owned, ObjectUse used,
                                                    const std::string& on) const {
    using enum BoundTree::Kind;
    const BoundTree::Kind kind = owned.tree->kind;
    // DROP COLUMN itself removes the checks, indexes and generated columns that read the column.
    const bool outlives_column = kind >= kPolicy;
    if (!depends_on(owned.tree, used, outlives_column ? relation->oid : kInvalidOid))
        return std::nullopt;
    if (kind == kExpiry) {
        // The expression has no OID. That of the row type is unique, and no other item has it.
        Item item{relation,
                  0,
                  relation->row_type,
                  false,
                  "row expiration expression of " + describe(*relation),
                  on};
        item.removal = fmt::format("ALTER TABLE {} RESET (ttl)",
                                   CatalogNames{context_.catalog(), {}}.relation(relation->oid));
        return item;
    }
    const Oid part = owned.address.part;
    if (part == kInvalidOid)
        return Item{relation, 0, relation->oid, false, describe(*relation), on};
    const std::string name = quoted_name(owned.name);
    const std::string table = CatalogNames{context_.catalog(), {}}.relation(relation->oid);
    // A partition's copy of a constraint, index or trigger is dropped with its parent's.
    switch (kind) {
        case kGenerated:
            return column_item(relation, *relation->find_column(owned.name), on);
        case kCheck:
            if (relation->partition_bound && !relation->find_constraint(owned.name)->is_local)
                return std::nullopt;
            return Item{relation,
                        0,
                        part,
                        false,
                        fmt::format("constraint {} on {}", name, describe(*relation)),
                        on,
                        std::nullopt,
                        fmt::format("ALTER TABLE {}{} DROP CONSTRAINT {} CASCADE",
                                    relation->partition_key ? "" : "ONLY ", table, name)};
        case kKey:
        case kIndexPredicate:
            if (relation->find_index(part)->parent) return std::nullopt;
            return index_item(relation, *relation->find_index(part), on);
        case kTriggerCondition:
            if (std::ranges::find(relation->triggers, part, &TriggerDescriptor::oid)->parent)
                return std::nullopt;
            [[fallthrough]];
        case kPolicy:
        case kRuleCondition:
        case kRuleAction:
            return object_item(table_object(relation, part, context_), on);
        default:
            return Item{relation,
                        relation->find_column(owned.name)->number,
                        part,
                        false,
                        fmt::format("default value for column {} of {}", name, describe(*relation)),
                        on};
    }
}

DropPlan::Item DropPlan::index_item(const RelationPtr& relation, const IndexDescriptor& index,
                                    std::string on) const {
    const CatalogNames names{context_.catalog(), {}};
    const ConstraintDescriptor* constraint = relation->constraint_of(index);
    return {relation,
            0,
            index.oid,
            false,
            "index " + quoted_name(index.name),
            std::move(on),
            std::nullopt,
            constraint ? fmt::format("ALTER TABLE {} DROP CONSTRAINT {} CASCADE",
                                     names.relation(relation->oid), quoted_name(constraint->name))
                       : "DROP INDEX " + names.relation(index.oid)};
}

bool DropPlan::is_kept_mask(const Item& item) const {
    if (!item.object || !item.relation || item.named) return false;
    const auto mask = std::ranges::find(item.relation->policies, item.oid, &PolicyDescriptor::oid);
    if (mask == item.relation->policies.end() || mask->command != kMaskCommand) return false;
    // Only the column of add_column() has been seen without becoming an item.
    const std::int16_t column = column_of_mask(*mask->visible);
    return !seen_.contains({item.relation->oid, column}) ||
           std::ranges::any_of(items_, [&](const Item& other) {
               return other.relation && other.relation->oid == item.relation->oid &&
                      other.column == column;
           });
}

void DropPlan::add_readers(ObjectUse used, const std::string& on) {
    std::vector<Item> readers;
    find_readers(used, on, readers);
    visit_all(std::move(readers));
}

}  // namespace aerolith
