#include "sysviews/pg_catalog/pg_opclass.h"
#include "catalog/extension_points.h"
#include "catalog/user_index_methods.h"
#include "ddl/extensions/extension.h"
#include "session/system_view_context.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

std::vector<OperatorClass> classes_of(const ExtensionDescriptor& extension) {
    std::vector<OperatorClass> classes;
    for (const OperatorClass* each : extension_operator_classes())
        if (each->extension == extension.name) classes.push_back(*each);
    return classes;
}

bool is_of_extension(Oid operator_class) {
    return std::ranges::count(extension_operator_classes(), operator_class, &OperatorClass::oid) >
           0;
}

Oid listed_method(std::string_view name, const Catalog& catalog) {
    const Oid user_defined = user_access_method(name, catalog);
    return user_defined ? user_defined : access_method(name);
}

Oid listed_class(const IndexColumn& column, std::string_view method) {
    if (column.user_class) return column.user_class;
    if (const OperatorClass* added = find_extension_class(column, method)) return added->oid;
    if (method == "gin") {
        const Result<const OperatorClass*> found = operator_class_of(column);
        return found.ok() ? (*found)->oid : kInvalidOid;
    }
    if (!column.operator_class.empty())
        return operator_class_named(access_method(method), column.operator_class);
    return default_operator_class(access_method(method), column.type.oid);
}

Status produce_pg_opclass(SystemViewContext& context, RowBuilder& row) {
    TRY(emit_fixed_rows(row));
    for (const auto& [oid, each] : context.session.catalog().objects<OperatorClassDescriptor>()) {
        row.set("oid", oid)
            .set("opcmethod", listed_method(each->method, context.session.catalog()))
            .set("opcname", each->name);
        row.set("opcnamespace", each->schema)
            .set("opcowner", each->owner)
            .set("opcfamily", each->family);
        row.set("opcintype", each->type).set("opcdefault", each->is_default);
        TRY(row.set("opckeytype", each->key_type).emit());
    }
    for (const ExtensionDescriptor& extension : extensions_of(context.session)) {
        for (OperatorClass each : classes_of(extension)) {
            for (Oid member : extension.members) {
                const TypePtr type = context.session.catalog().types().find(member);
                if (!type || type->kind != 'b') continue;
                if (each.native_type == type->implementation) each.type = type->oid;
                if (each.native_type == type->implementation + "[]") each.type = type->array;
            }
            row.set("oid", each.oid).set("opcmethod", access_method(each.method));
            row.set("opcname", each.name).set("opcnamespace", extension.schema);
            row.set("opcowner", kBootstrapRole).set("opcfamily", each.family());
            TRY(row.set("opcintype", each.type).set("opcdefault", each.is_default).emit());
        }
    }
    return {};
}

Status produce_pg_opfamily(SystemViewContext& context, RowBuilder& row) {
    TRY(emit_fixed_rows(row));
    for (const auto& [oid, each] : context.session.catalog().objects<OperatorFamilyDescriptor>()) {
        if (oid < kFirstUserOid) continue;
        row.set("oid", oid)
            .set("opfmethod", listed_method(each->method, context.session.catalog()))
            .set("opfname", each->name);
        TRY(row.set("opfnamespace", each->schema).set("opfowner", each->owner).emit());
    }
    for (const ExtensionDescriptor& extension : extensions_of(context.session)) {
        for (const OperatorClass& each : classes_of(extension)) {
            row.set("oid", each.family()).set("opfmethod", access_method(each.method));
            row.set("opfname", each.name).set("opfnamespace", extension.schema);
            TRY(row.set("opfowner", kBootstrapRole).emit());
        }
    }
    return {};
}

}  // namespace aerolith
