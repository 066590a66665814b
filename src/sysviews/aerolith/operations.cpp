#include "catalog/authority.h"
#include "ddl/catalog/catalog_view.h"
#include "runtime/job_names.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/datetime/epoch.h"

namespace aerolith {

/// An error may quote rows, so only superusers see it. A target that is the location of a backup is
/// hidden like the setting aerolith.backup_to.
Status produce_jobs(SystemViewContext& context, RowBuilder& row) {
    CatalogView& session = context.session;
    const AccessChecker authority(session.catalog(), session.database());
    const bool all = authority.is_superuser(session.current_role());
    const bool sees_targets = authority.acts_as(session.current_role(), kReadAllSettingsRole);
    for (const auto& [node, jobs] :
         context.session.parts().cluster_sessions.all_jobs(session.cancel_token())) {
        for (const JobRecord& job : jobs) {
            row.set("node", node).set("job", job.number).set("kind", job.kind);
            if (sees_targets || job.target.find('/') == std::string::npos)
                row.set("target", job.target);
            row.set("state", name_of(job.state));
            row.set("started", job.started - kUnixMicrosAt2000);
            row.set_time("finished", job.finished);
            row.set("done", job.done);
            if (job.total != 0) row.set("total", job.total);
            if (!job.error.empty() && all) row.set("error", job.error);
            TRY(row.emit());
        }
    }
    return {};
}

Status produce_node_metrics(SystemViewContext& context, RowBuilder& row) {
    CatalogView& session = context.session;
    for (const auto& [node, metrics] :
         context.session.parts().cluster_sessions.all_metrics(session.cancel_token())) {
        for (const NodeMetric& metric : metrics) {
            row.set("node", node).set("name", metric.name).set("value", metric.value);
            if (!metric.label.empty()) row.set("label", metric.label);
            if (!metric.unit.empty()) row.set("unit", metric.unit);
            TRY(row.set("help", metric.help).emit());
        }
    }
    return {};
}

}  // namespace aerolith
