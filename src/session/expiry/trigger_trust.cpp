#include "session/expiry/trigger_trust.h"

namespace aerolith {

Status require_trusted_triggers(const RelationDescriptor& table, const RelationDescriptor& member,
                                const AccessChecker& authority) {
    if (std::ranges::none_of(member.triggers, [](const TriggerDescriptor& trigger) {
            return (trigger.events & TriggerDescriptor::kDelete) != 0;
        }))
        return {};
    const auto is_trusted = [&](Oid role) {
        return role != kInvalidOid && authority.owns(role, table.owner);
    };
    const auto is_harmless = [&](const AclItem& item) {
        return (item.granted & privilege::kTrigger) == 0 || is_trusted(item.grantee);
    };
    if (is_trusted(member.owner) && (!member.acl || std::ranges::all_of(*member.acl, is_harmless)))
        return {};
    return error(SqlState::kInsufficientPrivilege,
                 "row expiry cannot fire the triggers of table \"{}\"", member.name)
        .detail(
            "A role without the privileges of the owner can create triggers on it, which would run "
            "as the owner.")
        .hint(is_trusted(member.owner)
                  ? "Review the triggers, and revoke the TRIGGER privilege on the table from other "
                    "roles."
                  : fmt::format("Review the triggers, and give the table to the owner of \"{}\".",
                                table.name));
}

}  // namespace aerolith
