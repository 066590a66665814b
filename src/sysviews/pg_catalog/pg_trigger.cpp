#include "catalog/foreign_key_triggers.h"
#include "catalog/key_equality.h"
#include "catalog/tree_owners.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

/// pg_trigger.tgtype
int type_bits(const TriggerDescriptor& trigger) {
    constexpr int kRow = 1, kBefore = 2, kInsert = 4, kDelete = 8, kUpdate = 16, kTruncate = 32,
                  kInstead = 64;
    int bits = trigger.each_row ? kRow : 0;
    if (trigger.timing == 'b') bits |= kBefore;
    if (trigger.timing == 'i') bits |= kInstead;
    if (trigger.events & TriggerDescriptor::kInsert) bits |= kInsert;
    if (trigger.events & TriggerDescriptor::kDelete) bits |= kDelete;
    if (trigger.events & TriggerDescriptor::kUpdate) bits |= kUpdate;
    if (trigger.events & TriggerDescriptor::kTruncate) bits |= kTruncate;
    return bits;
}

/// Returns the NUL-terminated arguments .
std::string argument_bytes(const std::vector<std::string>& arguments) {
    std::string bytes;
    for (const std::string& argument : arguments) bytes += argument + '\0';
    return bytes;
}

Status emit_trigger(RowBuilder& row, Oid table, const TriggerDescriptor& trigger) {
    row.set("oid", trigger.oid)
        .set("tgrelid", table)
        .set("tgparentid", trigger.parent)
        .set("tgname", trigger.name)
        .set("tgfoid", trigger.function);
    row.set("tgtype", type_bits(trigger))
        .set("tgenabled", trigger.enabled)
        .set("tgconstrrelid", trigger.referenced_table)
        .set("tgconstraint", trigger.constraint);
    row.set("tgdeferrable", trigger.deferrable).set("tginitdeferred", trigger.deferred);
    row.set("tgnargs", trigger.arguments.size())
        .set("tgattr", vector_text(trigger.columns))
        .set_bytes("tgargs", argument_bytes(trigger.arguments));
    if (trigger.when) row.set("tgqual", TreeAddress{table, trigger.oid}.text());
    if (!trigger.old_table.empty()) row.set("tgoldtable", trigger.old_table);
    if (!trigger.new_table.empty()) row.set("tgnewtable", trigger.new_table);
    return row.emit();
}

}  // namespace

Status produce_pg_trigger(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    for (const auto& [oid, relation] : catalog.relations()) {
        for (const TriggerDescriptor& trigger : relation->triggers) {
            TRY(emit_trigger(row, oid, trigger));
        }
        for (const ConstraintDescriptor& key : relation->constraints) {
            for (const auto& [table, trigger] : foreign_key_triggers(relation, key, catalog)) {
                row.set("tgisinternal", true)
                    .set("tgconstrindid",
                         supporting_index(key, *catalog.relation(key.referenced_table)));
                TRY(emit_trigger(row, table->oid, trigger));
            }
        }
    }
    return {};
}

Status produce_pg_event_trigger(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, trigger] : context.session.catalog().objects<EventTriggerDescriptor>()) {
        row.set("oid", oid).set("evtname", trigger->name).set("evtevent", trigger->event);
        if (!trigger->tags.empty()) row.set("evttags", array_text(trigger->tags));
        row.set("evtowner", trigger->owner).set("evtfoid", trigger->function);
        TRY(row.set("evtenabled", trigger->enabled).emit());
    }
    return {};
}

}  // namespace aerolith
