#include "features/time_series/retention.h"

#include "catalog/native_code.h"
#include "ddl/access/authorize.h"
#include "features/support/stream_jobs.h"
#include "functions/datetime/zone_arithmetic.h"
#include "planner/bind/partition_choice.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/deparse/catalog_names.h"
#include "planner/logical/make.h"
#include "planner/rules/rule.h"
#include "replication/views/view_header.h"
#include "types/boolean/boolean.h"
#include "types/datetime/calendar.h"

namespace aerolith {
namespace {

bool reads_relation(const RelationDescriptor& view, Oid relation) {
    return std::ranges::count(view.query->uses, relation, &ObjectUse::object) > 0;
}

/// Returns the view's column that is a time_bucket() of the table's key, with the start of the bucket that contains `time`.
Result<KeptRows> bucket_at(const RelationDescriptor& view, const RelationDescriptor& table,
                           const Value& time, SessionContext& session) {
    BindEnvironment environment = session.bind_environment();
    PartitionChoice unexpanded;
    environment.role = view.owner;
    environment.partitions = &unexpanded;
    const BoundStatement bound = TRY(bind_stored_statement(*view.query, environment));
    const LogicalOp* below = bound.plan.get();
    while (below->kind == LogicalKind::kProject || below->kind == LogicalKind::kFilter)
        below = &below->child();
    for (std::size_t i = 0; i < bound.fields.size() && below->kind == LogicalKind::kAggregate &&
                            bound.plan->kind == LogicalKind::kProject;
         ++i) {
        ExprPtr bucket = make_column(bound.fields[i].id, bound.fields[i].type);
        substitute_items(bucket, bound.plan->as<LogicalProject>().items);
        if (bucket->kind != ExprKind::kColumn) continue;
        substitute_items(bucket, below->as<LogicalAggregate>().groups);
        const Routine* routine =
            bucket->kind == ExprKind::kFunction ? bucket->call().function->routine : nullptr;
        if (!routine || !routine->native || routine->native->name() != "time_bucket" ||
            bucket->children[1]->kind != ExprKind::kColumn)
            continue;
        const std::vector<OutputColumn> input = typed_output_columns(below->child());
        const auto column =
            std::ranges::find(input, bucket->children[1]->column(), &OutputColumn::id);
        if (column->name != table.column(time_key(table)->number).name ||
            column->type.oid != time.type().oid)
            continue;
        bucket->children[1] = make_constant(time);
        fold_expression(bucket, session.eval());
        if (bucket->is_non_null_constant())
            return KeptRows{view.columns[i].number, time_of(bucket->value())};
    }
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot keep the rows of view \"{}\" for the dropped partitions of \"{}\"",
                 view.name, table.name)
        .detail(
            "None of its columns is a grouping key that applies time_bucket() to the partition "
            "key.")
        .hint(
            "Use ALTER MATERIALIZED VIEW ... RESET (keep_dropped) to let the view lose these "
            "rows.");
}

Status check_view_is_maintained(const RelationDescriptor& view, SessionContext& session) {
    for (const StoredJob& job : TRY(JobTable(session.storage().transactions()).list()))
        if (job.table == view.oid && job.record.kind == kIncrementalViewJob &&
            !job.record.has_ended() &&
            (job.record.state == JobState::kPaused || !job.progress.empty()))
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "incremental view \"{}\" is not being maintained", view.name)
                .hint("See its state and error in aerolith.incremental_views.");
    return {};
}

}  // namespace

std::vector<RelationPtr> partitions_within(const RelationDescriptor& table, TimeRange range,
                                           const Catalog& catalog) {
    std::map<__int128, RelationPtr> found;
    for (const Oid oid : catalog.children(table.oid)) {
        const RelationPtr partition = catalog.relation(oid);
        const std::optional<TimeRange> own = time_range(*partition, time_key(table)->type);
        if (own && own->low >= range.low && own->high <= range.high) found[own->low] = partition;
    }
    std::vector<RelationPtr> partitions;
    for (auto& [low, partition] : found) partitions.push_back(std::move(partition));
    return partitions;
}

Result<std::int64_t> time_before(std::int64_t now, Interval age, Type type,
                                 const FormatSettings& format) {
    const Zone zone = session_zone(format);
    if (age.microseconds == INT64_MIN || age.days == INT32_MIN || age.months == INT32_MIN)
        return Error(SqlState::kDatetimeFieldOverflow, "interval out of range");
    const std::int64_t time =
        TRY(add_interval_in_zone(now, {-age.microseconds, -age.days, -age.months}, zone));
    if (type.oid == type_oid::kTimestamptz || is_infinite_timestamp(time)) return time;
    return type.oid == type_oid::kDate ? floor_div(zone.to_local(time), kMicrosPerDay)
                                       : zone.to_local(time);
}

Status await_view(const RelationPtr& view, SessionContext& session) {
    if (session.transaction().has_writes())
        return error(SqlState::kActiveSqlTransaction,
                     "cannot wait for incremental view \"{}\" in a transaction that has written",
                     view->name)
            .hint("Commit first.");
    const CatalogPtr catalog = session.catalog_state().current();
    for (const auto& [oid, inner] : catalog->incremental_views())
        if (reads_relation(*view, oid)) TRY(await_view(inner, session));
    TransactionManager& transactions = session.storage().transactions();
    const auto slot = transactions.attach_session(0, &session.cancel_token());
    for (std::optional<Timestamp> goal;;) {
        const auto reader = transactions.begin(*slot, {.read_only = true});
        const Snapshot snapshot = TRY(reader->begin_statement());
        goal = goal.value_or(snapshot.timestamp);
        TRY(session.catalog_state().load());
        const RelationPtr current = session.catalog().relation(view->oid);
        if (!current || !is_maintained_view(*current))
            return error(SqlState::kWrongObjectType, "\"{}\" is not a populated incremental view",
                         view->name);
        if (TRY(read_view_header(*current, *reader, snapshot)).exact_at >= *goal) return {};
        TRY(check_view_is_maintained(*current, session));
        TRY(rest_job(std::chrono::milliseconds(20), session));
    }
}

Result<std::vector<std::string>> drop_partitions(Oid oid, TimeRange range,
                                                 SessionContext& session) {
    const CatalogPtr catalog = session.catalog_state().current();
    const RelationPtr table = catalog->relation(oid);
    std::vector<std::string> names;
    std::vector<RelationPtr> partitions = partitions_within(*table, range, *catalog);
    if (partitions.empty()) return names;
    std::map<Oid, KeptRows> views;
    const Value end = time_value({time_key(*table)->type.oid}, range.high);
    for (const auto& [id, view] : catalog->incremental_views()) {
        // The view of another role must not be able to block the retention.
        if (!reads_relation(*view, oid) ||
            !parse_boolean_word(view->option("keep_dropped")).value_or(false) ||
            !authority_of(session).owns(view->owner, table->owner))
            continue;
        if (range.low > -TimeRange::kUnbounded || end.is_null())
            return error(SqlState::kFeatureNotSupported,
                         "view \"{}\" can keep its rows only for the oldest partitions of \"{}\"",
                         view->name, table->name)
                .hint(
                    "Use only older_than. To remove the rows from the view too, use DROP TABLE on "
                    "the partitions.");
        views[id] = TRY(bucket_at(*view, *table, end, session));
        if (const std::optional<TimeRange> last = time_range(*partitions.back(), end.type());
            views[id].before < last->high)
            session.notice(Severity::kNotice,
                           "keeping the partitions of \"{}\" that share a time bucket of view "
                           "\"{}\" with newer rows",
                           table->name, view->name);
        range.high = std::min<__int128>(range.high, views[id].before);
    }
    partitions = partitions_within(*table, range, *catalog);
    if (partitions.empty()) return names;
    // Later buckets stay live, so each view keeps only the buckets that lose rows.
    const Value last = time_value(end.type(), time_range(*partitions.back(), end.type())->high - 1);
    for (auto& [id, kept] : views) {
        kept.before = TRY(bucket_at(*catalog->relation(id), *table, last, session)).before + 1;
        for (const RelationPtr& partition : partitions)
            TRY(session.transaction().lock_relation(partition->oid, RelationLockMode::kShare));
        TRY(await_view(catalog->relation(id), session));
    }
    TRY(session.lock_latest(oid, RelationLockMode::kAccessExclusive));
    for (auto& [id, kept] : views) {
        const RelationPtr view = TRY(session.lock_latest(id, RelationLockMode::kAccessExclusive));
        if (!view || !is_maintained_view(*view)) continue;
        RelationDescriptor changed = *view;
        kept.before = std::max(kept.before, kept_rows(*view).value_or(kept).before);
        set_kept_rows(changed, kept);
        TRY(session.save(changed));
    }
    for (const RelationPtr& partition : partitions) {
        const RelationPtr current = session.catalog().relation(partition->oid);
        if (!current || current->parents != partition->parents) continue;
        names.push_back(CatalogNames{session.catalog(), {}}.relation(partition->oid));
        TRY(session.run_script(
            fmt::format("DROP {}TABLE {}", partition->server ? "FOREIGN " : "", names.back())));
    }
    return names;
}

}  // namespace aerolith
