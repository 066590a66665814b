#include "catalog/aerolith_schema.h"
#include "catalog/authority.h"
#include "catalog/built_in_access.h"
#include "catalog/languages.h"
#include "ddl/extensions/extension.h"
#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/pg_catalog/class_oids.h"
#include "sysviews/pg_catalog/extension_privileges.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {

Status produce_pg_namespace(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_namespace", emit);
    for (const auto& [oid, schema] : context.session.catalog().schemas()) {
        if (schema->acl) row.set("nspacl", acl_array(context.session, *schema->acl));
        const std::string_view name = oid == kAerolithSchema ? kListedAerolithSchema : schema->name;
        TRY(row.set("oid", oid).set("nspname", name).set("nspowner", schema->owner).emit());
    }
    return {};
}

/// Lists the initial privileges of built-in objects, which pg_dump does not dump.
Status produce_pg_init_privs(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_init_privs", emit);
    for (Oid oid : {kPgCatalogSchema, kPublicSchema, kInformationSchema, kAerolithSchema}) {
        SchemaDescriptor schema;
        schema.oid = oid;
        set_initial_privileges(schema);
        row.set("objoid", oid).set("classoid", kClassOfSchemas).set("objsubid", 0);
        TRY(row.set("privtype", 'i')
                .set("initprivs", acl_array(context.session, *schema.acl))
                .emit());
    }
    const auto emit_acl = [&](Oid object, Oid system_table, int column,
                              const std::optional<Acl>& acl) -> Status {
        if (!acl) return {};
        row.set("objoid", object).set("classoid", system_table).set("objsubid", column);
        return row.set("privtype", 'i').set("initprivs", acl_array(context.session, *acl)).emit();
    };
    const auto emit_built_in = [&](Oid object, Oid system_table, AclKind kind) {
        return emit_acl(object, system_table, 0, initial_built_in_acl(kind, object));
    };
    for (const BuiltInFunction& function : built_in_functions())
        TRY(emit_built_in(function.oid, kClassOfProcedures, AclKind::kFunction));
    for (const VirtualTable& table : VirtualTables::all()) {
        if (table.schema == "information_schema") continue;
        TRY(emit_built_in(table.oid, kClassOfRelations, AclKind::kTable));
        for (std::int16_t column = 1; column <= std::ssize(table.columns); ++column)
            TRY(emit_acl(table.oid, kClassOfRelations, column,
                         initial_system_column_acl(table.oid, column)));
    }
    return emit_extension_privileges(row, context.session);
}

Oid extension_of_server(CatalogView& session) {
    return has_plpgsql(session) ? kPlpgsqlExtension : kAerolithExtension;
}

Status produce_pg_language(SystemViewContext& context, const VirtualTable::Emit& emit) {
    RowBuilder row("pg_catalog", "pg_language", emit);
    for (const Language& each : installed_languages()) {
        if (each.oid == kPlpgsqlLanguage && !has_plpgsql(context.session)) continue;
        show_built_in_acl(row, "lanacl", context.session, AclKind::kLanguage, each.oid);
        row.set("oid", each.oid)
            .set("lanname", each.name)
            .set("lanowner",
                 built_in_owner(context.session.catalog(), AclKind::kLanguage, each.oid))
            .set("lanispl", each.kind == Language::Kind::kProcedural)
            .set("lanpltrusted", each.is_trusted)
            .set("lanplcallfoid", each.handler);
        TRY(row.set("laninline", each.inline_handler).set("lanvalidator", each.validator).emit());
    }
    for (const auto& [oid, each] : context.session.catalog().objects<LanguageDescriptor>()) {
        row.set("oid", oid).set("lanname", each->name).set("lanowner", each->owner);
        if (each->acl) row.set("lanacl", acl_array(context.session, *each->acl));
        row.set("lanispl", true)
            .set("lanpltrusted", each->is_trusted)
            .set("lanplcallfoid", each->handler);
        TRY(row.set("laninline", each->inline_handler).set("lanvalidator", each->validator).emit());
    }
    return {};
}

}  // namespace aerolith
