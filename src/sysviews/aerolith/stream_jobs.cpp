#include "catalog/authority.h"
#include "catalog/exits.h"
#include "catalog/references.h"
#include "ddl/catalog/catalog_view.h"
#include "ddl/statement_context.h"
#include "jobs/job_table.h"
#include "replication/feeds/feed_definition.h"
#include "replication/feeds/sink_address.h"
#include "replication/views/view_header.h"
#include "runtime/job_names.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

Result<std::vector<StoredJob>> unfinished_jobs_of(std::string_view kind, CatalogView& session) {
    std::vector<StoredJob> found = TRY(JobTable(session.storage().transactions()).list());
    std::erase_if(found, [&](const StoredJob& job) {
        return job.record.kind != kind || job.record.has_ended() ||
               job.origin.database != session.database();
    });
    return found;
}

/// Writes the audit records for showing the error of a job that reads `pending`, which are tables or views. The job has
/// already applied its owner's masks to the text.
Status report_job_error(std::vector<Oid> pending, StatementContext& session) {
    std::vector<Disclosure> quoted;
    for (std::set<Oid> seen; !pending.empty();) {
        const RelationPtr relation = session.catalog().relation(pending.back());
        pending.pop_back();
        if (!relation || !seen.insert(relation->oid).second) continue;
        quoted.push_back({ValueExit::kError, relation});
        if (!relation->has_query()) continue;
        for (const Oid used : references_of(relation->oid, session.catalog()).in_trees)
            pending.push_back(used);
    }
    return session.report_disclosures(quoted);
}

}  // namespace

/// An error may quote rows or name the sink, so only the owner sees either.
Status produce_changefeeds(SystemViewContext& context, RowBuilder& row) {
    CatalogView& session = context.session;
    const AccessChecker authority(session.catalog(), session.database());
    for (const StoredJob& job : TRY(unfinished_jobs_of(kChangefeedJob, session))) {
        const auto feed = TRY(decode_stored_fields<FeedDefinition>(job.task));
        const auto progress = TRY(decode_stored_fields<FeedProgress>(job.progress));
        std::vector<std::string> topics;
        for (const FeedTable& table : feed.tables) topics.push_back(table.topic);
        row.set("job", job.record.number)
            .set("owner", job.origin.role)
            .set("topics", array_text(topics));
        row.set("state", name_of(job.record.state)).set("messages", progress.messages);
        if (!feed.name.empty()) row.set("name", feed.name);
        if (!progress.scan_from)
            row.set("resolved", progress.position.value)
                .set("resolved_time", progress.position.wall_micros() - kUnixMicrosAt2000);
        if (authority.owns(session.current_role(), job.origin.role)) {
            const SinkAddress sink = TRY(SinkAddress::parse(feed.sink.value_or("")));
            row.set("sink", sink.shown());
            if (!progress.error.empty()) {
                std::vector<Oid> tables;
                for (const FeedTable& table : feed.tables) tables.push_back(table.rows.table);
                TRY(report_job_error(std::move(tables), context.session));
                row.set("error", progress.error);
            }
        }
        TRY(row.emit());
    }
    return {};
}

/// The headers are read at the statement's snapshot, so that they describe the rows that the statement sees.
Status produce_incremental_views(SystemViewContext& context, RowBuilder& row) {
    CatalogView& session = context.session;
    const CatalogPtr catalog = context.session.catalog_state().current();
    const AccessChecker authority(*catalog, session.database());
    const Snapshot snapshot =
        context.session.frame().snapshot.value_or(session.transaction().snapshot());
    const std::vector<StoredJob> stored = TRY(unfinished_jobs_of(kIncrementalViewJob, session));
    for (const auto& [oid, view] : catalog->relations()) {
        if (view_state_storage(*view) == 0) continue;
        const ViewHeader header = TRY(read_view_header(*view, session.transaction(), snapshot));
        row.set("view", oid).set("rebuilds", header.rebuilds);
        if (header.exact_at.value != 0)
            row.set("exact_at", header.exact_at.value)
                .set("exact_time", header.exact_at.wall_micros() - kUnixMicrosAt2000);
        const auto job = std::ranges::find(stored, oid, &StoredJob::table);
        if (job == stored.end()) {
            row.set("state", view->populated ? "waiting" : "unpopulated");
        } else {
            row.set("job", job->record.number).set("state", name_of(job->record.state));
            if (!job->progress.empty() && authority.owns(session.current_role(), view->owner)) {
                TRY(report_job_error({oid}, context.session));
                row.set("error", job->progress);
            }
        }
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
