#include "features/quotas/quota_meter.h"

#include "catalog/authority.h"
#include "session/instance_parts.h"
#include "session/state/session_context.h"
#include "storage/cache/index_summary.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/spill/spill_space.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith {

NodeQuotas& QuotaMeter::node() {
    if (!node_) node_ = &session_.parts().feature<NodeQuotas>();
    return *node_;
}

std::unique_ptr<StorageMeter> QuotaMeter::make_sibling() {
    return std::make_unique<QuotaMeter>(session_);
}

QuotaSet QuotaMeter::quotas_for(Oid owner) {
    const CatalogPtr& catalog = session_.catalog_state().current();
    if (!catalog || is_prepaid_) return {};
    const auto database = catalog->databases().find(session_.database());
    if (database == catalog->databases().end()) return {};
    return quotas_covering(*catalog, *database->second, owner);
}

const QuotaMeter::Payer& QuotaMeter::payer_of(const QuotaSet& quotas) {
    is_active = true;
    if (const auto found = payers_.find(quotas); found != payers_.end()) return found->second;
    Payer payer;
    for (const Oid holder : quotas) {
        if (!reservations_.contains(holder)) {
            const std::string key = session_.store().descriptor_key(
                session_.catalog().role(holder) ? ObjectClass::kRole : ObjectClass::kDatabase,
                holder);
            RowBuffer row;
            const auto stored = session_.storage().store().latest(key, row);
            reservations_.emplace(holder, Reservation{node().account(holder),
                                                      stored.ok() ? stored->commit : Timestamp()});
        }
        payer.push_back(&reservations_.at(holder));
    }
    return payers_[quotas] = std::move(payer);
}

void QuotaMeter::assign(std::uint32_t index, Oid owner) {
    is_deleting = false;
    if (const QuotaSet quotas = quotas_for(owner); quotas.empty()) {
        assigned_.erase(index);
    } else {
        const Payer* payer = &payer_of(quotas);
        assigned_[index] = payer;
    }
}

std::size_t QuotaMeter::entry_of(const Payer& payer) {
    for (std::size_t at = entries_.size(); at-- > 0 && entries_[at].savepoint == newest_savepoint;)
        if (entries_[at].payer == &payer) return at;
    entries_.push_back({newest_savepoint, &payer});
    return entries_.size() - 1;
}

void QuotaMeter::grow(std::size_t entry, std::int64_t bytes) {
    entries_[entry].growth += bytes;
    for (Reservation* reservation : *entries_[entry].payer) reservation->growth += bytes;
}

void QuotaMeter::waive(std::size_t entry, std::int64_t bytes) {
    entries_[entry].waived += bytes;
    for (Reservation* reservation : *entries_[entry].payer) reservation->waived += bytes;
}

Status QuotaMeter::charge(Transaction& transaction, const Payer& payer, std::int64_t bytes) {
    constexpr std::int64_t kMaxUncheckedBytes = 256 << 10;
    if (bytes > 0 && is_deleting) return {};
    grow(entry_of(payer), bytes);
    if (bytes <= 0) return {};
    unchecked_ += bytes;
    return unchecked_ > kMaxUncheckedBytes && !is_replacing ? reserve(transaction) : Status();
}

Status QuotaMeter::record(Transaction& transaction, std::string_view key, std::size_t added,
                          std::optional<std::size_t> replaced) {
    constexpr std::size_t kMaxReplacedKeys = 2048, kMaxReplacedKeyBytes = 256u << 10;
    const auto found = assigned_.find(index_of_key(key));
    if (found == assigned_.end()) return {};
    const Payer& payer = *found->second;
    if (!replaced) {
        if (replaced_.size() == kMaxReplacedKeys || replaced_key_bytes_ > kMaxReplacedKeyBytes)
            TRY(settle_replaced(transaction));
        replaced_.push_back({std::string(key), entry_of(payer)});
        replaced_key_bytes_ += key.size();
    }
    return charge(
        transaction, payer,
        static_cast<std::int64_t>(added) - static_cast<std::int64_t>(replaced.value_or(0)));
}

Status QuotaMeter::add(Transaction& transaction, std::uint32_t index, std::size_t bytes) {
    const auto found = assigned_.find(index);
    if (found == assigned_.end()) return {};
    return charge(transaction, *found->second, static_cast<std::int64_t>(bytes));
}

Status QuotaMeter::charge_definition(Transaction& transaction, Oid from, Oid to, std::int64_t bytes,
                                     bool is_waived) {
    is_deleting = false;
    QuotaSet quotas;
    std::ranges::set_intersection(quotas_for(from), quotas_for(to), std::back_inserter(quotas));
    if (quotas.empty()) return {};
    const Payer& payer = payer_of(quotas);
    std::int64_t waived = bytes > 0 && !is_waived ? 0 : bytes;
    for (const Reservation* reservation : payer) waived = std::max(waived, -reservation->waived);
    waive(entry_of(payer), waived);
    return charge(transaction, payer, bytes - waived);
}

void QuotaMeter::drop(std::uint32_t index) {
    const auto found = assigned_.find(index);
    if (found == assigned_.end()) return;
    dropped_.push_back({index, entry_of(*found->second)});
    assigned_.erase(found);
}

Result<std::int64_t> QuotaMeter::visible_bytes(Transaction& transaction, const KeySpan& span) {
    CancelToken& cancel = session_.cancel_token();
    // The caller has locked the rows, so this snapshot has their newest versions.
    const auto slot = session_.storage().transactions().attach_session(0, &cancel);
    const auto reader = session_.storage().transactions().begin(*slot, {.read_only = true});
    const Timestamp at = TRY(reader->begin_statement()).timestamp;
    if (!transaction.has_written_in(span)) return node().usage().bytes_at(span, at, cancel);
    const Pause pause = yielding_pause(&cancel);
    const auto cursor = TRY(transaction.scan({at, UINT32_MAX}, span));
    std::size_t bytes = 0;
    for (KeyValueBatch batch;;) {
        TRY(cursor->next(batch, 256));
        if (batch.empty()) return static_cast<std::int64_t>(bytes);
        for (std::size_t i = 0; i < batch.size(); ++i)
            bytes += batch.key(i).size() + batch.value(i).size();
        TRY(pause());
    }
}

// The keys are locked, or belong to locked rows, so their committed versions have not changed.
Status QuotaMeter::settle_replaced(Transaction& transaction) {
    constexpr Timestamp kNewest{UINT64_MAX};
    CommittedRows& rows = transaction.committed_rows();
    CancelToken& cancel = session_.cancel_token();
    RowBuffer row;
    while (!replaced_.empty()) {
        std::vector<std::string_view> keys;
        for (const ReplacedKey& each : replaced_) keys.push_back(each.key);
        const PrefetchedVersions versions = rows.prefetch_latest(keys, kNewest, cancel);
        // Large rows need several requests. One key is always read, so that the loop ends.
        bool may_read_remotely = true;
        Status failure;
        std::erase_if(replaced_, [&](const ReplacedKey& each) {
            std::optional<std::size_t> size;
            if (const PrefetchedVersions::Version* known = versions.find(each.key)) {
                if (known->found && !known->deleted) size = known->row.size();
            } else {
                if (!failure.ok() ||
                    (rows.is_in_group(each.key) && !std::exchange(may_read_remotely, false)))
                    return false;
                Result<MvccStore::Version> version = rows.latest(each.key, kNewest, row, cancel);
                if (!version.ok()) {
                    failure = version.take_error();
                    return false;
                }
                if (version->found && !version->deleted) size = row.view().size();
            }
            if (size) grow(each.entry, -static_cast<std::int64_t>(each.key.size() + *size));
            return true;
        });
        TRY(std::move(failure));
        TRY(cancel.check());
    }
    replaced_key_bytes_ = 0;
    return {};
}

Status QuotaMeter::settle_dropped(Transaction& transaction) {
    std::set<std::uint32_t> seen;
    for (DroppedIndex& dropped : dropped_) {
        if (!seen.insert(dropped.index).second || dropped.is_settled) continue;
        const KeySpan span = KeySpan::of_prefix(with_big_endian({}, dropped.index));
        grow(dropped.entry, -TRY(visible_bytes(transaction, span)));
        dropped.is_settled = true;
    }
    return {};
}

Status QuotaMeter::reserve(Transaction& transaction) {
    CancelToken& cancel = session_.cancel_token();
    for (auto& [holder, reservation] : reservations_) {
        QuotaAccount& account = *reservation.account;
        const auto take = [&, &own = reservation] {
            if (own.growth > own.held && account.take(own.growth - own.held, own.version))
                own.held = own.growth;
            return own.growth <= own.held;
        };
        if (take()) continue;
        TRY(settle_replaced(transaction));
        if (!take()) TRY(settle_dropped(transaction));
        if (!take()) {
            TRY(node().reserve(account, reservation.growth - reservation.held, reservation.version,
                               cancel));
            reservation.held = reservation.growth;
        } else if (account.is_renewal_due()) {
            // Without credit, every update would have to read the rows that it replaces.
            (void)node().reserve(account, 0, reservation.version, cancel);
            TRY(cancel.check());
        }
    }
    unchecked_ = 0;
    return {};
}

void QuotaMeter::give_back_surplus() {
    for (auto& [holder, reservation] : reservations_) {
        const std::int64_t surplus =
            reservation.held - std::max<std::int64_t>(reservation.growth, 0);
        if (surplus <= 0) continue;
        reservation.account->give_back(surplus, reservation.version);
        reservation.held -= surplus;
    }
}

Status QuotaMeter::check(Transaction& transaction, Point point) {
    if (!is_active || is_committing_) return {};
    if (unchecked_ > 0 || point == Point::kCommit) TRY(reserve(transaction));
    if (point != Point::kCommit) return {};
    give_back_surplus();
    for (auto& [holder, reservation] : reservations_)
        reservation.account->begin_commit(reservation.held);
    is_committing_ = true;
    return {};
}

Status QuotaMeter::transfer(Transaction& transaction, const KeySpan& span, Oid from, Oid to) {
    const QuotaSet before = quotas_for(from), after = quotas_for(to);
    const Catalog& catalog = session_.catalog();
    for (const Oid holder : before)
        if (!std::ranges::binary_search(after, holder) &&
            !AccessChecker(catalog, session_.database()).is_superuser(session_.current_role()))
            return error(SqlState::kInsufficientPrivilege,
                         "must be superuser to move data out of the storage quota of {}",
                         quota_holder_name(catalog, holder));
    QuotaSet gained;
    std::ranges::set_difference(after, before, std::back_inserter(gained));
    if (gained.empty()) return {};
    const std::int64_t bytes = TRY(visible_bytes(transaction, span));
    return charge(transaction, payer_of(gained), bytes);
}

Status QuotaMeter::transfer_database(Transaction& transaction, const DatabaseDescriptor& before,
                                     const DatabaseDescriptor& after) {
    is_deleting = false;
    const Catalog& catalog = session_.catalog();
    QuotaSet gained;
    std::ranges::set_difference(quotas_covering(catalog, after, kDatabaseOwnerRole),
                                quotas_covering(catalog, before, kDatabaseOwnerRole),
                                std::back_inserter(gained));
    if (gained.empty()) return {};
    StorageUsage& usage = node().usage();
    CancelToken& cancel = session_.cancel_token();
    const auto slot = session_.storage().transactions().attach_session(0, &cancel);
    const auto reader = session_.storage().transactions().begin(*slot, {.read_only = true});
    const Timestamp at = TRY(reader->begin_statement()).timestamp;
    const StorageInventoryPtr inventory = TRY(usage.inventory(at, cancel));
    std::int64_t bytes = 0;
    for (const StorageInventory::Item& item : inventory->items)
        if (item.database == after.oid && item.owner == kDatabaseOwnerRole && !item.is_temporary)
            bytes += TRY(usage.bytes_at(item, at, cancel));
    return charge(transaction, payer_of(gained), bytes);
}

Status QuotaMeter::charge_copy(Transaction& transaction, const DatabaseDescriptor& copy, Oid source,
                               Timestamp at) {
    is_prepaid_ = true;
    const Catalog& catalog = session_.catalog();
    const auto has_quota = [&](const auto& role) {
        return !quotas_of(catalog, role.first).empty();
    };
    if (quotas_covering(catalog, copy, kInvalidOid).empty() &&
        std::ranges::none_of(catalog.roles(), has_quota))
        return {};
    StorageUsage& usage = node().usage();
    CancelToken& cancel = session_.cancel_token();
    const StorageInventoryPtr inventory = TRY(usage.inventory(at, cancel));
    for (const StorageInventory::Item& item : inventory->items) {
        if (item.database != source || item.is_temporary) continue;
        const QuotaSet quotas = quotas_covering(catalog, copy, item.owner);
        if (quotas.empty()) continue;
        const std::int64_t bytes = TRY(usage.bytes_at(item, at, cancel));
        TRY(charge(transaction, payer_of(quotas), bytes));
    }
    return check(transaction, Point::kStatementEnd);
}

std::vector<QuotaCharge> QuotaMeter::charges() const {
    std::vector<QuotaCharge> all;
    for (const auto& [holder, reservation] : reservations_)
        if (reservation.held > 0) all.push_back({holder, reservation.held});
    return all;
}

void QuotaMeter::roll_back_to(std::uint32_t savepoint) {
    for (; !entries_.empty() && entries_.back().savepoint >= savepoint; entries_.pop_back()) {
        grow(entries_.size() - 1, -entries_.back().growth);
        waive(entries_.size() - 1, -entries_.back().waived);
    }
    const auto is_undone = [&](const auto& each) { return each.entry >= entries_.size(); };
    std::erase_if(replaced_, is_undone);
    std::erase_if(dropped_, is_undone);
    assigned_table = 0;
    if (!is_committing_) give_back_surplus();
}

void QuotaMeter::end_transaction() {
    assigned_table = newest_savepoint = 0;
    is_prepaid_ = false;
    if (!std::exchange(is_active, false)) return;
    for (auto& [holder, reservation] : reservations_) {
        if (is_committing_)
            reservation.account->end_commit(reservation.held);
        else
            reservation.account->give_back(reservation.held, reservation.version);
    }
    assigned_.clear();
    entries_.clear();
    payers_.clear();
    reservations_.clear();
    replaced_.clear();
    dropped_.clear();
    replaced_key_bytes_ = 0;
    unchecked_ = 0;
    is_committing_ = false;
}

}  // namespace aerolith
