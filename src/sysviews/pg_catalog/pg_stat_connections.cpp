// The views of how sessions are connected: pg_stat_ssl and pg_stat_gssapi.
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "sysviews/statistics_privileges.h"

namespace aerolith {
namespace {

/// Emits a row, filled by `describe`, for each session of the cluster that the current role may see.
Status emit_connections(SystemViewContext& context, RowBuilder& row, const auto& describe) {
    ClusterSessions& sessions = context.session.parts().cluster_sessions;
    CancelToken& cancel = context.session.cancel_token();
    std::map<std::int32_t, ConnectionSecurity> connections;
    for (auto& [node, records] : sessions.all_connections(cancel))
        for (ConnectionSecurity& record : records)
            connections.emplace(record.process_id, std::move(record));
    const StatisticsPrivileges rights(context.session);
    for (const ActivityRecord& session : sessions.list(cancel)) {
        const auto found = connections.find(session.process_id);
        if (found == connections.end() || !rights.sees(session.role)) continue;
        row.set("pid", session.process_id);
        describe(found->second);
        TRY(row.emit());
    }
    return {};
}

}  // namespace

/// The client certificate columns are not filled in yet.
Status produce_pg_stat_ssl(SystemViewContext& context, RowBuilder& row) {
    return emit_connections(context, row, [&](const ConnectionSecurity& how) {
        row.set("ssl", how.has_tls);
        if (how.has_tls)
            row.set("version", how.version).set("cipher", how.cipher).set("bits", how.bits);
    });
}

Status produce_pg_stat_gssapi(SystemViewContext& context, RowBuilder& row) {
    return emit_connections(context, row, [&](const ConnectionSecurity& how) {
        row.set("gss_authenticated", !how.principal.empty());
        row.set("encrypted", false).set("credentials_delegated", false);
        if (!how.principal.empty()) row.set("principal", how.principal);
    });
}

}  // namespace aerolith
