#include "features/backups/restore_database.h"

#include "backup/cluster_contents.h"
#include "backup/cold_store.h"
#include "backup/incomplete_rows.h"
#include "backup/point_catalog.h"
#include "catalog/incremental_view.h"
#include "catalog/resource_groups.h"
#include "ddl/catalog/system_sequences.h"
#include "ddl/objects/database.h"
#include "features/backups/repository_jobs.h"
#include "features/support/databases/copy_database.h"
#include "features/support/databases/renumbering.h"
#include "functions/text/text_functions.h"
#include "session/state/session_context.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {
namespace {

/// All databases share the commit timestamps, so following such a backup would hide their commits from AS OF SYSTEM TIME.
bool is_in_future(const RestorePoint& point, NodeStorage& storage) {
    constexpr std::int64_t kMaxLeadMicros = 10'000'000;
    return point.until > storage.transactions().visible() &&
           point.until.wall_micros() > system_clock().wall_micros() + kMaxLeadMicros;
}

/// `what` depends on the order of its commit timestamps.
Error cannot_restore_from_future(std::string_view what) {
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot restore {} from the future into a cluster that is in use", what)
        .hint("Use RESTORE TABLE, or restore into a new node and copy the database with pg_dump.");
}

/// One database of a backup and its archive.
class BackupSource final : public DatabaseSource {
  public:
    /// `shared`: the backup's roles. `present`: those of this cluster.
    BackupSource(const RestoreTask& task, const RestorePoint& point, const PointCatalog& catalog,
                 DatabaseDescriptor database, CatalogPtr shared, CatalogPtr present,
                 bool is_from_future)
        : task_(task),
          point_(point),
          catalog_(catalog),
          database_(std::move(database)),
          shared_(std::move(shared)),
          present_(std::move(present)),
          is_from_future_(is_from_future) {}

    bool is_from_future() const override { return is_from_future_; }

    Result<DatabaseImage> read_image(SessionContext&) override {
        DatabaseImage image{database_};
        const KeySpan keys = keys_of_database(kDescriptorIndex, database_.oid);
        for (auto row = catalog_.rows().lower_bound(keys.start);
             row != catalog_.rows().end() && keys.contains(row->first); ++row)
            TRY(image.add_row(row->first, row->second));
        for (const RelationDescriptor& relation : image.relations) {
            if (is_from_future_ && view_state_storage(relation) != 0)
                return cannot_restore_from_future("an incremental view");
            if (!relation.sequence || relation.temporary) continue;
            if (const auto state =
                    TRY(catalog_.sequence({relation.oid, relation.sequence->generation})))
                image.sequences[relation.oid] = {state->last_value, state->is_called};
        }
        return image;
    }

    Result<Oid> map_role(Oid role) const override {
        const RoleDescriptor* old = shared_->role(role);
        if (!old) return error(SqlState::kUndefinedObject, "role {} is not in the backup", role);
        if (const RoleDescriptor* same = present_->find_role(old->name)) return same->oid;
        return error(SqlState::kUndefinedObject,
                     "cannot restore database \"{}\": role \"{}\" does not exist", database_.name,
                     old->name)
            .hint(fmt::format("Run CREATE ROLE {} first.", quoted_name(old->name)));
    }

    Status read_entries(std::span<const KeySpan> spans, const EntrySink& sink,
                        SessionContext& session) override {
        // Returns the first span that ends after the key.
        const auto span_at = [&](std::string_view key) {
            return std::ranges::partition_point(
                spans, [&](const KeySpan& span) { return span.end <= key; });
        };
        const auto pass_on = [&](std::string_view key, std::optional<std::string_view> row,
                                 PutKind kind) -> Status {
            const auto span = span_at(key);
            if (span == spans.end() || !span->contains(key)) return {};
            if (is_from_future_ && key.starts_with(kLedgerIndexPrefix))
                return cannot_restore_from_future("a ledger or an audit log");
            return sink(key, row, kind);
        };
        CancelToken& cancel = session.cancel_token();
        RepositoryWork work(session, task_.place, task_.keys);
        return work.look([&](const Repository& repository) -> Status {
            for (const BackupPart& part : point_.backup.parts) {
                const auto span = span_at(part.span.start);
                if (span == spans.end() || span->start >= part.span.end) continue;
                TRY(cancel.check());
                const LayeredRows rows = TRY(repository.read_part(part));
                for (const auto& [key, row] : rows.entries())
                    TRY(pass_on(key, row, PutKind::kInsertNew));
            }
            ArchiveReader reader;
            reader.change = [&](std::string_view key, std::optional<std::string_view> row) {
                return pass_on(key, row, PutKind::kReplace);
            };
            return replay_archive(repository, point_, reader, cancel);
        });
    }

    /// Restores ALTER ROLE ... IN DATABASE ... SET, for the roles that exist.
    Status finish(SessionContext& session) override {
        for (const auto& [oid, old] : shared_->roles()) {
            const auto kept =
                std::ranges::find(old->settings, database_.oid, &RoleSettings::database);
            const RoleDescriptor* same = oid < kFirstUserOid
                                             ? session.catalog().role(oid)
                                             : session.catalog().find_role(old->name);
            if (kept == old->settings.end() || !same) continue;
            RoleDescriptor changed = *same;
            changed.settings.push_back({session.database(), kept->settings});
            std::ranges::sort(changed.settings, {}, &RoleSettings::database);
            TRY(session.store().put(changed));
        }
        return {};
    }

  private:
    const RestoreTask& task_;
    const RestorePoint& point_;
    const PointCatalog& catalog_;
    const DatabaseDescriptor database_;
    const CatalogPtr shared_, present_;
    const bool is_from_future_;
};

/// Rows without a primary key, large documents and inverted indexes keep the row ids that the
/// backup's cluster gave them. This cluster must not hand out any of these from now on.
Status skip_row_ids_of(const PointCatalog& catalog, SequenceManager& sequences) {
    const std::optional<BackupSequence> used = TRY(catalog.sequence(kRowIdSequence));
    if (!used || !used->is_called) return {};
    for (SequenceState ours = TRY(sequences.state(kRowIdSequence, kRowIdOptions));
         !ours.is_called || ours.last_value < used->last_value;
         ours = TRY(sequences.state(kRowIdSequence, kRowIdOptions))) {
        // Unlike setval(), taking values cannot move the sequence back behind a concurrent caller.
        constexpr std::int64_t kMaxBlocks = 1 << 24;
        SequenceOptions options = kRowIdOptions;
        options.cache =
            std::min((used->last_value - ours.last_value) / options.increment + 1, kMaxBlocks);
        TRY(sequences.take(kRowIdSequence, options));
    }
    return {};
}

}  // namespace

Result<RestorePoint> restore_databases(const RestoreTask& task, const std::string& new_name,
                                       SessionContext& session) {
    const CatalogPtr present = session.catalog_state().current();
    std::set<std::string> names;
    for (const std::string& old_name : task.databases) {
        const std::string& name = new_name.empty() ? old_name : new_name;
        if (present->find_database(name) || !names.insert(name).second)
            return database_exists(name).hint(
                "Drop it first, or choose another name with WITH (new_db_name = '...').");
    }
    RestorePoint point;
    std::optional<PointCatalog> catalog;
    // The session's transaction keeps the lock on the repository.
    RepositoryWork work(session, task.place, task.keys);
    TRY(work.read(std::string(task.kJob), false, [&](BackupRun& run) -> Status {
        point = TRY(find_restore_point(run.repository, task.backup, task.until));
        point.accepts_incomplete = task.accepts_incomplete;
        catalog = TRY(PointCatalog::read(run, point));
        TRY(check_restorable(*catalog, session.storage()));
        for (const std::string& name : task.databases) {
            const Oid database = TRY(find_whole_database(point, *catalog, name)).oid;
            const CatalogPtr contents = TRY(catalog->of_database(database));
            const std::vector<RelationPtr> tables =
                RestoredObjects::of_databases({contents}).tables;
            if (!point.incomplete.empty()) TRY(check_complete(run, point, {tables, {database}}));
            TRY(restore_cold_objects(run, tables));
        }
        return {};
    }));
    work.send_warnings();
    std::vector<DatabaseDescriptor> databases;
    databases.reserve(task.databases.size());
    for (const std::string& name : task.databases)
        databases.push_back(TRY(find_whole_database(point, *catalog, name)));
    const CatalogPtr shared = TRY(catalog->of_database(kInvalidOid));
    const bool is_from_future = is_in_future(point, session.storage());
    if (!is_from_future)
        TRY(advance_timestamps_past(point, session.storage(), session.cancel_token()));
    TRY(skip_row_ids_of(*catalog, session.storage().sequences()));
    for (DatabaseDescriptor& database : databases) {
        BackupSource source(task, point, *catalog, database, shared, present, is_from_future);
        if (!new_name.empty()) database.name = new_name;
        TRY(map_roles(database.owner, database.acl, [&](Oid role) {
            return role < kFirstUserOid ? Result<Oid>(role) : source.map_role(role);
        }));
        if (const std::string_view group = resource_group_in(database.settings);
            !group.empty() && group != kDefaultResourceGroup &&
            !present->objects<ResourceGroupDescriptor>().find(kInvalidOid, group))
            session.notice(Severity::kWarning,
                           fmt::format("resource group \"{}\" of database \"{}\" does not exist: "
                                       "the assignment has no effect until it is created",
                                       group, database.name));
        TRY(copy_database(source, std::move(database), "RESTORE DATABASE", session));
    }
    return point;
}

}  // namespace aerolith
