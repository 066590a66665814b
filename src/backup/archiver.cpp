#include "backup/archiver.h"

#include "backup/archive_format.h"
#include "backup/cluster_contents.h"
#include "backup/part_writer.h"
#include "backup/written_version.h"
#include "storage/mvcc/journal_keys.h"
#include "txn/placement/unavailable_keys.h"
#include "txn/transaction_manager.h"

namespace aerolith {

Result<std::unique_ptr<Archiver>> Archiver::begin(const Repository& repository,
                                                  NodeStorage& storage, std::int64_t timeline,
                                                  Timestamp from, CancelToken& cancel) {
    std::unique_ptr<Archiver> archiver(new Archiver(repository, storage, timeline, cancel));
    TRY(archiver->hold(from));
    // An empty window fails with 72000 if a commit group has lost the history.
    if (CommittedRows& rows = storage.transactions().rows(); rows.groups())
        TRY(rows.scan_changes(
            from, from, [](const VersionLife&) { return Status(); }, cancel,
            TRY(UnavailableKeys::find(rows.groups(), cancel)).keys()));
    return archiver;
}

Status Archiver::hold(Timestamp moment) {
    auto next = std::make_unique<Hold>();
    next->slot = storage_.transactions().attach_session(0, &cancel_);
    next->transaction = storage_.transactions().begin(*next->slot, {.read_only = true});
    TRY(next->transaction->snapshot_as_of(moment));
    hold_ = std::move(next);
    reach_ = moment;
    return {};
}

Status Archiver::check_versions() const {
    if (storage_.store().replacements() == replacements_) return {};
    return Error(SqlState::kSnapshotTooOld,
                 "cannot continue the commit archive: this node's data was replaced by a snapshot "
                 "from another node");
}

Status Archiver::archive() {
    const Timestamp to = storage_.transactions().visible();
    if (to > reach_) TRY(archive_up_to(to));
    storage_.store().watch().discard_up_to(reach_);
    return {};
}

Status Archiver::archive_up_to(Timestamp to) {
    TRY(check_versions());
    if (TRY(timeline_of(storage_)) != timeline_)
        return Error(SqlState::kSnapshotTooOld,
                     "cannot continue the commit archive: a backup was restored into this cluster");
    const UnavailableKeys down =
        TRY(UnavailableKeys::find(storage_.transactions().rows().groups(), cancel_));
    if (!down.keys().empty()) return archive_partially(to, down.keys());
    TRY(write({timeline_, reach_, to}));
    has_written_ = true;
    return hold(to);
}

// The snapshot stays at reach_, so that a complete window can follow once the groups are back.
Status Archiver::archive_partially(Timestamp to, const SpanSet& omitted) {
    SpanSet returned = omitted_;
    returned.remove(omitted);
    const Timestamp from = returned.empty() ? std::max(reach_, partial_reach_) : reach_;
    if (to > from) {
        TRY(write({timeline_, from, to, true}, omitted));
        partial_reach_ = to;
        omitted_ = omitted;
        storage_.store().watch().discard_up_to(to);
    }
    return Error(SqlState::kCannotConnectNow,
                 "a commit group is down, so only the commits of the other groups are archived")
        .hint("Run `aerolith cluster status`.");
}

Status Archiver::write(const ArchiveWindow& window, const SpanSet& omitted) const {
    MvccStore& store = storage_.store();
    ArchiveFile file{window, TRY(written_version(storage_))};
    file.omitted = omitted;
    file.sequences = store.watch().states(window.from, window.to);
    // Sequence changes are dated by the system group's commits, so they have no place among those of commit groups.
    const bool known =
        store.watch().is_complete_since(window.from) && !storage_.transactions().rows().groups();
    if (!known || !has_written_) {
        // The current sequence states cover every value that the window's commits have used. If changes were missed,
        // they go last so that they override the recorded states.
        const std::vector<StateChange> now = TRY(logged_sequences(store, window.from));
        file.sequences.insert(known ? file.sequences.begin() : file.sequences.end(), now.begin(),
                              now.end());
    }
    TRY(storage_.transactions().rows().scan_changes(
        window.from, window.to,
        [&](const VersionLife& version) -> Status {
            if (version.key.starts_with(kJournalIndexPrefix)) return {};
            append_version(file.versions, window, version);
            if (file.versions.size() < PartWriter::kPartBytes) return {};
            file.pieces.push_back(TRY(repository_.write_piece(window, file.versions)));
            file.versions.clear();
            return {};
        },
        cancel_, omitted));
    TRY(check_versions());
    return repository_.write_archive(file);
}

}  // namespace aerolith
