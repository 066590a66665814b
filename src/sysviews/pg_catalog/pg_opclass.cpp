#include "sysviews/pg_catalog/pg_opclass.h"
#include "catalog/operator_classes/operator_class.h"
#include "ddl/extensions/extension.h"
#include "extensions/pg_trgm/trigram_ops.h"
#include "session/system_view_context.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// The OIDs of the GIN classes match those in catalog/operator_classes.
constexpr ExtensionClass kExtensionClasses[] = {
    {"pg_trgm", "gin", "gin_trgm_ops", 15401, type_oid::kText, false},
    {"pg_trgm", "gist", "gist_trgm_ops", 15402, type_oid::kText, false},
    {"btree_gin", "gin", "text_ops", 15403, type_oid::kText},
    {"citext", "btree", "citext_ops", 15404},
    {"citext", "hash", "citext_ops", 15405},
    {"hstore", "btree", "btree_hstore_ops", 15406},
    {"hstore", "hash", "hash_hstore_ops", 15407},
};

}  // namespace

std::vector<ExtensionClass> classes_of(const ExtensionDescriptor& extension) {
    std::vector<ExtensionClass> classes;
    for (const ExtensionClass& each : kExtensionClasses)
        if (each.extension == extension.name) classes.push_back(each);
    return classes;
}

bool is_of_extension(Oid operator_class) {
    return std::ranges::count(kExtensionClasses, operator_class, &ExtensionClass::oid) > 0;
}

Oid listed_class(const IndexColumn& column, std::string_view method, const Catalog& catalog) {
    if (method == "gin" || column.operator_class == kGistTrigramOps.name) {
        const Result<const OperatorClass*> found = operator_class_of(column);
        return found.ok() ? (*found)->oid : kInvalidOid;
    }
    if (!column.operator_class.empty())
        return operator_class_named(access_method(method), column.operator_class);
    if (const TypePtr type = catalog.types().find(base_type(column.type).oid))
        for (const ExtensionClass& each : kExtensionClasses)
            if (each.extension == type->implementation && each.method == method) return each.oid;
    return default_operator_class(access_method(method), column.type.oid);
}

Status produce_pg_opclass(SystemViewContext& context, const VirtualTable::Emit& emit) {
    TRY(fixed_rows_of("pg_catalog", "pg_opclass")(context, emit));
    RowBuilder row("pg_catalog", "pg_opclass", emit);
    for (const ExtensionDescriptor& extension : extensions_of(context.session)) {
        for (ExtensionClass each : classes_of(extension)) {
            for (Oid member : extension.members)
                if (!each.type && context.session.catalog().types().find(member))
                    each.type = member;
            row.set("oid", each.oid).set("opcmethod", access_method(each.method));
            row.set("opcname", each.name).set("opcnamespace", extension.schema);
            row.set("opcowner", kBootstrapRole).set("opcfamily", each.family());
            TRY(row.set("opcintype", each.type).set("opcdefault", each.is_default).emit());
        }
    }
    return {};
}

Status produce_pg_opfamily(SystemViewContext& context, const VirtualTable::Emit& emit) {
    TRY(fixed_rows_of("pg_catalog", "pg_opfamily")(context, emit));
    RowBuilder row("pg_catalog", "pg_opfamily", emit);
    for (const ExtensionDescriptor& extension : extensions_of(context.session)) {
        for (const ExtensionClass& each : classes_of(extension)) {
            row.set("oid", each.family()).set("opfmethod", access_method(each.method));
            row.set("opfname", each.name).set("opfnamespace", extension.schema);
            TRY(row.set("opfowner", kBootstrapRole).emit());
        }
    }
    return {};
}

}  // namespace aerolith
