#include "ddl/access/authorize.h"
#include "ddl/access/disclose.h"
#include "ddl/subscriptions/dumped_options.h"
#include "ddl/subscriptions/subscription_store.h"
#include "replication/stream/lsn.h"
#include "session/system_view_context.h"
#include "sysviews/announced_version.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/datetime/epoch.h"

// The views of subscriptions and replication origins.
namespace aerolith {
namespace {

SubscriptionStore subscription_store(SystemViewContext& context) {
    return SubscriptionStore(context.session.transaction());
}

void set_known_lsn(RowBuilder& row, std::string_view column, Lsn lsn) {
    if (lsn != 0) row.set(column, lsn_text(lsn));
}

Status for_each_subscription(
    SystemViewContext& context,
    const std::function<Status(const SubscriptionRecord&, SubscriptionStatus&)>& visit) {
    const SubscriptionStore store = subscription_store(context);
    for (const auto& subscription : TRY(store.list<SubscriptionRecord>()))
        if (auto status = TRY(store.find<SubscriptionStatus>(subscription.oid)))
            TRY(visit(subscription, *status));
    return {};
}

/// Before version 16, the default was off.
char streaming_code(SubscriptionRecord::Streaming streaming, int version) {
    using enum SubscriptionRecord::Streaming;
    return streaming == kOn ? 't' : streaming == kParallel && version >= 16 ? 'p' : 'f';
}

}  // namespace

Status produce_pg_subscription(SystemViewContext& context, RowBuilder& row) {
    for (const auto& each : TRY(subscription_store(context).list<SubscriptionRecord>())) {
        row.set("oid", each.oid)
            .set("subdbid", each.database)
            .set("subskiplsn", lsn_text(each.skip_lsn));
        row.set("subname", each.name).set("subowner", each.owner).set("subenabled", each.enabled);
        row.set("subbinary", each.binary)
            .set("substream", streaming_code(each.streaming, announced_version(context.session)))
            .set("subtwophasestate", each.two_phase ? 'p' : 'd');
        row.set("subdisableonerr", each.disable_on_error)
            .set("subconninfo", announced_version(context.session) < 17 ? dumped_connection(each)
                                                                        : each.connection);
        row.set("suborigin", each.only_local ? "none" : "any").set("subfailover", each.failover);
        row.set("subpasswordrequired", each.password_required)
            .set("subrunasowner", each.run_as_owner);
        if (!each.slot.empty()) row.set("subslotname", each.slot);
        TRY(row.set("subsynccommit", each.synchronous_commit)
                .set("subpublications", array_text(each.publications))
                .emit());
    }
    return {};
}

Status produce_pg_subscription_rel(SystemViewContext& context, RowBuilder& row) {
    return for_each_subscription(
        context, [&](const SubscriptionRecord& each, SubscriptionStatus&) -> Status {
            if (each.database != context.session.database()) return {};
            for (const auto& table :
                 TRY(subscription_store(context).list<SubscribedTable>(each.oid))) {
                if (!context.session.catalog().relation(table.table)) continue;
                row.set("srsubid", each.oid)
                    .set("srrelid", table.table)
                    .set("srsubstate", static_cast<char>(table.state));
                set_known_lsn(row, "srsublsn", table.lsn);
                TRY(row.emit());
            }
            return {};
        });
}

Status produce_pg_stat_subscription(SystemViewContext& context, RowBuilder& row) {
    return for_each_subscription(
        context, [&](const SubscriptionRecord& each, SubscriptionStatus& status) -> Status {
            if (!each.enabled || status.workers.empty())
                return row.set("subid", each.oid).set("subname", each.name).emit();
            for (const SubscriptionStatus::Worker& worker : status.workers) {
                row.set("subid", each.oid).set("subname", each.name).set("pid", worker.process_id);
                row.set("worker_type",
                        worker.table == kInvalidOid ? "apply" : "table synchronization");
                if (worker.table != kInvalidOid) row.set("relid", worker.table);
                const ApplyProgress progress =
                    worker.table == kInvalidOid ? status.progress : ApplyProgress();
                set_known_lsn(row, "received_lsn", progress.received_lsn);
                row.set_time("last_msg_send_time", progress.send_time);
                row.set_time("last_msg_receipt_time", progress.receipt_time);
                set_known_lsn(row, "latest_end_lsn", progress.applied_lsn);
                row.set_time("latest_end_time", progress.apply_time);
                TRY(row.emit());
            }
            return {};
        });
}

Status produce_pg_stat_subscription_stats(SystemViewContext& context, RowBuilder& row) {
    return for_each_subscription(context,
                                 [&](const SubscriptionRecord& each, SubscriptionStatus& status) {
                                     row.set("subid", each.oid).set("subname", each.name);
                                     row.set_time("stats_reset", status.reset_time);
                                     return row.set("apply_error_count", status.apply_errors)
                                         .set("sync_error_count", status.sync_errors)
                                         .emit();
                                 });
}

Status produce_pg_replication_origin(SystemViewContext& context, RowBuilder& row) {
    for (const auto& origin : TRY(subscription_store(context).list<OriginRecord>()))
        TRY(row.set("roident", origin.id).set("roname", origin.name).emit());
    return {};
}

Status produce_pg_replication_origin_status(SystemViewContext& context, RowBuilder& row) {
    for (const auto& origin : TRY(subscription_store(context).list<OriginRecord>())) {
        RowBuffer ignored;
        const LatestVersion version = TRY(context.session.transaction().latest(
            SubscriptionStore::key_of(OriginRecord::kTag, origin.id), ignored));
        row.set("local_id", origin.id)
            .set("external_id", origin.name)
            .set("remote_lsn", lsn_text(origin.remote_lsn));
        TRY(row.set("local_lsn", lsn_text(origin.remote_lsn == 0 ? 0 : end_lsn(version.commit)))
                .emit());
    }
    return {};
}

Status produce_subscriptions(SystemViewContext& context, RowBuilder& row) {
    return for_each_subscription(
        context, [&](const SubscriptionRecord& each, SubscriptionStatus& status) {
            const auto& databases = context.session.catalog().databases();
            row.set("subid", each.oid)
                .set("subname", each.name)
                .set("origin", each.only_local ? "none" : "any");
            if (databases.contains(each.database))
                row.set("database", databases.at(each.database)->name);
            if (each.enabled && status.job != 0)
                row.set("job", status.job)
                    .set("lag",
                         fmt::format("{} microseconds", status.lag(system_clock().wall_micros())));
            set_known_lsn(row, "applied_lsn", status.progress.applied_lsn);
            if (status.error.empty()) return row.emit();
            // The message can contain the publisher's address and the values of rows.
            const bool may_read =
                authority_of(context.session).owns(context.session.current_role(), each.owner);
            row.set("last_error", may_read ? status.error : "<insufficient privilege>");
            set_known_lsn(row, "last_error_lsn", status.error_lsn);
            row.set_time("last_error_time", status.error_time);
            return row.emit();
        });
}

Status produce_replication_conflicts(SystemViewContext& context, RowBuilder& row) {
    CatalogView& session = context.session;
    return for_each_subscription(
        context, [&](const SubscriptionRecord& each, SubscriptionStatus&) -> Status {
            if (each.database != session.database()) return {};
            for (const auto& conflict :
                 TRY(subscription_store(context).list<ConflictRecord>(each.oid))) {
                const RelationPtr table = session.catalog().relation(conflict.table);
                if (!table || !authority_of(session).owns(session.current_role(), table->owner))
                    continue;
                if (!TRY(disclose({ValueExit::kConflict, table}, context.session))) continue;
                row.set("subname", each.name)
                    .set("id", conflict.number)
                    .set("relation", conflict.table);
                row.set("conflict", conflict.kind).set("resolution", conflict.resolution);
                if (conflict.local_row) row.set("local_row", *conflict.local_row);
                if (conflict.remote_row) row.set("remote_row", *conflict.remote_row);
                if (conflict.remote_old_row) row.set("remote_old_row", *conflict.remote_old_row);
                set_known_lsn(row, "remote_lsn", conflict.lsn);
                row.set_time("remote_commit_time", conflict.remote_time);
                row.set_time("detected", conflict.detected);
                TRY(row.emit());
            }
            return {};
        });
}

}  // namespace aerolith
