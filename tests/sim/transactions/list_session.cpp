#include "sim/transactions/list_session.h"

#include "cluster/commands/list.h"
#include "common/bytes.h"
#include "runtime/fiber.h"

namespace aerolith::sim {

using history::Operation;
using history::Outcome;

namespace {

history::List decode_list(std::string_view row) {
    history::List list(row.size() / 8);
    std::memcpy(list.data(), row.data(), list.size() * 8);
    return list;
}

Error node_is_gone() {
    return Error(SqlState::kAdminShutdown, "the node ends its sessions");
}

Error changed_meanwhile() {
    return Error(SqlState::kSerializationFailure,
                 "could not serialize access due to concurrent update");
}

bool is_conflict(const Error& error) {
    return error.state() == SqlState::kSerializationFailure ||
           error.state() == SqlState::kDeadlockDetected;
}

}  // namespace

std::string ListWorld::key_of(history::Key key, std::uint32_t generation) {
    std::string bytes;
    append_big(bytes, kTable);
    append_big(bytes, static_cast<std::uint32_t>(key));
    append_big(bytes, generation);
    return bytes;
}

std::map<history::Key, history::List> ListWorld::restored_lists() const {
    const auto descriptor = archive.rows.find(descriptor_key());
    const std::uint32_t generation = descriptor == archive.rows.end()
                                         ? 0
                                         : load_little<std::uint32_t>(descriptor->second.data());
    std::map<history::Key, history::List> lists;
    for (history::Key key = 0; key < kKeys; ++key)
        if (const auto row = archive.rows.find(key_of(key, generation)); row != archive.rows.end())
            lists[key] = decode_list(row->second);
    return lists;
}

void ListSession::pause() {
    for (auto left = random_.below(3); left > 0; --left) Fiber::current()->yield();
}

void ListSession::run() {
    slot_ = node_.open_session();
    world_.history.uses_ssi |= node_.cluster().commits().uses_ssi();
    // A prepared transaction keeps its locks until a session gets around to rolling it back.
    if (world_.uses_all_requests) slot_->set_lock_timeout(std::chrono::milliseconds(1000));
    while (node_.alive() && !world_.quiet) {
        if (random_.below(20) == 0 && world_.collects_garbage) node_.collect();
        if (world_.splits && random_.below(30) == 0) change_shards();
        if (world_.uses_all_requests) use_other_requests();
        if (world_.has_commit_groups && random_.below(2) == 0) (void)scan_twice();
        if (world_.uses_point_statements && random_.below(30) == 0) (void)grant();
        if (world_.has_foreign_key && random_.below(2) == 0) (void)use_foreign_key();
        transact();
        sleep_up_to(world_.max_pause_millis);
    }
    check_recovered();
    node_.close_session(std::move(slot_));
}

void ListSession::check_recovered() {
    constexpr int kAttempts = 5;  // an election may still be under way
    const std::string key =
        ListWorld::key_of(ListWorld::kKeys, static_cast<std::uint32_t>(slot_->process_id()));
    for (int attempt = 1; node_.alive(); ++attempt) {
        const auto locked = node_.transactions().begin(*slot_)->lock_row(key, RowLockMode::kUpdate);
        if (locked.ok()) return;
        if (attempt < kAttempts) continue;
        world_.failure = fmt::format("a session at node {} does not recover: {}", node_.id(),
                                     locked.error().message());
        return;
    }
}

void ListSession::change_shards() {
    auto any_key = [&] {
        return ListWorld::key_of(static_cast<history::Key>(random_.below(ListWorld::kKeys)));
    };
    const std::string key = any_key();
    if (random_.below(5) < 2) return (void)node_.merge(key, slot_->cancel());
    (void)node_.split(key, random_.below(3) == 0 ? any_key() : std::string(), slot_->cancel());
}

void ListSession::transact() {
    history::Transaction record;
    record.isolation = static_cast<history::Isolation>(random_.below(3));
    if (world_.is_serializable) record.isolation = history::Isolation::kSerializable;
    record.client = fmt::format("session {} at node {}", slot_->process_id(), node_.id());
    record.begun = world_.now();
    record.outcome = Outcome::kAborted;
    {
        TransactionOptions options{static_cast<IsolationLevel>(record.isolation)};
        options.read_only = world_.stresses_ssi && random_.below(3) == 0;
        options.deferrable = options.read_only && random_.below(6) == 0;
        auto transaction = node_.transactions().begin(*slot_, options);
        Status done =
            world_.stresses_ssi ? work_for_ssi(*transaction, record) : work(*transaction, record);
        if (done.ok() && random_.below(12) != 0) {
            // Between the phases, the reads of a serializable transaction are guarded only against serializable writers.
            if (world_.uses_all_requests && random_.below(6) == 0 &&
                (world_.is_serializable || record.isolation != history::Isolation::kSerializable)) {
                done = commit_in_two_phases(*transaction, record.outcome);
            } else {
                done = transaction->commit();
                record.outcome = outcome_of(done);
            }
            world_.acknowledged += record.outcome == Outcome::kCommitted;
            if (record.outcome == Outcome::kCommitted &&
                std::ranges::count(record.operations, Operation::Kind::kAppend, &Operation::kind) >
                    0)
                world_.writers.insert(node_.id());
        }
        if (!done.ok()) ++world_.errors[done.error().message()];
    }
    record.ended = world_.now();
    world_.history.transactions.push_back(std::move(record));
}

Outcome ListSession::outcome_of(const Status& commit) const {
    if (!node_.alive()) return Outcome::kUnknown;  // nobody was told
    if (commit.ok()) return Outcome::kCommitted;
    const bool is_certain =
        node_.replication.mode == ReplicationMode::kByzantine
            ? commit.error().state() != SqlState::kTransactionResolutionUnknown &&
                  commit.error().state() != SqlState::kStatementCompletionUnknown
            : is_conflict(commit.error());
    return is_certain ? Outcome::kAborted : Outcome::kUnknown;
}

Result<std::pair<Snapshot, std::string>> ListSession::begin_statement(Transaction& transaction,
                                                                      history::Key key,
                                                                      bool writes) {
    if (world_.uses_point_statements && random_.below(4) != 0) {
        if (auto point = TRY(begin_point_statement(transaction, key, writes)))
            return std::move(*point);
    }
    if (!world_.uses_all_requests)
        return std::pair(TRY(transaction.begin_statement()), ListWorld::key_of(key));
    const Transaction::RelationToLock table{ListWorld::kTable, RelationLockMode::kRowExclusive};
    const std::optional<Timestamp> newest = TRY(transaction.lock_relations({&table, 1}));
    const Snapshot snapshot = TRY(transaction.begin_statement(newest));
    // The leader does not know a leased lock yet, so give recalls, partitions and rewrites time to happen.
    if (!GatewayLocks::session_of(slot_->locks()).leased_tables.locks.empty() &&
        random_.below(2) == 0)
        sleep_up_to(1500);
    const TableState state = TRY(table_state(transaction, snapshot));
    if (writes && state.is_frozen) return changed_meanwhile();
    return std::pair(snapshot, ListWorld::key_of(key, state.generation));
}

Status ListSession::attempt_write_skew(Transaction& transaction, history::Transaction& record) {
    constexpr std::int64_t kBeatNanos = 200'000'000;
    const auto key = static_cast<history::Key>(2 + random_.below(2));
    TRY(read(transaction, record, key));
    TRY(append(transaction, record, key ^ 1));
    Event never;
    (void)wait(never, Deadline{(current_clock().monotonic_nanos() / kBeatNanos + 1) * kBeatNanos},
               &slot_->cancel());
    return {};
}

Status ListSession::work(Transaction& transaction, history::Transaction& record) {
    if (world_.has_commit_groups && world_.is_serializable && random_.below(3) != 0)
        return attempt_write_skew(transaction, record);
    if (world_.holds_locks) {
        TRY(append(transaction, record, static_cast<history::Key>(random_.below(4))));
        if (random_.below(4) == 0) sleep_up_to(1500);
        return {};
    }
    for (auto left = 1 + random_.below(3); left > 0; --left) {
        const bool reads = random_.below(2) != 0;
        const auto key = static_cast<history::Key>(random_.below(ListWorld::kKeys));
        TRY(reads ? read(transaction, record, key) : append(transaction, record, key));
        pause();
        // Some transactions outlast a whole rewrite of the table.
        if (world_.uses_all_requests && random_.below(20) == 0) sleep_up_to(600);
    }
    return {};
}

Status ListSession::work_for_ssi(Transaction& transaction, history::Transaction& record) {
    const auto any_key = [&] { return static_cast<history::Key>(random_.below(ListWorld::kKeys)); };
    const bool writes = !transaction.read_only() && random_.below(6) != 0;
    const bool checks = random_.below(2) == 0;
    TRY(begin_statement(transaction, 0, false));
    // Some readers outlast their leader.
    if (!writes && random_.below(2) == 0) sleep_up_to(1500);
    for (auto left = writes ? random_.below(4) : 8; left > 0; --left) {
        TRY(read(transaction, record, any_key()));
        if (checks && random_.below(3) == 0) TRY(transaction.precheck_commit());
    }
    if (!writes) return {};
    if (!record.operations.empty()) sleep_up_to(200);
    TRY(append(transaction, record, any_key()));
    if (checks) TRY(transaction.precheck_commit());
    return {};
}

Result<history::List> ListSession::read_list(Transaction& transaction, const Snapshot& snapshot,
                                             history::Key key, const std::string& where) {
    RowBuffer row;
    history::List list;
    if (world_.has_commit_groups && random_.below(4) == 0) {
        const auto cursor =
            TRY(transaction.scan(snapshot, {ListWorld::key_of(key), ListWorld::key_of(key + 2)},
                                 random_.below(2) ? Direction::kForward : Direction::kReverse));
        KeyValueBatch batch;
        do {
            TRY(cursor->next(batch, 3));
            for (std::size_t i = 0; i < batch.size(); ++i)
                if (batch.key(i) == where) list = decode_list(batch.value(i));
        } while (!batch.empty());
    } else if (TRY(transaction.get(snapshot, where, row))) {
        list = decode_list(row.view());
    }
    return list;
}

Status ListSession::read(Transaction& transaction, history::Transaction& record, history::Key key) {
    const history::Instant called = world_.now();
    std::optional<history::List> list;
    if (world_.uses_point_statements && random_.below(3) == 0)
        list = TRY(read_provisionally(transaction, key));
    if (!list) {
        const auto [snapshot, where] = TRY(begin_statement(transaction, key, false));
        list = TRY(read_list(transaction, snapshot, key, where));
    }
    if (!node_.alive()) return node_is_gone();
    record.operations.push_back({Operation::Kind::kRead, key, 0, std::move(*list), called});
    return {};
}

/// As UPDATE does: finds the row in its snapshot, locks it, and looks again if it has changed.
Status ListSession::append(Transaction& transaction, history::Transaction& record,
                           history::Key key) {
    const history::Instant called = world_.now();
    const auto [snapshot, where] = TRY(begin_statement(transaction, key, true));
    pause();
    // The lock of a key that is never written, as in a foreign key check
    const bool locks_parent = world_.has_commit_groups && key < 2;
    const std::string locked = locks_parent ? ListWorld::key_of(ListWorld::kKeys + 1 + key) : where;
    if (world_.uses_all_requests && random_.below(4) == 0)
        (void)transaction.lock_ahead(
            std::array{Transaction::RowToLock{locked, RowLockMode::kUpdate}});
    if (world_.has_commit_groups && random_.below(2) == 0)
        transaction.lock_if_unchanged(snapshot, {{locked}}, RowLockMode::kUpdate);
    TRY(transaction.lock_row(locked, RowLockMode::kUpdate));
    if (transaction.isolation() != IsolationLevel::kReadCommitted &&
        TRY(transaction.changed_since(snapshot, where)))
        return changed_meanwhile();
    RowBuffer row;
    const bool exists = TRY(transaction.latest(where, row)).exists();
    if (!node_.alive()) return node_is_gone();
    std::string content(exists ? row.view() : std::string_view());
    const history::Value value = world_.new_value();
    append_little(content, static_cast<std::uint64_t>(value));
    record.operations.push_back({Operation::Kind::kAppend, key, value, {}, called});
    record.operations.push_back({Operation::Kind::kRead, key, 0, decode_list(content), called});
    if (world_.has_commit_groups && random_.below(8) == 0)
        TRY(transaction.put(std::string("\0\0\1\0", 4) + fmt::format("{:08}", value), "row",
                            PutKind::kInsertNew));
    return transaction.put(where, content, exists ? PutKind::kReplace : PutKind::kInsertNew);
}

Result<std::map<history::Key, history::List>> ListSession::read_lists(Transaction& transaction,
                                                                      const Snapshot& snapshot) {
    const std::uint32_t current = TRY(table_state(transaction, snapshot)).generation;
    std::map<history::Key, history::List> lists;
    for (history::Key key = 0; key < ListWorld::kKeys; ++key) {
        RowBuffer row;
        if (TRY(transaction.get(snapshot, ListWorld::key_of(key, current), row)))
            lists[key] = decode_list(row.view());
    }
    return lists;
}

Result<std::map<history::Key, history::List>> ListSession::read_all() {
    std::unique_ptr<SessionSlot> slot = node_.open_session();
    auto lists = [&]() -> Result<std::map<history::Key, history::List>> {
        auto transaction = node_.transactions().begin(*slot);
        const Snapshot snapshot = TRY(transaction->begin_statement());
        if (world_.has_foreign_key) TRY(read_family(*transaction, snapshot));
        return read_lists(*transaction, snapshot);
    }();
    node_.close_session(std::move(slot));
    return lists;
}

}  // namespace aerolith::sim
