#include "catalog/foreign_key_triggers.h"

namespace aerolith {
namespace {

/// Higher than any OID assigned to an object.
constexpr Oid kFirstOid = 0x80000000;
constexpr Oid kTriggersOfKey = 4;
/// OIDs of PostgreSQL's trigger functions. The corresponding UPDATE function has the next OID.
constexpr Oid kCheckInsert = 1644, kCascadeDelete = 1646;

/// Returns the OID of the ON DELETE function for `action`, such as RI_FKey_cascade_del.
Oid function_of(char action) {
    return kCascadeDelete + 2 * static_cast<Oid>(std::string_view("crnda").find(action));
}

}  // namespace

std::vector<ForeignKeyTrigger> foreign_key_triggers(const RelationPtr& table,
                                                    const ConstraintDescriptor& key,
                                                    const Catalog& catalog) {
    const RelationPtr referenced = catalog.relation(key.referenced_table);
    std::vector<ForeignKeyTrigger> triggers;
    if (key.kind != 'f' || key.not_enforced || !referenced) return triggers;
    auto add = [&](bool is_action, std::uint8_t event, Oid function, bool may_wait) {
        const RelationPtr& on = is_action ? referenced : table;
        TriggerDescriptor trigger;
        trigger.oid = kFirstOid + key.oid * kTriggersOfKey + static_cast<Oid>(triggers.size());
        trigger.name =
            fmt::format("RI_ConstraintTrigger_{}_{}", is_action ? 'a' : 'c', trigger.oid);
        trigger.function = function;
        trigger.timing = 'a';
        trigger.each_row = true;
        trigger.events = event;
        trigger.enabled = on->triggers_disabled ? 'D' : 'O';
        trigger.constraint = key.oid;
        trigger.referenced_table = is_action ? table->oid : referenced->oid;
        trigger.deferrable = may_wait && key.deferrable;
        trigger.deferred = may_wait && key.deferred;
        triggers.push_back({on, std::move(trigger)});
    };
    add(true, TriggerDescriptor::kDelete, function_of(key.on_delete), key.on_delete == 'a');
    add(true, TriggerDescriptor::kUpdate, function_of(key.on_update) + 1, key.on_update == 'a');
    add(false, TriggerDescriptor::kInsert, kCheckInsert, true);
    add(false, TriggerDescriptor::kUpdate, kCheckInsert + 1, true);
    // The two action triggers on the referenced table exist only for the partitioned table's key.
    if (key.parent != kInvalidOid) triggers.erase(triggers.begin(), triggers.begin() + 2);
    return triggers;
}

Oid foreign_key_of_trigger(Oid trigger) {
    return trigger < kFirstOid ? kInvalidOid : (trigger - kFirstOid) / kTriggersOfKey;
}

}  // namespace aerolith
