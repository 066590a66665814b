#include "catalog/aerolith_schema.h"
#include "catalog/authority.h"
#include "catalog/built_in_access.h"
#include "catalog/languages.h"
#include "common/name_list.h"
#include "ddl/extensions/extension.h"
#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/pg_catalog/class_oids.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

/// The privileges that the script of an extension leaves to PUBLIC: `granted` on relations, or none on functions.
struct ScriptedPrivileges {
    std::string_view extension, members;
    Privileges granted = 0;
};

constexpr ScriptedPrivileges kScriptedPrivileges[] = {
    {"amcheck", "bt_index_check, bt_index_parent_check"},
    {"dblink", "dblink_connect_u"},
    {"pg_cron", "alter_job, schedule_in_database"},
    {"pg_cron", "job, jobid_seq, runid_seq", privilege::kSelect},
    {"pg_cron", "job_run_details", privilege::kSelect | privilege::kDelete},
    {"pg_stat_statements", "pg_stat_statements, pg_stat_statements_info", privilege::kSelect},
    {"pg_stat_statements", "pg_stat_statements_reset"},
};

/// Emits the rows of pg_init_privs for the members of built-in extensions. pg_dump writes only the difference from
/// these privileges, and would otherwise lose a REVOKE of something that the extension's script grants.
Status emit_extension_privileges(RowBuilder& row, CatalogView& session) {
    for (const ScriptedPrivileges& scripted : kScriptedPrivileges) {
        const ExtensionDescriptor* extension = find_extension(scripted.extension, session);
        if (!extension) continue;
        const auto emit = [&](const auto& member, Oid system_table, AclKind kind) -> Status {
            if (std::ranges::count(split_names(scripted.members), member.name) == 0) return {};
            Acl acl = default_acl(kind, member.owner);
            std::erase_if(acl, [](const AclItem& item) { return item.grantee == kInvalidOid; });
            if (scripted.granted) acl.push_back({kInvalidOid, member.owner, scripted.granted});
            row.set("objoid", member.oid).set("classoid", system_table).set("objsubid", 0);
            return row.set("privtype", 'e').set("initprivs", acl_array(session, acl)).emit();
        };
        for (const Oid member : extension->members) {
            if (const RelationPtr relation = session.catalog().relation(member);
                relation && scripted.granted)
                TRY(emit(*relation, kClassOfRelations, acl_kind(*relation)));
            if (const RoutinePtr routine = session.catalog().routines().find(member);
                routine && !scripted.granted)
                TRY(emit(routine->descriptor, kClassOfProcedures, AclKind::kFunction));
        }
    }
    return {};
}

}  // namespace

Status produce_pg_namespace(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, schema] : context.session.catalog().schemas()) {
        if (schema->acl) row.set("nspacl", acl_array(context.session, *schema->acl));
        const std::string_view name = oid == kAerolithSchema ? kListedAerolithSchema : schema->name;
        TRY(row.set("oid", oid).set("nspname", name).set("nspowner", schema->owner).emit());
    }
    return {};
}

/// Lists the initial privileges of built-in objects, which pg_dump does not dump.
Status produce_pg_init_privs(SystemViewContext& context, RowBuilder& row) {
    const auto emit_acl = [&](Oid object, Oid system_table, int column,
                              const std::optional<Acl>& acl) -> Status {
        if (!acl) return {};
        row.set("objoid", object).set("classoid", system_table).set("objsubid", column);
        return row.set("privtype", 'i').set("initprivs", acl_array(context.session, *acl)).emit();
    };
    for (Oid oid : {kPgCatalogSchema, kPublicSchema, kInformationSchema, kAerolithSchema}) {
        SchemaDescriptor schema;
        schema.oid = oid;
        set_initial_privileges(schema);
        TRY(emit_acl(oid, kClassOfSchemas, 0, schema.acl));
    }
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

Status produce_pg_language(SystemViewContext& context, RowBuilder& row) {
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
