#include "session/routines/trigger_trust.h"

#include "catalog/authority.h"

namespace aerolith {

Status require_trusted_trigger(const TriggerDescriptor& trigger, const RelationDescriptor& table,
                               Oid role, const Catalog& catalog, Oid database) {
    const RoutinePtr routine = catalog.routines().find(trigger.function);
    if (routine && routine->descriptor.security_definer && !trigger.when) return {};
    const AccessChecker access(catalog, database);
    const auto is_trusted = [&](Oid other) {
        return other != kInvalidOid && access.owns(other, role);
    };
    const auto is_harmless = [&](const AclItem& item) {
        return (item.granted & privilege::kTrigger) == 0 || is_trusted(item.grantee);
    };
    // The trigger of a partition can be a copy of one on any table above it.
    for (const RelationDescriptor* each = &table;;
         each = catalog.relation(each->parents.front()).get()) {
        if (!is_trusted(each->owner) ||
            (each->acl && !std::ranges::all_of(*each->acl, is_harmless)))
            return error(SqlState::kInsufficientPrivilege,
                         "a background job cannot fire trigger \"{}\" of table \"{}\"",
                         trigger.name, table.name)
                .detail(fmt::format("A role without the privileges of the job's role can create "
                                    "triggers on \"{}\".",
                                    each->name))
                .hint(
                    "Review the trigger. Then make its function SECURITY DEFINER and remove its "
                    "WHEN clause, or give "
                    "the table to the job's role and revoke the TRIGGER privilege from other "
                    "roles.");
        if (trigger.parent == kInvalidOid || each->parents.empty()) return {};
    }
}

}  // namespace aerolith
