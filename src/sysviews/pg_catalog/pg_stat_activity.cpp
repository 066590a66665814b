#include "sysviews/row_builder.h"
#include "sysviews/sampled_session.h"
#include "sysviews/sources.h"
#include "sysviews/statistics_privileges.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

/// Unless `is_shown` is set, only the identity of the session is shown, not its activity.
void set_session(RowBuilder& row, const ActivityRecord& session, bool is_shown) {
    row.set("datid", session.database)
        .set("datname", session.database_name)
        .set("pid", session.process_id);
    row.set("usesysid", session.role).set("usename", session.role_name);
    row.set("application_name", session.application_name);
    if (!is_shown) {
        row.set("query", StatisticsPrivileges::kHidden);
        return;
    }
    if (session.client_port >= 0) {
        const std::string& address = session.client_address;  // inet has no zones
        row.set("client_addr", address.substr(0, address.find('%')));
    }
    row.set("client_port", session.client_port);
    row.set_time("backend_start", session.backend_start);
    // A statement becomes active before its implicit transaction begins.
    const bool begins = session.state == "active" && session.transaction_start == 0;
    row.set_time("xact_start", begins ? session.query_start : session.transaction_start);
    row.set_time("query_start", session.query_start);
    row.set_time("state_change", session.state_change);
    if (session.state != "active" && session.state != "disabled")
        row.set("wait_event_type", "Client").set("wait_event", "ClientRead");
    row.set("state", session.state)
        .set("query", session.query)
        .set("backend_type", "client backend");
}

}  // namespace

Status produce_pg_stat_activity(SystemViewContext& context, RowBuilder& row) {
    CatalogView& session = context.session;
    const StatisticsPrivileges rights(session);
    ClusterSessions& sessions = context.session.parts().cluster_sessions;
    std::map<std::int32_t, SessionSample> active;
    for (const auto& [node, samples] : sessions.all_samples(session.cancel_token()))
        for (const SessionSample& sample : samples) active[sample.process_id] = sample;
    const auto senders = sessions.all_senders(session.cancel_token());
    for (const ActivityRecord& record : sessions.list(session.cancel_token())) {
        set_session(row, record, rights.sees(record.role));
        if (rights.sees(record.role) && senders.contains(record.process_id))
            row.set("backend_type", "walsender");
        if (rights.sees(record.role) && record.state == "active")
            set_sample(row, active[record.process_id]);
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
