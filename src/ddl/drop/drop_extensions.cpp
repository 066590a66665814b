// The extensions in a DropPlan. An extension and its members are only dropped together.
#include "catalog/extension_points.h"
#include "catalog/index_methods.h"
#include "catalog/operator_classes/operator_class.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/extensions/extension.h"
#include "ddl/extensions/membership.h"

namespace aerolith {

void DropPlan::add_extension(const ExtensionDescriptor& extension, const std::string& on) {
    const auto [entry, is_new] = extensions_.try_emplace(extension.name, on);
    if (on.empty()) entry->second.clear();
    if (!is_new) return;
    const Catalog& catalog = context_.catalog();
    for (const ExtensionDescriptor& other : extensions_of(context_))
        if (std::ranges::count(other.required, extension.name) > 0)
            add_extension(other, "extension " + extension.name);
    for (Oid member : extension.members) {
        if (const RelationPtr relation = catalog.relation(member))
            add_relation(relation);
        else if (const SchemaDescriptor* schema = catalog.schema(member))
            add_schema(*schema);
        else if (catalog.catalog_of(member))
            add_object(object_of(member, context_));
    }
    for (Oid dependent : extension.dependents) add_extension_dependent(dependent);
    for (const OperatorClass* each : extension_operator_classes())
        if (each->extension == extension.name && catalog.catalog_of(each->family()))
            add_object(object_of(each->family(), context_));
    for (const auto& [oid, family] : catalog.objects<OperatorFamilyDescriptor>())
        if (const IndexMethod* method = find_index_method(family->method);
            method && method->extension == extension.name)
            add_object(object_of(*family, context_));
    std::map<Oid, std::vector<Item>, std::greater<>> by_class;
    for (const auto& [oid, relation] : catalog.relations()) {
        for (const IndexDescriptor& index : relation->indexes) {
            for (const IndexColumn& column : index.columns) {
                const OperatorClass* used = find_extension_class(column, index.method);
                // An index on one of the extension's types is dropped with its column.
                if (index.parent || !used || used->extension != extension.name ||
                    !used->native_type.empty())
                    continue;
                by_class[used->oid].push_back(
                    index_item(relation, index,
                               fmt::format("operator class {} for access method {}", used->name,
                                           index.method)));
            }
        }
    }
    for (auto& [oid, indexes] : by_class) visit_all(std::move(indexes));
}

void DropPlan::add_extensions_of_members() {
    const ExtensionScript* script = context_.extension_script();
    // The loop appends to items_.
    for (std::size_t i = 0; i < items_.size(); ++i) {
        if (items_[i].column != 0 || !items_[i].removal.empty()) continue;
        const ExtensionDescriptor* extension = extension_of_member(items_[i].oid, context_);
        if (!extension || (script && script->extension == extension->name)) continue;
        add_extension(*extension,
                      std::string(items_[i].on.empty() ? items_[i].text : items_[i].on));
    }
    // The checks and attributes of a dropped type are not separate dependents.
    std::set<Oid> type_parts;
    for (const auto& [oid, part] : seen_) {
        const TypePtr type = context_.catalog().types().find(oid);
        if (!type) continue;
        type_parts.insert(type->relation);
        for (const DomainCheck& check : type->checks) type_parts.insert(check.oid);
    }
    std::erase_if(items_, [&](const Item& item) {
        return !item.removal.empty() && type_parts.contains(item.oid);
    });
}

Status DropPlan::erase_extensions() {
    const ExtensionScript* script = context_.extension_script();
    if (extensions_.empty()) return {};
    if (script && extensions_.contains(script->extension))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot drop extension \"{}\" because it is being modified",
                     script->extension);
    std::vector<ExtensionDescriptor> kept;
    for (const ExtensionDescriptor& extension : extensions_of(context_)) {
        if (!extensions_.contains(extension.name)) {
            kept.push_back(extension);
            continue;
        }
        for (Oid member : extension.members)
            if (const SchemaDescriptor* schema = context_.catalog().schema(member))
                member_schemas_.push_back(*schema);
    }
    DatabaseDescriptor database = *context_.catalog().databases().at(context_.database());
    database.extensions = std::move(kept);
    // Does not reload the catalog, against which execute() checks the plan.
    return context_.store().put(database);
}

}  // namespace aerolith
