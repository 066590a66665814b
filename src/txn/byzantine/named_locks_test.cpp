#include "txn/byzantine/named_locks.h"

#include <doctest/doctest.h>

#include "cluster/state/lock_traces.h"
#include "storage/memory_store.h"
#include "txn/byzantine/commit_basis.h"
#include "txn/locks/lock_manager.h"

namespace aerolith {
namespace {

constexpr std::string_view kLockedTableKey{"\0\1\0\0key", 7};

/// A transaction that locks the row at kLockedTableKey, and may write it.
struct RowLockHolder {
    RowLockMode mode;
    std::optional<WriteKind> write{};
    bool is_absent = false;

    CommitConditions conditions(std::uint64_t since, bool has_groups) const {
        NamedLocks locks;
        const LockName name(LockManager::row_tag(kLockedTableKey), static_cast<std::uint8_t>(mode));
        locks.add({name, {since}, std::string(kLockedTableKey), is_absent});
        WriteSet writes;
        if (write) writes.add(kLockedTableKey, {}, *write, 0);
        CommitConditions conditions;
        conditions.held_locks = locks.conditions(&writes, has_groups).value();
        return conditions;
    }
};

/// The traces of a replica, and the version of the one row that is locked.
struct TracingReplica {
    MvccStore store{std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>())};
    Timestamp version{5};

    void record(const CommitConditions& conditions, std::uint64_t commit) {
        ApplyBatch batch(store, false);
        ApplyContext context(kSystemGroup, batch);
        REQUIRE(LockTraces(context).record(conditions, {commit}).ok());
        REQUIRE(batch.commit().ok());
    }
    CommitVerdict check(const CommitConditions& conditions) {
        ApplyBatch batch(store, false);
        ApplyContext context(kSystemGroup, batch);
        const auto version_of = [&](std::string_view) -> Result<std::optional<Timestamp>> {
            return std::optional(version);
        };
        return LockTraces(context).check(conditions, version_of).value();
    }
};

CommitConditions naming_lock(LockClass lock_class, std::uint64_t number, std::uint8_t mode,
                             std::uint64_t since) {
    NamedLocks locks;
    locks.add({LockName({lock_class, 1, number}, mode), {since}});
    CommitConditions conditions;
    conditions.held_locks = locks.conditions(nullptr, true).value();
    return conditions;
}

TEST_CASE("named locks: of two holders of a row, the later commit fails if their modes conflict") {
    using enum RowLockMode;
    const RowLockHolder holders[] = {{kKeyShare},
                                     {kShare},
                                     {kNoKeyUpdate},
                                     {kUpdate},
                                     {kNoKeyUpdate, WriteKind::kReplaceKeepingKeys},
                                     {kUpdate, WriteKind::kReplace},
                                     {kUpdate, WriteKind::kErase}};
    for (const bool has_groups : {false, true}) {
        const CommitVerdict rejection =
            has_groups ? CommitVerdict::kGroupLockConflict : CommitVerdict::kLockConflict;
        for (const RowLockHolder& first : holders) {
            TracingReplica replica;
            replica.record(first.conditions(10, has_groups), 20);
            if (first.write) replica.version = {first.write == WriteKind::kErase ? 0u : 20u};
            for (const RowLockHolder& second : holders) {
                // The versions that the writes name decide between two writers.
                const bool fails =
                    row_locks_conflict(first.mode, second.mode) && !(first.write && second.write);
                const bool is_untraced = first.write && first.mode != kUpdate;
                CHECK(replica.check(second.conditions(10, has_groups)) ==
                      (!fails                       ? CommitVerdict::kCommitted
                       : is_untraced && !has_groups ? CommitVerdict::kLockedRowChanged
                                                    : rejection));
                CHECK(replica.check(second.conditions(20, has_groups)) ==
                      CommitVerdict::kCommitted);
            }
        }
    }
}

TEST_CASE("named locks: object locks and advisory locks conflict like table locks") {
    for (const LockClass lock_class : {LockClass::kObject, LockClass::kAdvisory}) {
        for (std::uint8_t first = 1; first <= 8; ++first) {
            TracingReplica replica;
            replica.record(naming_lock(lock_class, 7, first, 10), 20);
            for (std::uint8_t second = 1; second <= 8; ++second) {
                const bool fails = relation_locks_conflict(static_cast<RelationLockMode>(first),
                                                           static_cast<RelationLockMode>(second));
                CHECK(replica.check(naming_lock(lock_class, 7, second, 10)) ==
                      (fails ? CommitVerdict::kLockConflict : CommitVerdict::kCommitted));
            }
            CHECK(replica.check(naming_lock(lock_class, 8, 8, 10)) == CommitVerdict::kCommitted);
        }
    }
}

TEST_CASE("named locks: inserts and plain updates leave no trace") {
    const RowLockHolder inserter{RowLockMode::kUpdate, WriteKind::kInsertNew, true};
    CHECK(inserter.conditions(10, false).held_locks.empty());
    CHECK(inserter.conditions(10, true).held_locks.empty());
    const RowLockHolder updater{RowLockMode::kNoKeyUpdate, WriteKind::kReplaceKeepingKeys};
    CHECK(updater.conditions(10, false).held_locks.at(0).mode == 0);
    CHECK(updater.conditions(10, true).held_locks.at(0).mode == 0);
}

TEST_CASE("named locks: a lock that is older than an evicted trace fails without blame") {
    const CommitConditions old = naming_lock(LockClass::kAdvisory, 0, 8, 10);
    LockCondition::Name name = old.held_locks.at(0).name;
    const std::uint32_t bucket = LockTraces::bucket_of(name);
    TracingReplica replica;
    for (std::uint64_t count = 0; count <= LockTraces::kTracesPerBucket; ++count) {
        CHECK(replica.check(old) == CommitVerdict::kCommitted);
        for (++name.low; LockTraces::bucket_of(name) != bucket;) ++name.low;
        const CommitConditions other = naming_lock(LockClass::kAdvisory, name.low, 8, 10);
        replica.record(other, 20 + count);
        replica.record(other, 20 + count);  // as after a crash
    }
    CHECK(replica.check(old) == CommitVerdict::kLockUnverifiable);
    CHECK(replica.check(naming_lock(LockClass::kAdvisory, 0, 8, 20)) == CommitVerdict::kCommitted);
    CommitConditions prepared = old;
    prepared.commits_prepared = true;
    CHECK(replica.check(prepared) == CommitVerdict::kCommitted);
}

TEST_CASE("named locks: the first grant counts, up to a limit, and a rollback undoes later ones") {
    CommitBasis basis;
    REQUIRE(basis.note_row_lock(kLockedTableKey, RowLockMode::kKeyShare, {10}).ok());
    const std::size_t savepoint = basis.position();
    for (const std::uint64_t since : {20u, 30u}) {
        basis.undo_after(savepoint);
        basis.note_row(kLockedTableKey, {});
        for (const RowLockMode mode : {RowLockMode::kKeyShare, RowLockMode::kUpdate})
            REQUIRE(basis.note_row_lock(kLockedTableKey, mode, {since}).ok());
        REQUIRE(basis.named_locks().size() == 2);
        CHECK(basis.named_locks()[0].since.value == 10);
        CHECK(basis.named_locks()[1].since.value == since);
        CHECK(basis.named_locks()[1].is_absent);
        for (std::uint64_t number = 0; number < LockCondition::kMaxPerCommit; ++number)
            basis.note_lock({LockName({LockClass::kObject, 1, number}, 1), {since}});
        CHECK(basis.named_locks().size() == LockCondition::kMaxPerCommit);
    }
}

}  // namespace
}  // namespace aerolith
