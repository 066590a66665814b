#include "backup/backup.h"
#include "backup/cluster_contents.h"
#include "backup/part_writer.h"
#include "catalog/inheritance.h"
#include "cluster/cluster_version.h"
#include "executor/catalog/catalog_store.h"
#include "executor/rows/table_format.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith {
namespace {

class BackupTaker {
  public:
    BackupTaker(BackupRun& run, const BackupScope& scope) : run_(run), scope_(scope) {}

    Result<Manifest> take(bool is_full) {
        const std::vector<std::string> names = TRY(run_.repository.backups());
        if (!names.empty()) TRY(read_previous(names.back(), is_full));
        if (scope_.text.empty()) manifest_.timeline = TRY(timeline_of(run_.storage));
        manifest_.scope = scope_.text;
        if (scope_.tables.empty())
            manifest_.databases.assign(scope_.databases.begin(), scope_.databases.end());
        TRY(choose_moment());
        if (!names.empty() && manifest_.name <= names.back())
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "backup \"{}\" is not older than this one would be", names.back())
                .hint("Look at the clock of this node, and of the one that took it.");
        TRY(write_parts(TRY(plan_spans())));
        // A node that takes over another's state ends its sessions: rows may have been missed.
        TRY(run_.cancel.check());
        TRY(run_.repository.write_manifest(manifest_));
        return std::move(manifest_);
    }

  private:
    /// What one thread does at a time.
    struct Span {
        KeySpan keys;
        const BackupPart* previous = nullptr;
    };

    Status read_previous(const std::string& name, bool is_full) {
        Result<Manifest> read = run_.repository.read_manifest(name);
        if (read.ok()) TRY(check_same_scope(*read, scope_));
        if (is_full) return {};
        if (read.ok())
            previous_ = std::move(read->parts);
        else
            run_.warnings.push_back("this backup is a full one: " + read.error().message());
        return {};
    }

    Status choose_moment() {
        constexpr int kAttempts = 100;
        for (int attempt = 0; attempt < kAttempts; ++attempt) {
            manifest_.taken_at = system_clock().wall_micros() / 1000 * 1000;
            manifest_.name = backup_name(manifest_.taken_at);
            manifest_.cluster_version = kNewestClusterVersion;
            transaction_.reset();
            transaction_ = transactions_.begin(
                *slot_, {.isolation = IsolationLevel::kRepeatableRead, .read_only = true});
            snapshot_ = TRY(transaction_->begin_statement());
            manifest_.snapshot = snapshot_.timestamp;
            catalogs_ = TRY(load_catalogs(*transaction_, snapshot_.timestamp, scope_.databases));
            if (catalogs_.size() < scope_.databases.size()) return dropped_meanwhile();
            if (!TRY(read_sequences())) continue;
            if (!TRY(read_prepared_transactions(run_.storage.store())).empty())
                run_.warnings.emplace_back(
                    "transactions that are only prepared are not in the backup");
            return {};
        }
        return Error(SqlState::kSerializationFailure,
                     "sequences are dropped or restarted faster than they can be read");
    }

    /// They know no snapshots; read later, they are at least as far as the rows need. False: one has
    /// gone meanwhile, and what it was is lost.
    Result<bool> read_sequences() {
        const std::map<SequenceId, std::int64_t> starts = sequences_of(catalogs_);
        manifest_.sequences.clear();
        for (const auto& [id, start] : starts) {
            TRY(run_.cancel.check());
            const SequenceState state = TRY(run_.storage.sequences().state(id, {.start = start}));
            manifest_.sequences.push_back(
                {id.oid, id.generation, state.last_value, state.is_called});
        }
        manifest_.logged_sequences =
            TRY(logged_sequences(run_.storage.store(), snapshot_.timestamp));
        TRY(transactions_.catch_up(run_.cancel));
        const auto now = sequences_of(
            TRY(load_catalogs(*transaction_, transactions_.visible(), scope_.databases)));
        return std::ranges::all_of(starts,
                                   [&](const auto& each) { return now.contains(each.first); });
    }

    static Error dropped_meanwhile() {
        return Error(SqlState::kUndefinedObject, "what was to be backed up has been dropped");
    }

    Result<std::set<IndexId>> storages_in_scope() const {
        if (scope_.tables.empty()) return storages_of(catalogs_);
        const Catalog& catalog = *catalogs_.front();
        std::set<IndexId> storages{kDescriptorIndex};
        for (const Oid oid : scope_.tables) {
            std::vector<RelationPtr> family = descendants_of(oid, catalog);
            if (!family.emplace_back(catalog.relation(oid))) return dropped_meanwhile();
            // They come back row by row, which makes their indexes anew.
            for (const RelationPtr& table : family)
                if (!table->temporary) storages.insert({table->storage, table->overflow});
        }
        storages.erase(0);
        return storages;
    }

    /// Ascending.
    Result<std::vector<KeySpan>> keys_in_scope() const {
        std::vector<KeySpan> keys;
        for (const IndexId storage : TRY(storages_in_scope())) {
            if (storage >= kFirstUserIndex || scope_.databases.empty()) {
                keys.push_back(KeySpan::of_prefix(index_prefix(storage)));
                continue;
            }
            keys.push_back(keys_of_database(storage, kInvalidOid));
            for (const Oid database : scope_.databases)
                keys.push_back(keys_of_database(storage, database));
        }
        return keys;
    }

    Result<std::vector<Span>> plan_spans() {
        std::vector<Span> spans;
        for (const KeySpan& all : TRY(keys_in_scope())) {
            const std::size_t before = spans.size();
            auto part = std::ranges::lower_bound(
                previous_, all.start, {},
                [](const BackupPart& each) -> const std::string& { return each.span.start; });
            for (; part != previous_.end() && all.contains(part->span.start); ++part)
                spans.push_back({part->span, &*part});
            if (spans.size() > before) continue;
            const std::size_t count =
                1 + run_.storage.approximate_bytes(all) / PartWriter::kPartBytes;
            for (KeySpan& keys : TRY(transaction_->divide(all, count)))
                spans.push_back({std::move(keys)});
        }
        return spans;
    }

    Status write_parts(const std::vector<Span>& spans) {
        PartWriter writer(run_.repository, manifest_.name, *transaction_, snapshot_, run_.cancel);
        std::vector<std::vector<BackupPart>> written(spans.size());
        TRY(run_.for_each_part(spans.size(), [&](std::size_t i) -> Status {
            written[i] = TRY(write_span(spans[i], writer));
            return {};
        }));
        for (std::vector<BackupPart>& parts : written)
            std::ranges::move(parts, std::back_inserter(manifest_.parts));
        return {};
    }

    /// What cannot be read of the previous backup is written anew: no backup inherits damage.
    Result<std::vector<BackupPart>> write_span(const Span& span, PartWriter& writer) {
        if (!span.previous) return writer.write_whole(span.keys);
        if (const Result<LayeredRows> rows = run_.repository.read_part(*span.previous); rows.ok()) {
            if (std::optional<BackupPart> part = TRY(writer.write_changes(*span.previous, *rows)))
                return std::vector{std::move(*part)};
        } else {
            const std::lock_guard lock(warnings_mutex_);
            run_.warnings.push_back("of the previous backup: " + rows.error().message());
        }
        return writer.write_whole(span.keys);
    }

    BackupRun& run_;
    const BackupScope& scope_;
    TransactionManager& transactions_ = run_.storage.transactions();
    const std::unique_ptr<SessionSlot> slot_ = transactions_.attach_session(0, &run_.cancel);
    std::unique_ptr<Transaction> transaction_;
    Snapshot snapshot_;
    std::vector<CatalogPtr> catalogs_;
    std::vector<BackupPart> previous_;
    Manifest manifest_;
    std::mutex warnings_mutex_;
};

}  // namespace

Status check_same_scope(const Manifest& there, const BackupScope& scope) {
    if (there.scope == scope.text) return {};
    return error(SqlState::kObjectNotInPrerequisiteState, "the backups there are of {}",
                 there.scope.empty() ? "a whole cluster" : there.scope)
        .hint("Give these another place.");
}

Result<Manifest> take_backup(BackupRun& run, const BackupScope& scope, bool is_full) {
    return BackupTaker(run, scope).take(is_full);
}

}  // namespace aerolith
