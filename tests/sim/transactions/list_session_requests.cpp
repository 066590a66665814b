// What sessions do besides lists when ListWorld::uses_all_requests is set, so that every kind of
// request reaches the leader.
#include "cluster/shards/group_directory.h"
#include "runtime/fiber.h"
#include "sim/transactions/list_session.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith::sim {

namespace {

constexpr std::uint32_t kCatalogTable = 20'001, kNumberedTable = 20'002, kEmptyTable = 20'003;
constexpr SequenceId kRowNumbers{1, 0}, kOtherSequence{2, 0};

std::string numbered_key(std::uint32_t table, std::int64_t number) {
    std::string key;
    append_big(key, table);
    append_big(key, static_cast<std::uint64_t>(number));
    return key;
}

}  // namespace

/// Point statements rely on the descriptor being in the catalog.
std::string ListWorld::descriptor_key() const {
    return numbered_key(has_commit_groups ? kCatalogIndexIds[0] : kCatalogTable, 0);
}

Result<ListSession::TableState> ListSession::table_state(Transaction& transaction,
                                                         const Snapshot& snapshot) {
    RowBuffer row;
    if (!TRY(transaction.get(snapshot, world_.descriptor_key(), row))) return TableState();
    return TableState{load_little<std::uint32_t>(row.view().data()), row.view().back() != 0};
}

Status ListSession::set_table_state(Transaction& transaction, TableState state) {
    return transaction.put(world_.descriptor_key(),
                           ByteWriter().put(state.generation).put(state.is_frozen).take(),
                           PutKind::kReplace);
}

Status ListSession::copy_table(Transaction& transaction, const Snapshot& snapshot,
                               TableState state) {
    for (history::Key key = 0; key < ListWorld::kKeys; ++key) {
        RowBuffer row;
        if (TRY(transaction.get(snapshot, ListWorld::key_of(key, state.generation), row)))
            TRY(transaction.put(ListWorld::key_of(key, state.generation + 1), row.view(),
                                PutKind::kInsertNew));
    }
    return set_table_state(transaction, {state.generation + 1, false});
}

void ListSession::sleep_up_to(std::uint64_t millis) {
    Event never;
    (void)wait(never, Deadline::after(std::chrono::milliseconds(random_.below(millis))),
               &slot_->cancel());
}

void ListSession::use_other_requests() {
    (void)end_orphans();
    const std::uint64_t choice = random_.below(40);
    if (choice == 0) (void)freeze_table();
    if (choice == 0 || choice >= 32)
        (void)rewrite_frozen_table();
    else if (choice < 3)
        (void)rewrite_table();
    else if (choice < 8)
        (void)insert_numbered();
    else if (choice < 12)
        (void)read_past_twice();
    else if (choice < 14)
        ask_unchecked();
}

/// As ALTER TABLE does: copies all rows to new keys, protected by the table lock alone.
Status ListSession::rewrite_table() {
    const auto transaction = node_.transactions().begin(*slot_);
    TRY(transaction->lock_relation(ListWorld::kTable, RelationLockMode::kAccessExclusive));
    TRY(transaction->lock_row(world_.descriptor_key(), RowLockMode::kUpdate));
    const Snapshot snapshot = TRY(transaction->begin_statement());
    TRY(copy_table(*transaction, snapshot, TRY(table_state(*transaction, snapshot))));
    return node_.alive() ? transaction->commit() : Status();
}

Status ListSession::freeze_table() {
    const auto transaction = node_.transactions().begin(*slot_);
    TRY(transaction->lock_row(world_.descriptor_key(), RowLockMode::kUpdate));
    const Snapshot snapshot = TRY(transaction->begin_statement());
    TRY(set_table_state(*transaction, {TRY(table_state(*transaction, snapshot)).generation, true}));
    return node_.alive() ? transaction->commit() : Status();
}

/// As an online ALTER TABLE does: waits for the writers that may not know of the changed descriptor,
/// and then copies the rows without a table lock.
Status ListSession::rewrite_frozen_table() {
    const auto transaction = node_.transactions().begin(*slot_);
    const TableState before = TRY(table_state(*transaction, TRY(transaction->begin_statement())));
    if (!before.is_frozen) return {};
    TRY(transaction->lock_relation(ListWorld::kTable, RelationLockMode::kShare,
                                   WaitPolicy::kOutwait));
    TRY(transaction->lock_row(world_.descriptor_key(), RowLockMode::kUpdate));
    const Snapshot snapshot = TRY(transaction->begin_statement());
    if (TRY(table_state(*transaction, snapshot)).generation != before.generation) return {};
    TRY(copy_table(*transaction, snapshot, before));
    return node_.alive() ? transaction->commit() : Status();
}

/// As an INSERT into a table without a primary key does: the key is from a sequence and has no lock.
Status ListSession::insert_numbered() {
    const auto transaction = node_.transactions().begin(*slot_);
    TRY(transaction->begin_statement());
    const auto values = TRY(node_.cluster().sequences().take(kRowNumbers, {}));
    if (!values) return {};
    const std::string key = numbered_key(kNumberedTable, values->first);
    if (random_.below(4) == 0) (void)transaction->lock_absent(std::array{std::string_view(key)});
    const std::string row = std::to_string(world_.new_value());
    TRY(transaction->put(key, row, PutKind::kInsertNew));
    TRY(transaction->commit());
    if (node_.alive()) world_.inserted.emplace_back(key, row);
    return {};
}

Status ListSession::read_past_twice() {
    const auto transaction =
        node_.transactions().begin(*slot_, {IsolationLevel::kRepeatableRead, true});
    const Timestamp now = Timestamp::start_of_millisecond(current_clock().wall_micros());
    const Snapshot past = TRY(transaction->snapshot_as_of(now));
    const auto first = TRY(read_lists(*transaction, past));
    sleep_up_to(300);
    const auto second = TRY(read_lists(*transaction, past));
    if (node_.alive() && first != second)
        world_.failure = fmt::format("node {} shows two states for one past timestamp", node_.id());
    return {};
}

Status ListSession::scan_twice() {
    const auto transaction = node_.transactions().begin(*slot_);
    const Snapshot snapshot = TRY(transaction->begin_statement());
    const KeySpan lists{ListWorld::key_of(0), ListWorld::key_of(ListWorld::kKeys)};
    std::string seen[2];
    for (std::string& rows : seen) {
        const auto cursor = TRY(transaction->scan(snapshot, lists));
        KeyValueBatch batch;
        do {
            TRY(cursor->next(batch, 1000));
            for (std::size_t i = 0; i < batch.size(); ++i) rows += batch.value(i);
        } while (!batch.empty());
        if (&rows == seen) sleep_up_to(150);
    }
    if (node_.alive() && seen[0] != seen[1])
        world_.failure = fmt::format("node {} shows two states for one snapshot", node_.id());
    return {};
}

/// No check covers these replies, but a false one must do no other harm.
void ListSession::ask_unchecked() {
    ClusterTransactions& cluster = node_.cluster();
    for (const LockManager::Listed& lock : cluster.locks().list()) {
        if (!LockName(lock.tag, lock.mode).valid()) world_.failure = "a listed lock is malformed";
    }
    (void)cluster.locks().blockers(slot_->process_id());
    const LockTag advisory{LockClass::kAdvisory, 0, 1};
    constexpr auto kMode = static_cast<std::uint8_t>(RelationLockMode::kExclusive);
    (void)cluster.locks().acquire_advisory(slot_->locks(), advisory, kMode, LockDuration::kSession,
                                           WaitPolicy::kNoWait, slot_->cancel());
    cluster.locks().release_all_advisory(slot_->locks());
    (void)cluster.sequences().set(kOtherSequence, 7, true);
    (void)cluster.sequences().state(kOtherSequence, {});
    (void)cluster.sequences().discard(kOtherSequence);
    const auto [start, end] = keys_of_index(kEmptyTable);
    PlacementChange order;
    order.spans = {{start, end}};
    (void)node_.place(order, slot_->cancel());
}

Status ListSession::commit_in_two_phases(Transaction& transaction, history::Outcome& outcome) {
    PreparedTransaction prepared;
    const std::string id = prepared.hold.id = std::to_string(world_.new_value());
    world_.being_prepared.insert(id);
    Status done = transaction.prepare(std::move(prepared));
    if (done.ok()) {
        sleep_up_to(200);
        const Result<bool> ended = end_prepared(id, true);
        done = ended.ok() ? Status() : Status(ended.error().clone());
        if (!ended.ok() || *ended) outcome = outcome_of(done);
    }
    world_.being_prepared.erase(id);
    return done;
}

Result<bool> ListSession::end_prepared(const std::string& id, bool commits) {
    const auto transaction = node_.transactions().begin(*slot_);
    TRY(transaction->begin_statement());
    const std::optional<PreparedTransaction> prepared = TRY(transaction->find_prepared(id));
    if (!prepared || !node_.alive()) return false;
    TRY(transaction->end_prepared(*prepared, commits));
    TRY(transaction->commit());
    return true;
}

Status ListSession::end_orphans() {
    for (const PreparedTransaction& prepared : TRY(read_prepared_transactions(node_.store()))) {
        if (!world_.being_prepared.contains(prepared.hold.id))
            TRY(end_prepared(prepared.hold.id, false));
    }
    return {};
}

}  // namespace aerolith::sim
