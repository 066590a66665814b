#include "txn/gateway/gateway_session.h"
#include "common/assert.h"
#include "common/mutex_held.h"
#include "txn/commit/ssi_transaction.h"

#include <algorithm>

namespace aerolith {

SessionHead GatewaySession::head() {
    SessionHead head = counts();
    head.sequence = ++last_sequence;
    head.database = owner.database;
    head.lock_timeout = static_cast<std::uint32_t>(owner.lock_timeout.count());
    head.deadlock_timeout = static_cast<std::uint32_t>(owner.deadlock_timeout.count());
    return head;
}

SessionHead GatewaySession::counts() {
    DEBUG_ASSERT(is_held(mutex));
    SessionHead head;
    head.id = id;
    head.process_id = owner.process_id();
    head.transaction_id = owner.transaction_id();
    head.release_from = release_from;
    head.tables = leased_tables;
    tables_sent_through = leased_tables.through;
    head.held = numbers.size();
    head.session_held = owner.advisory_.session_size();
    if (xids.own != 0 || xids.prepared != 0 || (xids.committed != 0 && release_from != 0))
        head.xids = xids;
    return head;
}

/// A request is covered if the held modes conflict with every mode that the requested mode conflicts with.
bool GatewaySession::covers(const LockTag& tag, std::uint8_t mode) const {
    DEBUG_ASSERT(is_held(mutex));
    if (tag.lock_class == LockClass::kRelation && owner.is_private(static_cast<Oid>(tag.low)))
        return true;
    auto found = masks.find(tag);
    if (found == masks.end()) return false;
    const LockMask wanted = lock_conflicts(tag.lock_class, mode);
    LockMask guarded = 0;
    const std::uint8_t modes = tag.lock_class == LockClass::kRow ? 4 : 8;
    for (std::uint8_t held = 1; held <= modes; ++held) {
        if (found->second & lock_bit(held)) guarded |= lock_conflicts(tag.lock_class, held);
    }
    return (found->second & lock_bit(mode)) ||
           (tag.lock_class != LockClass::kAdvisory && (wanted & ~guarded) == 0);
}

bool GatewaySession::may_block_others() const {
    DEBUG_ASSERT(is_held(mutex));
    return !knows_all_locks() || std::ranges::any_of(masks, [](const auto& held) {
        if (held.first.lock_class == LockClass::kRelation) return (held.second & ~kWeakModes) != 0;
        return held.first != serializable_writer_lock().tag();
    });
}

void GatewaySession::record(const LockTag& tag, std::uint8_t mode, std::uint64_t number) {
    DEBUG_ASSERT(is_held(mutex));
    masks[tag] |= lock_bit(mode);
    owner.push_held(tag, lock_bit(mode), LockOwner::Place::kTable);
    numbers.push_back(number);
}

void GatewaySession::record_leased_table(const LockName& table, std::uint64_t table_lease) {
    leased_tables.through = next_number++;
    leased_tables.locks.push_back({leased_tables.through, table_lease, table});
    record(table.tag(), table.mode, leased_tables.through);
}

void GatewaySession::release_unacknowledged(std::uint64_t number) {
    DEBUG_ASSERT(is_held(mutex));
    release_from = release_from == 0 ? number : std::min(release_from, number);
    release_until = next_number;
}

void GatewaySession::remove_modes(const LockTag& tag, LockMask modes) {
    const auto found = masks.find(tag);
    if (found != masks.end() && (found->second &= static_cast<LockMask>(~modes)) == 0)
        masks.erase(found);
}

bool GatewaySession::truncate_locks(std::size_t position) {
    DEBUG_ASSERT(is_held(mutex));
    if (numbers.size() <= position) return false;
    const std::uint64_t first = numbers.at(position);
    const std::size_t leased =
        std::erase_if(leased_tables.locks, [&](const auto& lock) { return lock.number >= first; });
    const bool was_sent = leased < numbers.size() - position || first <= tables_sent_through;
    if (was_sent) release_unacknowledged(first);
    while (const std::optional<LockOwner::Held> held = owner.pop_held(position))
        remove_modes(held->tag, held->added);
    numbers.truncate(position);
    owner.spilled_below_ = std::min<std::uint64_t>(owner.spilled_below_, position);
    return was_sent;
}

void GatewaySession::evict_old_row_locks() {
    DEBUG_ASSERT(is_held(mutex));
    std::size_t to_free = owner.row_lock_bytes() / 2;
    std::erase_if(owner.held_, [&](const LockOwner::Held& held) {
        if (to_free == 0 || held.tag.lock_class != LockClass::kRow) return false;
        remove_modes(held.tag, held.added);
        to_free -= std::min(to_free, LockOwner::kLockBytes);
        --owner.row_entries_;
        owner.spilled_below_ = held.position + 1;
        return true;
    });
}

void GatewaySession::clear_locks() {
    (void)truncate_locks(0);
    xids.own = 0;
    release_from = 0;
    has_begun = false;
    end_unconfirmed = false;
}

RegisteredSession GatewaySession::registration() {
    RegisteredSession result;
    result.head = counts();
    result.head.release_from = 0;
    std::vector<std::vector<LockName>> held = acquired_locks(owner);
    for (std::size_t i = 0; i < held.size(); ++i)
        result.held.push_back({numbers.at(i), std::move(held[i])});
    for (const auto& [tag, mode] : owner.advisory_.session_locks())
        result.session_held.emplace_back(tag, mode);
    return result;
}

}  // namespace aerolith
