#include "session/state/stream_access.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/datetime/epoch.h"

namespace aerolith {

/// Lists the cluster's current slots, regardless of the statement's snapshot.
Status produce_pg_replication_slots(SystemViewContext& context, RowBuilder& row) {
    const std::int64_t megabytes =
        context.session.process().node.setting_files->integer("max_slot_wal_keep_size");
    const auto& databases = context.session.catalog().databases();
    for (const SlotStatus& status : TRY(change_stream(context.session).slots())) {
        const SlotState& state = status.state;
        const SlotDefinition& slot = state.definition;
        row.set("slot_name", slot.name).set("plugin", slot.plugin).set("slot_type", "logical");
        row.set("datoid", slot.database).set("temporary", slot.temporary).set("two_phase", false);
        if (const auto database = databases.find(slot.database); database != databases.end())
            row.set("database", database->second->name);
        // A slot is valid on every node, so none is a copy on a standby.
        row.set("conflicting", false).set("failover", true).set("synced", false);
        if (state.invalidated) row.set("invalidation_reason", "wal_removed");
        row.set("active", status.active_process.has_value());
        if (status.active_process) row.set("active_pid", *status.active_process);
        if (state.consistent != Timestamp())
            row.set("confirmed_flush_lsn", lsn_text(state.confirmed));
        row.set("wal_status", state.invalidated ? "lost" : "reserved");
        if (!state.invalidated) row.set("restart_lsn", lsn_text(state.confirmed));
        if (!state.invalidated && megabytes >= 0) {
            const std::int64_t safe = (megabytes << 20) - status.retained_bytes;
            row.set("safe_wal_size", safe);
            if (safe < 0) row.set("wal_status", "unreserved");
        }
        TRY(row.emit());
    }
    return {};
}

/// Transactions are stored in commit order, so decoding neither spills them nor streams them before their commit.
Status produce_pg_stat_replication_slots(SystemViewContext& context, RowBuilder& row) {
    for (const SlotStatus& status : TRY(change_stream(context.session).slots())) {
        const SlotState& state = status.state;
        row.set("slot_name", state.definition.name);
        for (const char* column : {"spill_txns", "spill_count", "spill_bytes", "stream_txns",
                                   "stream_count", "stream_bytes"})
            row.set(column, 0);
        row.set("total_txns", state.total_transactions).set("total_bytes", state.total_bytes);
        row.set_time("stats_reset", state.reset_micros);
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
