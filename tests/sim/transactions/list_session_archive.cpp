// Reads the changes of the lists as the commit archive does, and replays them as a restore does.
#include "sim/transactions/list_session.h"
#include "storage/mvcc/change_tracker.h"

namespace aerolith::sim {

Status ListSession::archive() {
    slot_ = node_.open_session();
    Status done = archive_windows();
    node_.close_session(std::move(slot_));
    if (done.ok() || done.error().state() != SqlState::kSnapshotTooOld || !node_.alive())
        return done;
    // As in the server, a gap requires a new backup.
    if (!world_.collects_garbage)
        world_.failure = "the archive has a gap: " + done.error().message();
    world_.archive = {};
    return done;
}

Status ListSession::archive_windows() {
    ListWorld::Archive& archive = world_.archive;
    const auto transaction = node_.transactions().begin(*slot_, {.read_only = true});
    PastSnapshot hold;
    do {
        if (archive.reach != Timestamp()) hold = TRY(transaction->past_snapshot_at(archive.reach));
        sleep_up_to(800);
        const history::Instant begun = world_.now();
        const Snapshot snapshot = TRY(transaction->begin_statement());
        const history::Instant ended = world_.now();
        const ArchivedCommits commits =
            TRY(hold ? read_window(snapshot.timestamp) : read_backup(*transaction, snapshot));
        if (!node_.alive()) return Error(SqlState::kAdminShutdown, "the node ends its sessions");
        for (const auto& [commit, rows] : commits) {
            for (const auto& [key, row] : rows) archive.rows[key] = row;
            record_restore(archive.begun, ended);
        }
        record_restore(begun, ended);
        archive.reach = snapshot.timestamp;
        archive.begun = begun;
        node_.store().watch().discard_up_to(archive.reach);
    } while (!world_.quiet && node_.replica().leadership().leader == node_.id());
    return {};
}

static std::array<KeySpan, 2> archived_spans(const ListWorld& world) {
    return {KeySpan::of_key(world.descriptor_key()),
            KeySpan{ListWorld::key_of(0), ListWorld::key_of(ListWorld::kKeys)}};
}

Result<ListSession::ArchivedCommits> ListSession::read_backup(Transaction& transaction,
                                                              const Snapshot& snapshot) {
    ArchivedCommits commits;
    for (const KeySpan& span : archived_spans(world_)) {
        const auto cursor = TRY(transaction.scan(snapshot, span));
        KeyValueBatch batch;
        do {
            TRY(cursor->next(batch, 1000));
            for (std::size_t i = 0; i < batch.size(); ++i)
                commits[snapshot.timestamp].emplace(batch.key(i), batch.value(i));
        } while (!batch.empty());
    }
    return commits;
}

// The sessions delete no rows, so the ends of versions do not matter.
Result<ListSession::ArchivedCommits> ListSession::read_window(Timestamp to) {
    const Timestamp from = world_.archive.reach;
    const auto spans = archived_spans(world_);
    ArchivedCommits commits;
    const auto add = [&](const VersionLife& version) {
        for (const KeySpan& span : spans)
            if (version.begin > from && span.start <= version.key && version.key < span.end)
                commits[version.begin].emplace(version.key, version.row);
        return Status();
    };
    TRY(node_.transactions().rows().scan_changes(from, to, add, slot_->cancel()));
    return commits;
}

void ListSession::record_restore(history::Instant begun, history::Instant ended) {
    history::Transaction record{history::Isolation::kRepeatableRead,
                                history::Outcome::kCommitted,
                                begun,
                                ended,
                                {},
                                "restore"};
    auto lists = world_.restored_lists();
    for (history::Key key = 0; key < ListWorld::kKeys; ++key)
        record.operations.push_back(
            {history::Operation::Kind::kRead, key, 0, std::move(lists[key]), begun});
    world_.history.transactions.push_back(std::move(record));
}

}  // namespace aerolith::sim
