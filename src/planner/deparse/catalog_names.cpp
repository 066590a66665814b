#include "planner/deparse/catalog_names.h"

#include "catalog/object_lookup.h"
#include "catalog/system_row_types.h"
#include "catalog/text_search.h"
#include "catalog/toast_tables.h"
#include "catalog/virtual_table.h"
#include "functions/registry.h"
#include "planner/bind/resolve.h"
#include "types/type_info.h"
#include "types/type_modifier.h"

namespace aerolith {

bool CatalogNames::is_visible(Oid oid, std::string_view name) const {
    for (Oid schema : search_path) {
        const SchemaDescriptor* descriptor = catalog.schema(schema);
        if (!descriptor) continue;
        if (const VirtualTable* table = VirtualTables::find(descriptor->name, name))
            return table->oid == oid;
        if (RelationPtr found = catalog.find_relation(schema, name)) return found->oid == oid;
        if (schema == kToastSchema)
            if (const ToastRelation toast = find_toast(name, catalog)) return toast.oid() == oid;
        for (const Catalog* among : {&catalog, &VirtualTables::keys()})
            if (const IndexDescriptor* found = among->find_index(schema, name).index)
                return found->oid == oid;
    }
    return false;
}

std::string CatalogNames::relation(Oid oid) const {
    std::string_view schema, name;
    if (RelationPtr found = catalog.relation(oid)) {
        const SchemaDescriptor* descriptor = catalog.schema(found->schema);
        schema = descriptor ? std::string_view(descriptor->name) : std::string_view();
        name = found->name;
        if (is_visible(oid, name)) return quoted(name);
        return quoted(schema) + "." + quoted(name);
    }
    if (const ToastRelation toast = find_toast(oid, catalog))
        return (is_visible(oid, toast.name()) ? "" : "pg_toast.") + quoted(toast.name());
    if (Catalog::IndexLocation found = catalog.listed_index(oid); found.index) {
        if (is_visible(oid, found.index->name)) return quoted(found.index->name);
        return quoted(catalog.schema(found.table->schema)->name) + "." + quoted(found.index->name);
    }
    const VirtualTable* table = VirtualTables::find(oid);
    if (!table) {
        for (const auto& [number, composite] : catalog.types())
            if (oid != kInvalidOid && composite->relation == oid) return type({number});
        return {};
    }
    if (is_visible(oid, table->name)) return quoted(table->name);
    return quoted(table->schema) + "." + quoted(table->name);
}

std::string CatalogNames::bare_relation(Oid oid) const {
    if (RelationPtr found = catalog.relation(oid)) return found->name;
    const VirtualTable* table = VirtualTables::find(oid);
    return table ? table->name : std::string();
}

std::string CatalogNames::in_schema(const ObjectHead& object, bool is_found) const {
    const SchemaDescriptor* schema = catalog.schema(object.schema);
    if (is_found || !schema) return quoted(object.name);
    return quoted(schema->name) + "." + quoted(object.name);
}

std::string CatalogNames::type(Type type) const {
    const TypeInfo* info = find_type(type.oid);
    if (!info || info->oid < kFirstCatalogType) return format_type(type);
    const bool is_array = info->is_array();
    const Oid oid = is_array ? info->element : info->oid;
    if (is_array && oid < kFirstCatalogType) return format_type(type);
    if (const VirtualTable* system = system_table_of_type(oid);
        system && system->schema != "pg_catalog")
        return system->schema + "." + format_type(type);
    const TypePtr own = catalog.types().find(oid);
    const RelationPtr relation = own ? nullptr : catalog.relation_of_type(oid);
    if (!own && !relation) return format_type(type);
    const ObjectHead& head = own ? static_cast<const ObjectHead&>(*own) : *relation;
    bool is_found = false;
    for (Oid schema : search_path) {
        const TypePtr first = catalog.types().find(schema, head.name);
        const RelationPtr table = first ? nullptr : catalog.find_relation(schema, head.name);
        if (!first && !table) continue;
        is_found = first ? first->oid == oid : table->row_type == oid;
        break;
    }
    return with_type_modifier(in_schema(head, is_found) + (is_array ? "[]" : ""), type);
}

std::string CatalogNames::routine(const FunctionDescriptor& known) const {
    // The routine may have been renamed in this version of the catalog.
    const RoutinePtr current = catalog.routines().find(known.oid);
    const FunctionDescriptor& function = current ? current->descriptor : known;
    const RoutineScope scope{catalog, search_path};
    const bool is_found = std::ranges::any_of(
        scope.named({}, function.name),
        [&](const RoutinePtr& found) { return found->descriptor.oid == function.oid; });
    const auto hides = [&](const ScalarFunction* built_in) {
        const auto own = std::ranges::find(search_path, function.schema);
        return built_in->signature.schema.empty() &&
               built_in->signature.arguments == function.input_types() &&
               std::find(own, search_path.end(), kPgCatalogSchema) == search_path.end();
    };
    return in_schema(function, is_found && std::ranges::none_of(
                                               Registry::instance().scalars(function.name), hides));
}

std::string CatalogNames::text_search(Oid type, const ObjectHead& object) const {
    return in_schema(
        object, find_text_search_object(type, {}, object.name, catalog, search_path) == object.oid);
}

std::string CatalogNames::operator_name(const OperatorSpec& op) const {
    if (catalog.operators().empty() ||
        std::ranges::count(RoutineScope{catalog, search_path}.operators({}, op.name), op.oid,
                           &OperatorSpec::oid) > 0)
        return std::string(op.name);
    const auto own = catalog.operators().find(op.oid);
    const SchemaDescriptor* schema =
        catalog.schema(own ? own->descriptor.schema : kPgCatalogSchema);
    return fmt::format("{}.{}", schema ? quoted(schema->name) : "", op.name);
}

std::string CatalogNames::operator_signature(const OperatorSpec& op) const {
    return fmt::format("{}({},{})", operator_name(op),
                       op.left == kInvalidOid ? "NONE" : type({op.left}), type({op.right}));
}

std::string CatalogNames::object(const ObjectHead& head) const {
    return in_schema(head, !is_hidden(head.oid, search_path, catalog));
}

std::string CatalogNames::collation(std::string_view key) const {
    const ObjectHead head = collation_head(key, catalog);
    const auto first = find_on_path<CollationDescriptor>(head.name, search_path, catalog);
    return in_schema(head, (first ? first->oid : kInvalidOid) == head.oid);
}

}  // namespace aerolith
