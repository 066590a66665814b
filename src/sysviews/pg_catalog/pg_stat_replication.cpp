#include "replication/stream/lsn.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "sysviews/statistics_privileges.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

void set_sender_stage(RowBuilder& row, const std::string& name, const SenderRecord::Stage& stage) {
    if (stage.position != 0) row.set(name + "_lsn", lsn_text(stage.position));
    if (stage.lag_micros >= 0)
        row.set(name + "_lag", fmt::format("{} microseconds", stage.lag_micros));
}

void set_sender_progress(RowBuilder& row, const SenderRecord& sender) {
    row.set("state", sender.state).set("sync_priority", 0).set("sync_state", "async");
    if (sender.sent != 0) row.set("sent_lsn", lsn_text(sender.sent));
    set_sender_stage(row, "write", sender.write);
    set_sender_stage(row, "flush", sender.flush);
    set_sender_stage(row, "replay", sender.replay);
    // The client chooses this value, which need not be a valid timestamp.
    if (sender.reply_time > 0 && sender.reply_time < INT64_MAX / 2)
        row.set("reply_time", sender.reply_time);
}

}  // namespace

Status produce_pg_stat_replication(SystemViewContext& context, RowBuilder& row) {
    ClusterSessions& sessions = context.session.parts().cluster_sessions;
    const auto senders = sessions.all_senders(context.session.cancel_token());
    if (senders.empty()) return {};
    const StatisticsPrivileges rights(context.session);
    for (const ActivityRecord& session : sessions.list(context.session.cancel_token())) {
        const auto sender = senders.find(session.process_id);
        if (sender == senders.end()) continue;
        row.set("pid", session.process_id)
            .set("usesysid", session.role)
            .set("usename", session.role_name);
        row.set("application_name", session.application_name);
        if (rights.sees(session.role)) {
            const std::string& address = session.client_address;  // inet has no zones
            if (session.client_port >= 0)
                row.set("client_addr", address.substr(0, address.find('%')));
            row.set("client_port", session.client_port)
                .set("backend_start", session.backend_start - kUnixMicrosAt2000);
        }
        if (rights.sees_all()) set_sender_progress(row, sender->second);
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
