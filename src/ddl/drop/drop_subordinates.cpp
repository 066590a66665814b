// The part of DropPlan that finds the objects that are dropped without CASCADE.
#include "catalog/object_parts.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/tables/table_parts.h"

namespace aerolith {

void DropPlan::find_subordinates(Oid whole, std::vector<Item>& found) const {
    for_each_mentioning(whole, [&]<class Descriptor>([[maybe_unused]] const Descriptor& each) {
        if constexpr (SubordinateDescriptor<Descriptor>) {
            if (std::ranges::count(each.dropped_with(), whole) == 0) return;
            found.push_back(object_item(object_of(each, context_), ""));
            found.back().named = true;
        }
    });
}

void DropPlan::find_publishing(ObjectUse column, const std::string& on,
                               std::vector<Item>& found) const {
    for (const auto& [oid, entry] : context_.catalog().objects<PublicationTableDescriptor>())
        if (entry->table == column.object && entry->needed_columns().contains(column.column))
            found.push_back(object_item(object_of(*entry, context_), on));
}

void DropPlan::find_type_parts(const SchemaObject& object, std::vector<Item>& found) const {
    const Catalog& catalog = context_.catalog();
    if (const TypePtr type = catalog.types().find(object.head.oid); type && type->range)
        for (const Oid part : type->range->parts)
            found.push_back(object_item(object_of(part, context_), object.text()));
}

void DropPlan::add_extension_dependent(Oid object) {
    const Catalog& catalog = context_.catalog();
    if (const RelationPtr relation = catalog.relation(object)) return add_relation(relation);
    if (catalog.catalog_of(object)) return add_object(object_of(object, context_));
    const RelationPtr table = table_of_object(object, catalog);
    if (!table) return;
    const IndexDescriptor* index = table->find_index(object);
    if (!index) return add_object(table_object(table, object, context_));
    Item item = index_item(table, *index, "");
    item.named = true;
    visit(std::move(item));
}

}  // namespace aerolith
