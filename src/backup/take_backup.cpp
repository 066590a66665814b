#include "backup/backup.h"
#include "backup/cluster_contents.h"
#include "backup/cold_store.h"
#include "backup/incomplete_rows.h"
#include "backup/part_writer.h"
#include "backup/written_version.h"
#include "catalog/inheritance.h"
#include "ddl/catalog/catalog_store.h"
#include "executor/rows/table_format.h"
#include "runtime/failpoint.h"
#include "security/secure_random.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/sequences/sequence_manager.h"

namespace aerolith {
namespace {

/// A unit of work for one thread: either keys that no backup covers yet, or parts of the previous backup.
struct Span {
    KeySpan keys;
    std::uint64_t first_part = 0, parts = 0;

    void fields(auto& archive) { archive(keys.start, keys.end, first_part, parts); }
};

/// See Manifest::source.
std::uint64_t source_of(const MvccStore& store) {
    static const auto process = load_little<std::uint64_t>(secure_random_bytes(8).data());
    return process + store.rewrites();
}

struct BackupProgress {
    std::string newest;  // the newest backup in the repository when this one began
    Manifest manifest;   // holds the parts of the finished spans
    std::vector<Span> spans;
    std::uint64_t done = 0;

    void fields(auto& archive) { archive(newest, manifest, spans, done); }
};

class BackupTaker {
  public:
    BackupTaker(BackupRun& run, const BackupTask& task, DurableJob& job)
        : run_(run), scope_(task.scope), task_(task), job_(job) {}

    Result<Manifest> take() {
        const std::vector<std::string> names = TRY(run_.repository.backups());
        TRY(job_.read_progress(progress_));
        if (std::ranges::count(names, manifest_.name) > 0)
            return run_.repository.read_manifest(manifest_.name);
        const std::string newest = names.empty() ? "" : names.back();
        TRY(list_files());
        TRY(check_location(newest));
        if (!newest.empty() && !task_.is_full) read_previous(newest);
        TRY(failpoint("backup.started", run_.cancel));
        if (!TRY(can_resume(newest))) TRY(begin(newest));
        manifest_.source = transactions_.rows().has_all() ? source_ : 0;
        TRY(failpoint("backup.snapshot_taken", run_.cancel));
        TRY(note_unavailable_keys());
        TRY(write_parts());
        std::vector<RelationPtr> tables = RestoredObjects::of_databases(catalogs_).tables;
        const std::set<IndexId> storages = TRY(storages_in_scope());
        std::erase_if(tables,
                      [&](const RelationPtr& table) { return !storages.contains(table->storage); });
        TRY(back_up_cold_objects(run_, manifest_.name, tables));
        TRY(failpoint("backup.data_written", run_.cancel));
        // Installing a snapshot from another node cancels all sessions. In that case the scan may have missed rows.
        TRY(run_.cancel.check());
        // The repository's lock covers neither other clusters nor other spellings of the location.
        TRY(list_files());
        if (!has_all_files())
            return Error(SqlState::kUndefinedFile,
                         "could not complete the backup: some of its files were deleted meanwhile")
                .hint("Check that nothing else writes to the location, and take the backup again.");
        TRY(warn_if_incomplete());
        TRY(run_.repository.write_manifest(manifest_));
        return std::move(manifest_);
    }

  private:
    /// See Manifest::timeline.
    Result<std::int64_t> manifest_timeline() const {
        const std::int64_t timeline = TRY(timeline_of(run_.storage));
        return scope_.text.empty() ? timeline : -timeline;
    }

    /// A backup would hide those of another scope or cluster from RESTORE, and `keep` would delete them.
    Status check_location(const std::string& newest) const {
        const std::optional<Manifest> there = TRY(newest_valid_backup(run_.repository));
        if (!there) return {};
        TRY(check_same_scope(*there, scope_));
        // A job with a checkpoint has passed this check before it was interrupted.
        if (task_.takes_over || progress_.newest == newest) return {};
        if (there->timeline == 0 || there->timeline == TRY(manifest_timeline())) return {};
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot write a backup to this location: its backups belong to another "
                     "cluster, or predate a restore or recovery")
            .hint(
                "Use another location. To supersede the existing backups and let them expire, add "
                "WITH (take_over), or --take-over on the command line.");
    }

    Status begin(const std::string& newest) {
        progress_ = {newest};
        manifest_.timeline = TRY(manifest_timeline());
        manifest_.scope = scope_.text;
        if (scope_.tables.empty())
            manifest_.databases.assign(scope_.databases.begin(), scope_.databases.end());
        TRY(choose_snapshot());
        if (manifest_.name <= newest)
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "cannot take a backup: existing backup \"{}\" is not older than the "
                         "current time",
                         newest)
                .hint("Check the clocks of this node and of the node that took that backup.");
        manifest_.compared_at = since_ ? compared_at_ : manifest_.taken_at;
        progress_.spans = TRY(plan_spans());
        return job_.save(progress_);
    }

    /// Returns whether the checkpoint is usable. A file:// path may now refer to another machine, and a later backup
    /// may have deleted this one's files.
    Result<bool> can_resume(const std::string& newest) {
        if (progress_.spans.empty() || progress_.newest != newest) return false;
        for (const Span& span : progress_.spans)
            if (span.first_part + span.parts > previous_.size()) return false;
        if (!has_all_files()) return false;
        begin_transaction();
        TRY(transactions_.catch_up(run_.cancel));
        Result<Snapshot> then = transaction_->snapshot_as_of(manifest_.snapshot);
        if (!then.ok() && then.error().state() == SqlState::kSnapshotTooOld) return false;
        snapshot_ = TRY(std::move(then));
        return true;
    }

    Status list_files() {
        files_.clear();
        for (std::string& file : TRY(run_.repository.layers())) files_.insert(std::move(file));
        return {};
    }

    bool has_all_files() const {
        return std::ranges::all_of(manifest_.parts,
                                   [&](const BackupPart& part) { return has_files(part); });
    }

    bool has_files(const BackupPart& part) const {
        return std::ranges::all_of(
            part.layers, [&](const LayerFile& layer) { return files_.contains(layer.file()); });
    }

    void begin_transaction() {
        transaction_.reset();
        transaction_ = transactions_.begin(
            *slot_, {.isolation = IsolationLevel::kRepeatableRead, .read_only = true});
    }

    void read_previous(const std::string& name) {
        Result<Manifest> read = run_.repository.read_manifest(name);
        if (!read.ok()) {
            run_.warnings.push_back(
                "taking a full backup because the previous backup is unreadable: " +
                read.error().message());
            return;
        }
        constexpr std::chrono::microseconds kTrusted = std::chrono::days(7);
        previous_ = std::move(read->parts);
        missed_before_ = std::move(read->missing);
        compared_at_ = read->compared_at;
        if (!task_.compares && read->source == source_ &&
            system_clock().wall_micros() - compared_at_ < kTrusted.count())
            since_ = read->snapshot;
    }

    Status choose_snapshot() {
        constexpr int kAttempts = 100;
        for (int attempt = 0; attempt < kAttempts; ++attempt) {
            manifest_.taken_at = system_clock().wall_micros() / 1000 * 1000;
            manifest_.name = backup_name(manifest_.taken_at);
            begin_transaction();
            snapshot_ = TRY(transaction_->begin_statement());
            manifest_.snapshot = snapshot_.timestamp;
            manifest_.cluster_version = TRY(written_version(run_.storage));
            catalogs_ = TRY(load_catalogs(*transaction_, snapshot_.timestamp, scope_.databases));
            if (catalogs_.size() < scope_.databases.size()) return dropped_meanwhile();
            if (!TRY(read_sequences())) continue;
            if (!TRY(read_prepared_transactions(run_.storage.store())).empty())
                run_.warnings.emplace_back(
                    "the backup does not include prepared transactions that have not been "
                    "committed");
            return {};
        }
        return Error(SqlState::kSerializationFailure,
                     "could not take a backup: sequences were repeatedly dropped or restarted "
                     "while being read");
    }

    /// Sequences are not versioned. They are read after the snapshot, so they are at least as far advanced as the rows
    /// require. Returns false if one was dropped in the meantime, which loses its state.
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
        return Error(
            SqlState::kUndefinedObject,
            "could not take a backup: a database or table to be backed up has been dropped");
    }

    Result<std::set<IndexId>> storages_in_scope() const {
        if (scope_.tables.empty()) return storages_of(catalogs_);
        const Catalog& catalog = *catalogs_.front();
        std::set<IndexId> storages{kDescriptorIndex};
        for (const Oid oid : scope_.tables) {
            std::vector<RelationPtr> family = descendants_of(oid, catalog);
            if (!family.emplace_back(catalog.relation(oid))) return dropped_meanwhile();
            // Indexes are left out: tables are restored row by row, which rebuilds them.
            for (const RelationPtr& table : family)
                if (!table->temporary) storages.insert({table->storage, table->overflow});
        }
        storages.erase(0);
        return storages;
    }

    /// Returns the key ranges to back up, in ascending order.
    Result<std::vector<KeySpan>> keys_in_scope() const {
        std::vector<KeySpan> keys;
        for (const IndexId storage : TRY(storages_in_scope())) {
            if (!is_system_storage(storage) || scope_.databases.empty()) {
                keys.push_back(KeySpan::of_prefix(index_prefix(storage)));
                continue;
            }
            keys.push_back(keys_of_database(storage, kInvalidOid));
            for (const Oid database : scope_.databases)
                keys.push_back(keys_of_database(storage, database));
        }
        return keys;
    }

    /// If only written keys are scanned, groups consecutive parts so that their small layers share one file.
    void add_previous(std::uint64_t part, std::vector<Span>& spans) const {
        constexpr std::uint64_t kTogether = 16;
        if (!since_ || spans.empty() || spans.back().parts % kTogether == 0 ||
            spans.back().first_part + spans.back().parts != part)
            spans.push_back({{}, part});
        ++spans.back().parts;
    }

    Result<std::vector<Span>> plan_spans() {
        std::vector<Span> spans;
        for (const KeySpan& all : TRY(keys_in_scope())) {
            const auto first = std::ranges::lower_bound(
                previous_, all.start, {},
                [](const BackupPart& each) -> const std::string& { return each.span.start; });
            auto part = first;
            for (; part != previous_.end() && all.contains(part->span.start); ++part)
                add_previous(static_cast<std::uint64_t>(part - previous_.begin()), spans);
            if (part != first) continue;
            const std::size_t count =
                1 + run_.storage.approximate_bytes(all) / PartWriter::kPartBytes;
            for (KeySpan& keys : TRY(transaction_->divide(all, count)))
                spans.push_back({std::move(keys)});
        }
        return spans;
    }

    Status note_unavailable_keys() {
        down_ = TRY(UnavailableKeys::find(transactions_.rows().groups(), run_.cancel));
        if (down_.keys().empty() && is_complete_backup(manifest_)) return {};
        catalogs_ = TRY(load_catalogs(*transaction_, snapshot_.timestamp, scope_.databases));
        for (KeySpan rest : TRY(keys_in_scope())) {
            for (; const auto keys = down_.keys().first_within(rest); rest.start = keys->end)
                manifest_.incomplete.add(*keys);
        }
        SpanSet missing = down_.keys_without_survivor();
        for (const BackupPart& part : previous_)
            if (missing.covers(part.span) && !missed_before_.first_within(part.span) &&
                has_files(part))
                carried_over_.add(part.span);
        SpanSet out_of_scope = missing;
        out_of_scope.remove(manifest_.incomplete);
        missing.remove(out_of_scope);
        missing.remove(carried_over_);
        manifest_.missing.add_all(missing);
        return {};
    }

    Status warn_if_incomplete() {
        if (is_complete_backup(manifest_)) return {};
        const std::string losses = TRY(describe_incomplete(
            run_, RestorePoint{manifest_}, RestoredObjects::of_databases(catalogs_)));
        if (!losses.empty())
            run_.warnings.push_back("the backup is incomplete, because a commit group is down. " +
                                    losses);
        return {};
    }

    Status write_parts() {
        PartWriter writer(run_.repository, manifest_.name, job_.stored().claim, *transaction_,
                          snapshot_, down_, run_.cancel);
        const std::vector<Span>& spans = progress_.spans;
        std::vector<std::vector<BackupPart>> written(spans.size());
        const auto write = [&](std::size_t i) -> Status {
            written[i] = TRY(write_span(spans[i], writer));
            return {};
        };
        const auto collect = [&](std::size_t done) {
            for (; progress_.done < done; ++progress_.done)
                std::ranges::move(written[progress_.done], std::back_inserter(manifest_.parts));
        };
        TRY(run_.for_each_part(spans.size(), write, progress_.done, [&](std::size_t done) {
            collect(done);
            return job_.checkpoint(progress_);
        }));
        collect(spans.size());
        return {};
    }

    Result<std::vector<BackupPart>> write_span(const Span& span, PartWriter& writer) {
        if (span.parts == 0) return writer.write_full(span.keys);
        std::vector<BackupPart> parts;
        LayerBundle bundle;
        for (const BackupPart& previous :
             std::span(previous_).subspan(span.first_part, span.parts)) {
            TRY(run_.cancel.check());
            std::optional<BackupPart> part;
            if (carried_over_.covers(previous.span))
                part = previous;
            else if (since_ && has_files(previous))
                part = TRY(
                    writer.write_changes_since(previous, transactions_.rows(), *since_, bundle));
            if (part)
                parts.push_back(std::move(*part));
            else
                std::ranges::move(TRY(compare(previous, writer)), std::back_inserter(parts));
        }
        TRY(writer.flush(bundle));
        return parts;
    }

    /// A part of the previous backup that cannot be read is rewritten in full.
    Result<std::vector<BackupPart>> compare(const BackupPart& previous, PartWriter& writer) {
        if (const Result<LayeredRows> rows = run_.repository.read_part(previous); rows.ok()) {
            if (std::optional<BackupPart> part = TRY(writer.write_changes(previous, *rows)))
                return std::vector{std::move(*part)};
        } else {
            const std::lock_guard lock(warnings_mutex_);
            run_.warnings.push_back("could not reuse a part of the previous backup: " +
                                    rows.error().message());
        }
        return writer.write_full(previous.span);
    }

    BackupRun& run_;
    const BackupScope& scope_;
    const BackupTask& task_;
    const std::uint64_t source_ = source_of(run_.storage.store());
    DurableJob& job_;
    TransactionManager& transactions_ = run_.storage.transactions();
    const std::unique_ptr<SessionSlot> slot_ = transactions_.attach_session(0, &run_.cancel);
    std::unique_ptr<Transaction> transaction_;
    Snapshot snapshot_;
    std::vector<CatalogPtr> catalogs_;
    UnavailableKeys down_;
    SpanSet missed_before_;  // Manifest::missing of the previous backup
    SpanSet carried_over_;   // the parts of the previous backup that no replica can replace now
    std::set<std::string> files_;  // existing layer files
    std::vector<BackupPart> previous_;
    // Snapshot of the previous backup, if it need not be read and compared
    std::optional<Timestamp> since_;
    std::int64_t compared_at_ = 0;
    BackupProgress progress_;
    Manifest& manifest_ = progress_.manifest;
    std::mutex warnings_mutex_;
};

}  // namespace

Status check_same_scope(const Manifest& there, const BackupScope& scope) {
    if (there.scope == scope.text) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot write a backup with a different scope to this location: it holds backups "
                 "of {}",
                 there.scope.empty() ? "a whole cluster" : there.scope)
        .hint("Use a separate location for each scope.");
}

Result<Manifest> take_backup(BackupRun& run, const BackupTask& task, DurableJob& job) {
    Manifest taken = TRY(BackupTaker(run, task, job).take());
    if (task.kept != UINT64_MAX) expire_backups(run, task.kept);
    return taken;
}

}  // namespace aerolith
