#include "sysviews/pg_catalog/extension_privileges.h"

#include "catalog/authority.h"
#include "common/name_list.h"
#include "ddl/extensions/extension.h"
#include "sysviews/acl_text.h"
#include "sysviews/pg_catalog/class_oids.h"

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

}  // namespace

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

}  // namespace aerolith
