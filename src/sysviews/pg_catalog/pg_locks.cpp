#include "ddl/catalog/catalog_view.h"
#include "session/state/session_transaction.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/commit/xid_registry.h"
#include "txn/locks/advisory_tag.h"
#include "txn/locks/lock_modes.h"

namespace aerolith {
namespace {

/// Identifies a lock holder. The process ID is 0 for a prepared transaction.
using Holder = std::pair<std::int32_t, TransactionId>;

Holder holder_of(const LockInfo& lock) {
    return {lock.process_id, lock.transaction_id};
}

/// PostgreSQL stores row locks in the rows and does not list them. A waiter is shown as waiting for the holder's
/// transaction ID instead. aerolith.locks lists the row locks themselves.
class LockRows {
  public:
    explicit LockRows(RowBuilder& row) : row_(row) {}

    Status relation_or_object(const LockInfo& lock, Oid database) {
        if (lock.lock_class == LockClass::kRelation) {
            row_.set("locktype", "relation").set("database", database).set("relation", lock.low);
        } else if (lock.lock_class == LockClass::kObject) {
            row_.set("locktype", "object")
                .set("database", lock.low >> 32)
                .set("classid", lock.high)
                .set("objid", lock.low & 0xFFFFFFFF);
        } else {
            row_.set("locktype", "advisory")
                .set("database", advisory_database(lock.high))
                .set("classid", lock.low >> 32)
                .set("objid", lock.low & 0xFFFFFFFF)
                .set("objsubid", advisory_numbers(lock.high));
        }
        return held_by(holder_of(lock),
                       relation_lock_name(static_cast<RelationLockMode>(lock.mode)), lock.granted,
                       lock.fast_path);
    }

    /// Emits the locks that every transaction holds on its own IDs until it ends.
    Status own(const Holder& holder) {
        if (holder.first != 0) {
            row_.set("locktype", "virtualxid").set("virtualxid", name(holder));
            TRY(held_by(holder, "ExclusiveLock", true, true));
        }
        if (holder.second == 0) return {};
        row_.set("locktype", "transactionid").set("transactionid", holder.second);
        return held_by(holder, "ExclusiveLock", true, false);
    }

    Status wait(const Holder& waiter, const Holder& other) {
        row_.set("locktype", "transactionid").set("transactionid", other.second);
        return held_by(waiter, "ShareLock", false, false);
    }

  private:
    static std::string name(const Holder& holder) {
        return fmt::format("{}/{}", holder.first == 0 ? -1 : holder.first, holder.second);
    }
    Status held_by(const Holder& holder, std::string_view mode, bool granted, bool fast_path) {
        if (holder.first != 0) row_.set("pid", holder.first);
        row_.set("virtualtransaction", name(holder)).set("mode", mode);
        return row_.set("granted", granted).set("fastpath", fast_path).emit();
    }

    RowBuilder& row_;
};

/// Returns all locks, with those of the session's own transaction under its pg_current_xact_id(). A transaction whose
/// internal ID equals that number is shown under the session's internal ID instead.
Result<std::vector<LockInfo>> locks_with_shown_ids(CatalogView& session,
                                                   SessionTransaction& transaction) {
    std::vector<LockInfo> locks = session.storage().transactions().locks();
    const std::optional<TransactionId> own = session.transaction().transaction_id_if_assigned();
    if (!own) return locks;
    const auto shown = static_cast<TransactionId>(TRY(transaction.durable_id()));
    for (LockInfo& lock : locks) {
        if (lock.transaction_id == *own)
            lock.transaction_id = shown;
        else if (lock.transaction_id == shown)
            lock.transaction_id = *own;
    }
    return locks;
}

}  // namespace

Status produce_pg_locks(SystemViewContext& context, RowBuilder& row) {
    CatalogView& session = context.session;
    LockRows rows(row);
    std::set<Holder> holders;
    std::multimap<std::uint64_t, Holder> row_holders;
    std::vector<const LockInfo*> waiting;
    const std::vector<LockInfo> locks =
        TRY(locks_with_shown_ids(context.session, context.transaction));
    for (const LockInfo& lock : locks) {
        holders.insert(holder_of(lock));
        if (lock.lock_class == LockClass::kObject &&
            (lock.high == kSerializableWriters || lock.high == kXidLocks))
            continue;
        if (lock.lock_class != LockClass::kRow)
            TRY(rows.relation_or_object(lock, session.database()));
        else if (lock.granted)
            row_holders.emplace(lock.low, holder_of(lock));
        else
            waiting.push_back(&lock);
    }
    const bool is_listed = std::ranges::any_of(holders, [&](const Holder& holder) {
        return holder.first == context.session.process().id;
    });
    if (!is_listed) holders.insert({context.session.process().id, 0});
    for (const Holder& holder : holders) TRY(rows.own(holder));
    // System tables are read without locks, but tools expect the lock that PostgreSQL takes on pg_locks itself.
    const Holder own = *holders.lower_bound({context.session.process().id, 0});
    TRY(rows.relation_or_object({LockClass::kRelation, 0, row.table().oid,
                                 static_cast<std::uint8_t>(RelationLockMode::kAccessShare), true,
                                 true, own.first, own.second},
                                session.database()));
    for (const LockInfo* lock : waiting) {
        const auto [first, last] = row_holders.equal_range(lock->low);
        const auto other = std::find_if(
            first, last, [&](const auto& entry) { return entry.second != holder_of(*lock); });
        if (other != last) TRY(rows.wait(holder_of(*lock), other->second));
    }
    return {};
}

}  // namespace aerolith
