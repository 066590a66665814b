#include "executor/rows/opaque_key_checker.h"

#include "executor/foreign_keys/foreign_keys.h"
#include "executor/rows/key_columns.h"
#include "types/range/user_order.h"

namespace aerolith {
namespace {

/// Sorting a group costs about as much as this many scans of it.
constexpr int kScansBeforeSorting = 16;
constexpr std::size_t kMinSortedGroup = 32;

/// Returns a striped counter. Sharing a stripe with another transaction only discards sorted keys needlessly.
std::atomic<std::uint64_t>& opaque_write_counter(const Transaction& transaction, IndexId index) {
    constexpr std::size_t kStripes = 8191;
    static std::atomic<std::uint64_t> counters[kStripes];
    return counters[(std::hash<const void*>()(&transaction) + index) % kStripes];
}

}  // namespace

OpaqueKeyChecker::OpaqueKeyChecker(const IndexedTable& table, const IndexDescriptor& index)
    : table_(table),
      index_(index),
      writes_(opaque_write_counter(table.context.transaction, index.storage)) {}

Status OpaqueKeyChecker::comparing(const std::function<Status()>& work) {
    ExecContext& context = table_.context;
    if (!order_) order_ = TRY(OpaqueKeyOrder::of(index_, context));
    const auto caught = [&] { return catch_bound_failure(work); };
    if (!context.session.internal) return caught();
    return context.session.internal->with_hidden_keys(table_.format.table(), index_, caught);
}

Result<std::vector<OpaqueKeyChecker::Match>> OpaqueKeyChecker::search(const OpaqueEntry& wanted) {
    if (const std::uint64_t writes = writes_; std::exchange(known_writes_, writes) != writes)
        large_groups_.clear();
    std::vector<Match> matches;
    const auto known = large_groups_.find(wanted.group);
    if (known != large_groups_.end() && known->second.sorted) {
        for (auto [at, end] = known->second.sorted->equal_range(wanted.key); at != end; ++at)
            matches.push_back({at->first, at->second});
        return matches;
    }
    std::optional<SortedKeys> sorted;
    if (known != large_groups_.end() && ++known->second.scans >= kScansBeforeSorting)
        sorted.emplace(*order_);
    Transaction& transaction = table_.context.transaction;
    const Snapshot newest = TRY(transaction.snapshot_with({.commit = transaction.visible()}));
    const auto cursor =
        TRY(transaction.scan(newest, KeySpan::of_prefix(std::string(wanted.group))));
    std::size_t size = 0;
    KeyValueBatch batch;
    do {
        TRY(cursor->next(batch, kVectorSize));
        std::vector<OpaqueKey> keys;
        for (std::size_t i = 0; i < batch.size(); ++i)
            keys.push_back(TRY(OpaqueEntry::decode(index_, batch.key(i), batch.value(i))).key);
        for (const std::size_t i : order_->find_equal(keys, wanted.key))
            matches.push_back({keys[i], std::string(batch.key(i))});
        for (std::size_t i = 0; sorted && i < batch.size(); ++i)
            sorted->emplace(std::move(keys[i]), batch.key(i));
        size += batch.size();
    } while (!batch.empty());
    if (size >= kMinSortedGroup)
        large_groups_[std::string(wanted.group)].sorted = std::move(sorted);
    return matches;
}

Result<bool> OpaqueKeyChecker::is_current(const Match& match) {
    if (!TRY(table_.context.transaction.latest(match.entry_key, buffer_)).exists()) return false;
    const OpaqueEntry stored = TRY(OpaqueEntry::decode(index_, match.entry_key, buffer_.view()));
    return std::ranges::equal(stored.key, match.key, same_image);
}

Result<std::optional<OpaqueKeyChecker::Duplicate>> OpaqueKeyChecker::find_duplicate(
    const TableFormat::Entry& entry) {
    const OpaqueEntry wanted = TRY(OpaqueEntry::decode(index_, entry.key, entry.value));
    std::optional<Duplicate> found;
    if (wanted.key.empty()) return found;
    Transaction& transaction = table_.context.transaction;
    const SavepointId unlocked = transaction.savepoint();
    for (bool has_waited = true; std::exchange(has_waited, false);) {
        TRY(transaction.lock_row(wanted.group, RowLockMode::kUpdate));
        std::vector<Match> matches;
        TRY(comparing([&]() -> Status {
            matches = TRY(search(wanted));
            return {};
        }));
        for (const Match& match : matches) {
            if (match.entry_key == entry.key || !TRY(is_current(match))) continue;
            // A transaction that deletes the row locks only the row.
            const std::string row_key =
                TRY(table_.format.row_key_of(match.entry_key, buffer_.view()));
            const SavepointId before_row = transaction.savepoint();
            if (TRY(transaction.lock_row(row_key, RowLockMode::kShare, WaitPolicy::kNoWait)) ==
                LockOutcome::kNotAvailable) {
                // The row's writer may need the group next, so release the group while waiting.
                transaction.rollback_to(unlocked);
                large_groups_.clear();
                TRY(transaction.lock_row(row_key, RowLockMode::kShare));
                transaction.rollback_to(unlocked);
                has_waited = true;
                break;
            }
            if (TRY(is_current(match))) found = Duplicate{match.entry_key, row_key};
            transaction.rollback_to(before_row);
            if (found) break;
        }
    }
    transaction.release(unlocked);
    return found;
}

Status OpaqueKeyChecker::note_written(const TableFormat::Entry& entry) {
    OpaqueEntry written = TRY(OpaqueEntry::decode(index_, entry.key, entry.value));
    ++writes_;
    ++known_writes_;
    const auto group = large_groups_.find(written.group);
    if (group == large_groups_.end() || !group->second.sorted) return {};
    return comparing([&] {
        group->second.sorted->emplace(std::move(written.key), entry.key);
        return Status();
    });
}

Result<bool> OpaqueKeyChecker::lock_group(const TableFormat::Entry& entry, WaitPolicy policy) {
    const OpaqueEntry wanted = TRY(OpaqueEntry::decode(index_, entry.key, entry.value));
    return TRY(table_.context.transaction.lock_row(wanted.group, RowLockMode::kUpdate, policy)) !=
           LockOutcome::kNotAvailable;
}

Result<bool> OpaqueKeyChecker::have_same_key(const TableFormat::Entry& left,
                                             const TableFormat::Entry& right) const {
    const OpaqueEntry first = TRY(OpaqueEntry::decode(index_, left.key, left.value));
    const OpaqueEntry second = TRY(OpaqueEntry::decode(index_, right.key, right.value));
    return std::ranges::equal(first.key, second.key, same_image);
}

Result<OpaqueKeyVerifier::StoredEntry> OpaqueKeyVerifier::add(std::string_view key,
                                                              std::string_view value) {
    OpaqueEntry entry = TRY(OpaqueEntry::decode(index_, key, value));
    if (entry.key.empty()) return StoredEntry();
    if (!seen_) seen_.emplace(TRY(OpaqueKeyOrder::of(index_, context_)));
    if (group_ != entry.group) seen_->clear();
    group_ = entry.group;
    return catch_bound_failure([&]() -> Result<StoredEntry> {
        const auto [at, is_new] = seen_->try_emplace(std::move(entry.key), key, value);
        return is_new ? StoredEntry() : at->second;
    });
}

}  // namespace aerolith
