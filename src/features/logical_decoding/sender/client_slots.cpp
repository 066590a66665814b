#include "features/logical_decoding/sender/client_slots.h"

#include "features/logical_decoding/output/output_plugin.h"
#include "session/state/stream_access.h"

namespace aerolith {
namespace {

Status check_may_use_slots(CatalogView& session) {
    if (may_replicate(session)) return {};
    return Error(SqlState::kInsufficientPrivilege,
                 "must be superuser or replication role to use replication slots");
}

Oid slot_creator(SessionContext& session) {
    return session.roles().is_superuser() ? kInvalidOid : session.current_role();
}

Status check_client_slot(const SlotDefinition& slot) {
    if (find_output_plugin(slot.plugin).ok()) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "replication slot \"{}\" is managed by the server", slot.name)
        .hint("The slot is removed with its changefeed or incremental view.");
}

Result<SlotDefinition> find_slot_definition(std::string_view name, SessionContext& session) {
    const std::vector<SlotStatus> slots = TRY(change_stream(session).local_slots());
    for (const SlotStatus& slot : slots)
        if (slot.state.definition.name == name) return slot.state.definition;
    return error(SqlState::kUndefinedObject, "replication slot \"{}\" does not exist", name);
}

}  // namespace

bool may_replicate(CatalogView& session) {
    const RoleDescriptor* role = session.catalog().role(session.current_role());
    return role && (role->superuser || role->replication);
}

Result<std::unique_ptr<AcquiredSlot>> create_client_slot(std::string_view name,
                                                         std::string_view plugin, bool temporary,
                                                         SessionContext& session) {
    TRY(check_may_use_slots(session));
    if (session.transaction().has_writes())
        return Error(
            SqlState::kActiveSqlTransaction,
            "cannot create logical replication slot in transaction that has performed writes");
    TRY(find_output_plugin(plugin));
    SlotDefinition slot{std::string(name), std::string(plugin), session.database(), temporary};
    if (plugin == "pgoutput") slot.tables = {std::set<Oid>(), true};
    slot.creator = slot_creator(session);
    return change_stream(session).create_slot(slot, slot_user(session));
}

Result<std::unique_ptr<AcquiredSlot>> copy_client_slot(std::string_view source,
                                                       std::string_view name,
                                                       std::optional<std::string_view> plugin,
                                                       std::optional<bool> temporary,
                                                       SessionContext& session) {
    TRY(check_may_use_slots(session));
    SlotDefinition copy = TRY(find_slot_definition(source, session));
    TRY(check_client_slot(copy));
    if (copy.database != session.database())
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "replication slot \"{}\" was not created in this database", source);
    copy.name = name;
    copy.creator = slot_creator(session);
    if (plugin) copy.plugin = *plugin;
    if (temporary) copy.temporary = *temporary;
    TRY(find_output_plugin(copy.plugin));
    if (copy.tables.published && copy.plugin != "pgoutput")
        return error(SqlState::kFeatureNotSupported,
                     "cannot copy replication slot \"{}\" for output plugin \"{}\"", source,
                     copy.plugin)
            .detail("A slot for pgoutput has only the changes of published tables.")
            .hint("Create a new slot instead.");
    return change_stream(session).copy_slot(source, copy, slot_user(session));
}

Result<std::unique_ptr<AcquiredSlot>> acquire_client_slot(std::string_view name,
                                                          SessionContext& session) {
    TRY(check_may_use_slots(session));
    auto slot = TRY(change_stream(session).acquire_slot(name, slot_user(session)));
    TRY(check_client_slot(slot->state().definition));
    return slot;
}

Status drop_client_slot(std::string_view name, bool waits, SessionContext& session) {
    TRY(check_may_use_slots(session));
    // A superuser can drop any slot, to free its disk space.
    if (const auto slot = find_slot_definition(name, session);
        slot.ok() && !session.roles().is_superuser())
        TRY(check_client_slot(*slot));
    return change_stream(session).drop_slot(name, slot_user(session), waits);
}

Error no_physical_replication(std::string_view operation) {
    return error(SqlState::kFeatureNotSupported, "physical replication is not supported: {}",
                 operation)
        .hint("Use logical replication, add nodes to the cluster, or use BACKUP.");
}

}  // namespace aerolith
