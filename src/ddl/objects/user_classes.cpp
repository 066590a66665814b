#include "ddl/objects/user_classes.h"

#include "catalog/built_in_classes.h"
#include "catalog/key_equality.h"
#include "catalog/operator_classes/operator_class.h"
#include "ddl/objects/definitions.h"
#include "planner/bind/coerce.h"
#include "types/range/user_order.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

Status check_class_accepts(const OperatorClassDescriptor& chosen, Type type,
                           const Catalog& catalog) {
    if (is_class_operand(type.oid, chosen.type, catalog)) return {};
    return class_rejects_type(chosen.name, type.oid);
}

Result<const OperatorClassDescriptor*> built_in_class_for(const ast::ObjectName& name,
                                                          std::string_view method, Type type,
                                                          const Catalog& catalog) {
    const QualifiedName qualified(name);
    const OperatorClassDescriptor* found = nullptr;
    if (qualified.schema.empty() || qualified.schema == "pg_catalog")
        found = built_in_class(qualified.name, method);
    if (found) {
        TRY(check_class_accepts(*found, type, catalog));
        return found;
    }
    const TypePtr own = catalog.types().find(base_type(type).oid);
    const OperatorClass* added =
        find_extension_class({.type = type, .operator_class = qualified.name}, method);
    if (own && own->kind == 'b' && added && added->native_type == own->implementation) return found;
    return no_such_class(qualified.text(), method);
}

void choose_opaque_columns(IndexDescriptor& index, bool excludes, const Catalog& catalog) {
    const auto needs_function = [&](const IndexColumn& column) {
        // A default class of a type such as varchar does not affect the keys of the built-in classes.
        const TypeInfo& base = type_info(base_type(column.type).oid);
        if (!column.user_class && base.kind == 'b' && !base.is_array() && base.encode_key)
            return false;
        if (contains_user_order(column.type.oid))
            return index.unique || !is_user_ordered_range(column.type.oid) ||
                   column.form != IndexColumn::Form::kSpatial ||
                   (index.method == "btree" && !excludes);
        const auto chosen = operator_class_by_oid(column.user_class, catalog);
        if (!chosen || excludes) return false;
        // A deferrable key is not `unique`, and always has the default class.
        const bool may_be_key = index.unique || (chosen->is_default && index.method == "btree");
        return index.method == "gin" ||
               (may_be_key && !(base.encode_key && have_same_equality(column, {}, catalog)));
    };
    const bool all = index.method == "gin" && std::ranges::any_of(index.columns, needs_function);
    for (IndexColumn& column : index.columns)
        if (all || needs_function(column)) column.form = IndexColumn::Form::kOpaque;
}

void warn_of_unused_classes(const IndexDescriptor& index, StatementContext& context) {
    for (const IndexColumn& column : index.columns) {
        if (is_opaque(column))
            return context.notice(
                Severity::kWarning,
                "queries will not search the index {}because of a user-defined operator class",
                &column == index.columns.data() ? "" : "by all of its columns ");
        if (const auto chosen = operator_class_by_oid(column.user_class, context.catalog()))
            context.notice(Severity::kWarning,
                           "the index supports the built-in operators of type {}, not "
                           "those of operator class \"{}\"",
                           format_type({chosen->type}), chosen->name);
    }
}

}  // namespace aerolith
