#include <set>

#include "backup/backup.h"
#include "backup/cluster_contents.h"
#include "executor/catalog/catalog_store.h"
#include "executor/catalog/large_object_store.h"
#include "executor/catalog/system_sequences.h"
#include "executor/rows/table_format.h"
#include "txn/cluster_node.h"

namespace aerolith {
namespace {

KeySpan catalog_span() {
    return {index_prefix(kDescriptorIndex), prefix_end(index_prefix(kNameIndex))};
}

Error not_pristine() {
    return Error(SqlState::kObjectNotInPrerequisiteState,
                 "a backup can be restored only where nothing was ever created")
        .hint("Start a node, or a cluster, on new data directories, and restore there.");
}

/// Objects keep their OIDs and rows their keys: that is why nothing else may have had them.
class Restorer {
  public:
    Restorer(BackupRun& run, const Manifest& manifest, const RestoreHost& host)
        : run_(run), manifest_(manifest), host_(host) {}

    Status restore() {
        TRY(check_versions());
        TRY(check_pristine());
        TRY(read_catalog());
        for (const auto& [table, catalog] : tables_) TRY(host_.check_table(*table));
        TRY(restore_sequences());
        Status done = fill();
        if (done.ok()) return {};
        return done.take_error().hint(
            "Nothing of the backup is to be seen here. Restore it again on new data directories.");
    }

  private:
    using Work = std::function<Status(Transaction&, const Snapshot&)>;

    /// What `work` does not commit is rolled back. It runs again when the lead has changed under it.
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

    Status check_versions() const {
        if (manifest_.cluster_version > kNewestClusterVersion)
            return Error(SqlState::kFeatureNotSupported,
                         "a newer version of AerolithDB has taken this backup");
        if (const ClusterNode* cluster = run_.storage.cluster())
            TRY(cluster->membership().check_version(manifest_.cluster_version, "this backup"));
        // Inverted indexes know of which commits they are: those of the restore have to be later.
        if (system_clock().wall_micros() <= manifest_.snapshot.wall_micros())
            return Error(SqlState::kObjectNotInPrerequisiteState,
                         "by the clock of this node the backup is of the future");
        return {};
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
            if (TRY(run_.storage.sequences().state(kOidSequence, kOidOptions)).is_called)
                return not_pristine();
            // Large objects may be given their OIDs.
            const KeySpan large_objects = KeySpan::of_prefix(index_prefix(kLargeObjectIndex));
            if (!TRY(keys_in(large_objects, transaction, snapshot)).empty()) return not_pristine();
            first_catalog_ = TRY(keys_in(catalog_span(), transaction, snapshot));
            return {};
        });
    }

    Status write_catalog(Transaction& transaction, const Snapshot& snapshot) const {
        std::set<std::string> others = TRY(keys_in(catalog_span(), transaction, snapshot));
        if (others != first_catalog_) return not_pristine();
        for (const LayeredRows& rows : catalog_rows_) {
            for (const auto& [key, row] : rows.entries()) {
                TRY(transaction.lock_row(key, RowLockMode::kUpdate));
                TRY(transaction.put(key, row, PutKind::kReplace));
                others.erase(std::string(key));
            }
        }
        for (const std::string& key : others) {
            TRY(transaction.lock_row(key, RowLockMode::kUpdate));
            TRY(transaction.erase(key));
        }
        return {};
    }

    /// As a transaction sees it that has written it, and is then rolled back.
    Status read_catalog() {
        for (const BackupPart& part : manifest_.parts) {
            if (catalog_span().contains(part.span.start))
                catalog_rows_.push_back(TRY(run_.repository.read_part(part)));
            else
                other_parts_.push_back(&part);
        }
        return in_transaction([&](Transaction& transaction, const Snapshot& snapshot) -> Status {
            TRY(write_catalog(transaction, snapshot));
            tables_ = lasting_relations(TRY(load_catalogs(transaction, snapshot.timestamp)));
            std::erase_if(tables_, [](const auto& each) { return !each.first->has_rows(); });
            return {};
        });
    }

    /// All values up to the backup's in one step, so that no session can have got one in between.
    Status claim(SequenceId id, SequenceOptions options, std::int64_t last_value) const {
        SequenceCache cache;
        options.cache = (last_value - options.start) / options.increment + 1;
        const std::int64_t first = TRY(run_.storage.sequences().nextval(cache, id, options, {}));
        return first == options.start ? Status() : not_pristine();
    }

    /// Those of the system are the first.
    Status restore_sequences() const {
        for (const auto& [oid, generation, last_value, is_called] : manifest_.sequences) {
            const SequenceId id{oid, generation};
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

    /// Nobody knows of these keys yet: they need no locks.
    Status write_part(const BackupPart& part) const {
        if (part.entries == 0) return {};
        const LayeredRows rows = TRY(run_.repository.read_part(part));
        return in_transaction([&](Transaction& transaction, const Snapshot&) -> Status {
            for (const auto& [key, row] : rows.entries())
                TRY(transaction.put(key, row, PutKind::kInsertNew));
            // A node on its own writes a large commit as a table file, unless another comes with it.
            std::unique_lock one_at_a_time(commit_mutex_, std::defer_lock);
            if (!run_.storage.cluster()) one_at_a_time.lock();
            return transaction.commit();
        });
    }

    Status fill() const {
        for (const auto& [table, catalog] : tables_) TRY(host_.place_table(*table, *catalog));
        TRY(run_.for_each_part(other_parts_.size(),
                               [&](std::size_t part) { return write_part(*other_parts_[part]); }));
        return in_transaction([&](Transaction& transaction, const Snapshot& snapshot) -> Status {
            TRY(write_catalog(transaction, snapshot));
            return host_.commit_catalog(transaction);
        });
    }

    BackupRun& run_;
    const Manifest& manifest_;
    const RestoreHost& host_;
    std::set<std::string> first_catalog_;  // its keys
    std::vector<LayeredRows> catalog_rows_;
    std::vector<const BackupPart*> other_parts_;
    std::vector<std::pair<RelationPtr, CatalogPtr>> tables_;
    mutable std::mutex commit_mutex_;
};

}  // namespace

Status restore_backup(BackupRun& run, const Manifest& manifest, const RestoreHost& host) {
    return Restorer(run, manifest, host).restore();
}

}  // namespace aerolith
