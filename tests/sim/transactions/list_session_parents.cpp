// What sessions do when ListWorld::has_foreign_key is set: they keep an invariant between rows by row locks alone.
//
// The parent row is key(u64) value(u64). A child repeats the key, or the whole row. A transaction that changes the
// parent deletes the children that no longer match, as ON DELETE CASCADE does.
#include "sim/transactions/list_session.h"
#include "txn/byzantine/byzantine_commits.h"

namespace aerolith::sim {

namespace {

constexpr std::size_t kParentKeyBytes = sizeof(std::uint64_t);

/// Returns the storage key of a child, or of the parent if `number` is 0.
std::string family_key(std::uint64_t number) {
    constexpr std::uint32_t kFamilyTable = 20'004;
    std::string key;
    append_big(key, kFamilyTable);
    append_big(key, number);
    return key;
}

}  // namespace

Result<ListSession::Family> ListSession::read_family(Transaction& transaction,
                                                     const Snapshot& snapshot) {
    const auto cursor = TRY(transaction.scan(snapshot, {family_key(0), family_key(UINT64_MAX)}));
    Family family;
    KeyValueBatch batch;
    do {
        TRY(cursor->next(batch, 1000));
        for (std::size_t i = 0; i < batch.size(); ++i) {
            if (batch.key(i) == family_key(0))
                family.parent = batch.value(i);
            else
                family.children.emplace(batch.key(i), batch.value(i));
        }
    } while (!batch.empty());
    for (const auto& [key, row] : family.children) {
        if (node_.alive() && !family.parent.starts_with(row))
            world_.failure = fmt::format("node {} shows a child without its parent", node_.id());
    }
    return family;
}

Status ListSession::add_child(Transaction& transaction, RowLockMode mode) {
    RowBuffer seen, locked;
    if (!TRY(transaction.get(transaction.snapshot(), family_key(0), seen))) return {};
    if (random_.below(3) == 0) {
        const std::string parent = family_key(0), unused = family_key(UINT64_MAX);
        using Row = Transaction::RowToLock;
        (void)transaction.lock_ahead(std::array{Row{parent, mode}, Row{unused, mode}});
    }
    TRY(transaction.lock_row(family_key(0), mode));
    if (!TRY(transaction.latest(family_key(0), locked)).exists() ||
        !locked.view().starts_with(seen.view().substr(0, kParentKeyBytes)))
        return {};
    const std::size_t bytes =
        mode == RowLockMode::kKeyShare ? kParentKeyBytes : locked.view().size();
    return transaction.put(family_key(static_cast<std::uint64_t>(world_.new_value())),
                           locked.view().substr(0, bytes), PutKind::kInsertNew);
}

Status ListSession::change_parent(Transaction& transaction, RowLockMode mode) {
    const std::string key = family_key(0);
    TRY(transaction.lock_row(key, mode));
    // Like a constraint check, this read takes no new snapshot from a quorum.
    Snapshot snapshot = transaction.snapshot();
    snapshot.timestamp = std::max(snapshot.timestamp, TRY(transaction.current_timestamp()));
    const Family family = TRY(read_family(transaction, snapshot));
    const std::string value = encode_fields(static_cast<std::uint64_t>(world_.new_value()));
    if (family.parent.empty()) return transaction.put(key, value + value, PutKind::kInsertNew);
    std::string parent;  // stays empty for a deletion
    if (mode == RowLockMode::kNoKeyUpdate)
        parent = family.parent.substr(0, kParentKeyBytes) + value;
    else if (random_.below(3) != 0)
        parent = value + value;
    for (const auto& [child, row] : family.children)
        if (!parent.starts_with(row)) TRY(transaction.erase(child));
    return parent.empty() ? transaction.erase(key)
                          : transaction.put(key, parent, PutKind::kReplace);
}

Status ListSession::use_foreign_key() {
    const auto transaction = node_.transactions().begin(*slot_);
    TRY(transaction->begin_statement());
    const auto mode = static_cast<RowLockMode>(1 + random_.below(4));
    TRY(mode <= RowLockMode::kShare ? add_child(*transaction, mode)
                                    : change_parent(*transaction, mode));
    sleep_up_to(150);
    if (!node_.alive()) return {};
    history::Outcome ignored{};
    Status committed = world_.uses_all_requests && random_.below(6) == 0
                           ? commit_in_two_phases(*transaction, ignored)
                           : transaction->commit();
    if (!committed.ok() && !world_.has_liar && node_.alive() &&
        committed.error().diagnostic().detail == kLockConflictDetail)
        world_.failure = "the replicas reject a lock that an honest leader has granted";
    return committed;
}

}  // namespace aerolith::sim
