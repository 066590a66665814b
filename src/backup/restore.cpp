#include <set>

#include "backup/backup.h"
#include "backup/cluster_contents.h"
#include "backup/cold_store.h"
#include "backup/incomplete_rows.h"
#include "backup/part_writer.h"
#include "backup/point_catalog.h"
#include "backup/written_version.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/large_object_store.h"
#include "ddl/catalog/system_sequences.h"
#include "executor/rows/table_format.h"
#include "runtime/failpoint.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/cleanup/slot_holds.h"
#include "txn/node/cluster_node.h"
#include "txn/sequences/sequence_manager.h"
#include "txn/writes/unlogged_load.h"

namespace aerolith {
namespace {

Error not_pristine() {
    return Error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot restore the backup: objects have already been created in this cluster")
        .hint(
            "Start a node or cluster with new data directories and restore there. RESTORE DATABASE "
            "and RESTORE TABLE also work in a cluster that is in use.");
}

Error out_of_scope(const Manifest& backup) {
    return error(SqlState::kObjectNotInPrerequisiteState, "this backup contains only {}",
                 backup.scope);
}

class BackupRows final : public SortedRun {
  public:
    explicit BackupRows(LayeredRows rows) : rows_(std::move(rows)) {}
    Status read(const Reader& visit) const override {
        for (const auto& [key, row] : rows_.entries()) TRY(visit(key, row));
        return {};
    }
    std::size_t count() const override { return rows_.entries().size(); }
    std::size_t bytes() const override { return rows_.bytes(); }

  private:
    const LayeredRows rows_;
};

struct RestoreProgress {
    std::string backup;  // with `until`, pins the restore point even if newer backups appear
    std::optional<Timestamp> until;
    // Catalog keys before the restore; empty until the cluster is claimed
    std::set<std::string> first_catalog;
    std::uint64_t batches = 0;  // number of batches written

    void fields(auto& archive) { archive(backup, until, first_catalog, batches); }
};

/// Objects keep their OIDs and rows keep their keys, which is why the cluster must never have allocated any.
class Restorer {
  public:
    Restorer(BackupRun& run, const RestorePoint& point, const PointCatalog& catalog,
             const RestoreHost& host, DurableJob& job, RestoreProgress progress)
        : run_(run),
          point_(point),
          manifest_(point.backup),
          catalog_(catalog),
          host_(host),
          job_(job),
          progress_(std::move(progress)) {}

    Status restore(const std::vector<std::string>& databases) {
        TRY(check_restorable(catalog_, run_.storage));
        TRY(choose_databases(databases));
        const bool is_claimed = !progress_.first_catalog.empty();
        if (!is_claimed) TRY(check_pristine());
        TRY(read_catalog());
        TRY(check_complete(run_, point_, RestoredObjects::of_databases(catalogs_)));
        for (const auto& [table, catalog] : tables_) TRY(host_.check_table(*table));
        TRY(restore_cold_objects(run_, RestoredObjects::of_databases(catalogs_).tables));
        TRY(advance_timestamps_past(point_, run_.storage, run_.cancel));
        if (!is_claimed) TRY(postpone_audit_records());
        if (!is_claimed) TRY(restore_sequences());
        TRY(job_.save(progress_));
        Status done = fill();
        if (done.ok()) return {};
        return done.take_error().hint(
            "No restored data is visible in this cluster. Restore the backup again using new data "
            "directories.");
    }

  private:
    using Work = std::function<Status(Transaction&, const Snapshot&)>;

    /// Runs `work` in a transaction, which is rolled back unless `work` commits it. Retries after a leader change.
    Status in_transaction(const Work& work) const {
        constexpr int kAttempts = 10;
        TransactionManager& transactions = run_.storage.transactions();
        const std::unique_ptr<SessionSlot> slot = transactions.attach_session(0, &run_.cancel);
        for (int attempt = 1;; ++attempt) {
            const std::unique_ptr<Transaction> transaction = transactions.begin(*slot);
            Status done = work(*transaction, TRY(transaction->begin_statement()));
            if (done.ok() || done.error().state() != SqlState::kSerializationFailure ||
                attempt == kAttempts)
                return done;
        }
    }

    Status choose_databases(const std::vector<std::string>& names) {
        if (names.empty() && !manifest_.scope.empty()) return out_of_scope(manifest_);
        for (const std::string& name : names)
            databases_[TRY(find_whole_database(point_, catalog_, name)).oid] = name;
        return {};
    }

    /// Checks that each existing database either matches a chosen one in both OID and name, or in neither.
    Status check_databases(const Catalog& shared) const {
        for (const auto& [oid, name] : databases_)
            for (const auto& [known, database] : shared.databases())
                if ((known == oid) != (database->name == name))
                    return error(SqlState::kDuplicateDatabase,
                                 "cannot restore database \"{}\": it conflicts with existing "
                                 "database \"{}\"",
                                 name, database->name)
                        .hint("Use RESTORE CLUSTER to restore it.");
        return {};
    }

    /// Returns false if `key` is a system row of a database that is not being restored.
    bool is_chosen(std::string_view key) const {
        const std::optional<Oid> database = database_of_key(key);
        if (databases_.empty() || !database) return true;
        if (*database != kInvalidOid) return databases_.contains(*database);
        if (key[sizeof(IndexId) + sizeof(Oid)] != static_cast<char>(ObjectClass::kDatabase))
            return true;
        return std::ranges::any_of(databases_, [&](const auto& each) {
            return is_key_of_database(key, each.first, each.second);
        });
    }

    Result<std::set<std::string>> keys_in(const KeySpan& span, Transaction& transaction,
                                          const Snapshot& snapshot) const {
        std::set<std::string> keys;
        TRY(scan_entries(transaction, snapshot, span, run_.cancel,
                         [&](std::string_view key, std::string_view) -> Result<bool> {
                             keys.emplace(key);
                             return true;
                         }));
        return keys;
    }

    Status check_pristine() {
        return in_transaction([&](Transaction& transaction, const Snapshot& snapshot) -> Status {
            if (TRY(has_created_objects(run_.storage))) return not_pristine();
            // A large object can be created with an explicit OID, without using the OID sequence.
            const KeySpan large_objects = KeySpan::of_prefix(index_prefix(kLargeObjectIndex));
            if (!TRY(keys_in(large_objects, transaction, snapshot)).empty()) return not_pristine();
            progress_.first_catalog = TRY(keys_in(catalog_span_, transaction, snapshot));
            return check_databases(*TRY(load_catalogs(transaction, snapshot.timestamp)).front());
        });
    }

    /// A new cluster can already have audit records. Gives them the newest commit timestamps, so that they follow the
    /// restored entries of the same ledger. That is impossible once they are sealed.
    Status postpone_audit_records() const {
        return in_transaction([&](Transaction& transaction, const Snapshot& snapshot) -> Status {
            std::vector<std::pair<std::string, std::string>> heads;
            TRY(scan_entries(
                transaction, snapshot, KeySpan::of_prefix(kLedgerIndexPrefix), run_.cancel,
                [&](std::string_view key, std::string_view row) -> Result<bool> {
                    const auto kind = static_cast<LedgerRow>(key[kLedgerKeyPrefixBytes - 1]);
                    if (!is_chosen(key)) return true;
                    if (kind == LedgerRow::kSize)
                        return not_pristine().detail("A ledger checkpoint has been taken.");
                    if (kind == LedgerRow::kHead) heads.emplace_back(key, row);
                    return true;
                }));
            for (const auto& [key, row] : heads) {
                TRY(transaction.lock_row(key, RowLockMode::kUpdate));
                TRY(transaction.erase(key));
            }
            std::uint64_t commit = snapshot.timestamp.value - heads.size();
            for (const auto& [key, row] : heads)
                TRY(transaction.put(ledger_key(*database_of_key(key), LedgerRow::kHead, ++commit),
                                    row, PutKind::kReplace));
            return transaction.commit();
        });
    }

    Status write_catalog(Transaction& transaction, const Snapshot& snapshot) const {
        std::set<std::string> others = TRY(keys_in(catalog_span_, transaction, snapshot));
        if (others != progress_.first_catalog) return not_pristine();
        for (const auto& [key, row] : catalog_.rows()) {
            if (!is_chosen(key)) continue;
            TRY(transaction.lock_row(key, RowLockMode::kUpdate));
            TRY(transaction.put(key, row, PutKind::kReplace));
            others.erase(key);
        }
        for (const std::string& key : others) {
            if (!is_chosen(key)) continue;
            TRY(transaction.lock_row(key, RowLockMode::kUpdate));
            TRY(transaction.erase(key));
        }
        return {};
    }

    /// Decodes the restored catalog by writing it in a transaction, loading it and rolling back.
    Status read_catalog() {
        return in_transaction([&](Transaction& transaction, const Snapshot& snapshot) -> Status {
            TRY(write_catalog(transaction, snapshot));
            catalogs_ = TRY(load_catalogs(transaction, snapshot.timestamp));
            storages_ = storages_of(catalogs_);
            tables_ = permanent_relations(catalogs_);
            std::erase_if(tables_, [](const auto& each) { return !each.first->has_rows(); });
            return {};
        });
    }

    /// Returns whether `key` belongs to a non-catalog storage that exists at the restore point.
    bool is_wanted_storage(std::string_view key) const {
        return !catalog_span_.contains(key) && storages_.contains(load_big<IndexId>(key.data()));
    }

    /// Allocates all values up to `last_value` in one step, so that no session can take one in between.
    Status claim(SequenceId id, SequenceOptions options, std::int64_t last_value) const {
        SequenceCache cache;
        options.cache = (last_value - options.start) / options.increment + 1;
        const std::int64_t first = TRY(run_.storage.sequences().nextval(cache, id, options, {}));
        return first == options.start ? Status() : not_pristine();
    }

    /// The system sequences come first.
    Status restore_sequences() const {
        for (const auto& [id, start] : sequences_of(catalogs_)) {
            const std::optional<BackupSequence> state = TRY(catalog_.sequence(id));
            if (!state) continue;
            const auto [oid, generation, last_value, is_called] = *state;
            SequenceCache cache;
            if (id != kOidSequence && id != kRowIdSequence)
                TRY(run_.storage.sequences().setval(cache, id, {.min = INT64_MIN}, last_value,
                                                    is_called, {}));
            else if (is_called)
                TRY(claim(id, id == kOidSequence ? kOidOptions : kRowIdOptions, last_value));
            TRY(run_.cancel.check());
        }
        return {};
    }

    /// Groups the parts into batches, each of which is written at once.
    std::vector<std::vector<const BackupPart*>> batches_of_parts() const {
        std::vector<std::vector<const BackupPart*>> batches;
        std::uint64_t bytes = 0;
        for (const BackupPart& part : manifest_.parts) {
            if (part.entries == 0 || !is_wanted_storage(part.span.start)) continue;
            if (batches.empty() || bytes >= 2 * PartWriter::kPartBytes) {
                batches.emplace_back();
                bytes = 0;
            }
            batches.back().push_back(&part);
            bytes += part.layers.front().plain_bytes;
        }
        return batches;
    }

    /// Bypasses the log: the rows can be loaded from the backup again.
    Status load_parts(const std::vector<const BackupPart*>& parts) const {
        UnloggedLoad load(run_.storage.store(), run_.storage.transactions().visible());
        for (const BackupPart* part : parts) {
            const LayeredRows rows = TRY(run_.repository.read_part(*part));
            for (const auto& [key, row] : rows.entries()) TRY(load.put(key, row));
        }
        return in_transaction([&](Transaction& transaction, const Snapshot&) -> Status {
            TRY(job_.guard(transaction));
            return load.finish();
        });
    }

    /// The keys are not visible to other transactions yet, so they need no locks. System storages are readable.
    Status write_parts(const std::vector<const BackupPart*>& parts) const {
        const auto is_system = [](const BackupPart* part) {
            return is_system_storage(load_big<IndexId>(part->span.start.data()));
        };
        if (!run_.storage.cluster() && std::ranges::none_of(parts, is_system))
            return load_parts(parts);
        return in_transaction([&](Transaction& transaction, const Snapshot&) -> Status {
            for (const BackupPart* part : parts) {
                LayeredRows rows = TRY(run_.repository.read_part(*part));
                if (rows.entries().empty()) continue;
                if (!database_of_key(rows.entries().front().key)) {
                    TRY(transaction.put_run(part->span,
                                            std::make_unique<BackupRows>(std::move(rows))));
                    continue;
                }
                for (const auto& [key, row] : rows.entries())
                    if (is_chosen(key)) TRY(transaction.put(key, row, PutKind::kReplace));
            }
            TRY(job_.guard(transaction));
            return transaction.commit();
        });
    }

    /// Replays the archive. Changes are buffered, so only some versions of a frequently updated key are written.
    Status replay_rows() const {
        constexpr std::size_t kGatheredBytes = 32 << 20, kBytesOfEntry = 128;
        std::map<std::string, std::optional<std::string>> gathered;
        std::size_t bytes = 0;
        const Work write = [&](Transaction& transaction, const Snapshot&) -> Status {
            for (const auto& [key, row] : gathered)
                TRY(row ? transaction.put(key, *row, PutKind::kReplace) : transaction.erase(key));
            TRY(job_.guard(transaction));
            return transaction.commit();
        };
        ArchiveReader reader;
        reader.begin_file = [&](const ArchiveFile&) {
            run_.job.advance();
            return Status();
        };
        reader.change = [&](std::string_view key, std::optional<std::string_view> row) -> Status {
            if (!is_wanted_storage(key) || !is_chosen(key)) return {};
            gathered[std::string(key)] = row;
            bytes += key.size() + row.value_or("").size() + kBytesOfEntry;
            if (bytes < kGatheredBytes) return {};
            TRY(in_transaction(write));
            gathered.clear();
            bytes = 0;
            return {};
        };
        if (!point_.windows.empty()) run_.job.progress(0, point_.windows.size());
        TRY(replay_archive(run_.repository, point_, reader, run_.cancel));
        return in_transaction(write);
    }

    /// Safe to repeat after a restart: a rewritten batch has the same rows, and replaying the archive from its
    /// beginning gives the same result.
    Status fill() {
        if (progress_.batches == 0)
            for (const auto& [table, catalog] : tables_) TRY(host_.place_table(*table, *catalog));
        const auto batches = batches_of_parts();
        TRY(run_.for_each_part(
            batches.size(), [&](std::size_t i) { return write_parts(batches[i]); },
            progress_.batches,
            [&](std::size_t done) {
                progress_.batches = done;
                return job_.checkpoint(progress_);
            }));
        TRY(failpoint("restore.data_written", run_.cancel));
        progress_.batches = batches.size();
        TRY(job_.save(progress_));
        TRY(replay_rows());
        // A backup taken before this commit lacks the still invisible rows, so it must not be rolled forward with the
        // archive.
        TRY(begin_timeline(run_.storage));
        TRY(in_transaction([&](Transaction& transaction, const Snapshot& snapshot) -> Status {
            TRY(write_catalog(transaction, snapshot));
            // Their consumers would silently miss the restored rows.
            for (const SlotHold& slot : TRY(read_slot_holds(run_.storage.store())))
                TRY(erase_slots_of(slot.database, transaction, run_.storage.store()));
            TRY(job_.finish_with(transaction));
            return host_.commit_catalog(transaction);
        }));
        (void)begin_timeline(run_.storage);
        return {};
    }

    BackupRun& run_;
    const RestorePoint& point_;
    const Manifest& manifest_;
    const PointCatalog& catalog_;
    const RestoreHost& host_;
    DurableJob& job_;
    RestoreProgress progress_;
    const KeySpan catalog_span_ = PointCatalog::span();
    std::map<Oid, std::string> databases_;  // empty for all
    std::vector<CatalogPtr> catalogs_;
    std::set<IndexId> storages_;
    std::vector<std::pair<RelationPtr, CatalogPtr>> tables_;
};

}  // namespace

Result<bool> has_created_objects(NodeStorage& storage) {
    return TRY(storage.sequences().state(kOidSequence, kOidOptions)).is_called;
}

Status check_restorable(const PointCatalog& catalog, NodeStorage& storage) {
    if (const std::uint32_t version = TRY(written_version(storage));
        version < catalog.cluster_version())
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot restore a backup of version {} into a cluster at version {}",
                     catalog.cluster_version(), version)
            .hint("Upgrade all nodes, then run ALTER CLUSTER SET version TO latest.");
    return {};
}

Status advance_timestamps_past(const RestorePoint& point, NodeStorage& storage,
                               CancelToken& cancel) {
    Status advanced = storage.transactions().commits().advance_past(point.until, cancel);
    if (advanced.ok() || advanced.error().state() != SqlState::kInvalidParameterValue)
        return advanced;
    return Error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot restore a backup from the future in byzantine mode")
        .hint("Run ALTER CLUSTER SET replication TO crash, restore, and change the mode back.");
}

Result<DatabaseDescriptor> find_whole_database(const RestorePoint& point,
                                               const PointCatalog& catalog, std::string_view name) {
    DatabaseDescriptor database = TRY(catalog.find_database(name));
    const Manifest& backup = point.backup;
    if (!backup.scope.empty() && std::ranges::count(backup.databases, database.oid) == 0)
        return out_of_scope(backup);
    return database;
}

Result<RestorePoint> restore_backup(BackupRun& run, const RestoreTask& task, DurableJob& job,
                                    const RestoreHost& host) {
    RestoreProgress progress{task.backup, task.until};
    TRY(job.read_progress(progress));
    RestorePoint point = TRY(find_restore_point(run.repository, progress.backup, progress.until));
    point.accepts_incomplete = task.accepts_incomplete;
    progress.backup = point.backup.name;
    progress.until = point.windows.empty() ? std::nullopt : std::optional(point.until);
    const PointCatalog catalog = TRY(PointCatalog::read(run, point));
    TRY(Restorer(run, point, catalog, host, job, std::move(progress)).restore(task.databases));
    return point;
}

}  // namespace aerolith
