#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "sysviews/statistics_privileges.h"

namespace aerolith {

/// The client certificate columns are not filled in yet.
Status produce_pg_stat_ssl(SystemViewContext& context, RowBuilder& row) {
    ClusterSessions& sessions = context.session.parts().cluster_sessions;
    CancelToken& cancel = context.session.cancel_token();
    std::map<std::int32_t, EncryptedSession> encrypted;
    for (auto& [node, records] : sessions.all_encrypted(cancel))
        for (EncryptedSession& record : records)
            encrypted.emplace(record.process_id, std::move(record));
    const StatisticsPrivileges rights(context.session);
    for (const ActivityRecord& session : sessions.list(cancel)) {
        if (!rights.sees(session.role)) continue;
        const auto found = encrypted.find(session.process_id);
        row.set("pid", session.process_id).set("ssl", found != encrypted.end());
        if (found != encrypted.end()) {
            const EncryptedSession& how = found->second;
            row.set("version", how.version).set("cipher", how.cipher).set("bits", how.bits);
        }
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
