#include "cluster/state/write_rules.h"

#include <list>

#include "cluster/commands/write_transaction.h"
#include "cluster/state/group_decisions.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

static bool is_valid_written_key(std::string_view key) {
    if (key.starts_with(kJournalIndexPrefix))
        return is_unstamped_journal_key(key) ||
               (is_journal_key(key) && journal_kind_of(key) == JournalKind::kChunks);
    return key.size() >= sizeof(std::uint32_t) && key < kFirstLocalKey;
}

bool are_valid_writes(std::string_view writes) {
    for (ByteReader reader(writes); !reader.at_end();) {
        const Result<EncodedWrite> write = read_write(reader);
        if (!write.ok() || !is_valid_written_key(write->key)) return false;
    }
    return true;
}

bool have_distinct_keys(std::string_view writes, Timestamp commit) {
    std::vector<std::string_view> keys;
    std::list<std::string> stamped;
    for (ByteReader reader(writes); !reader.at_end();) {
        const std::string_view key = read_write(reader).value().key;
        if (is_unstamped_ledger_head(key))
            keys.push_back(stamped.emplace_back(with_big_endian(key, commit.value)));
        else if (!is_journal_key(key))  // these have no history
            keys.push_back(key);
    }
    if (!std::ranges::is_sorted(keys)) std::ranges::sort(keys);
    return std::ranges::adjacent_find(keys) == keys.end();
}

static bool is_handover_mark_key(std::string_view key, std::uint64_t group) {
    const std::string sample = handover_mark_key(group, 0, 0);
    return key.size() == sample.size() &&
           key.starts_with(sample.substr(0, sample.size() - 2 * sizeof(std::uint64_t)));
}

bool DecisionWrites::add(std::string_view writes) {
    constexpr std::size_t kGroupAt = kDecisionIndexPrefix.size() + 1;
    for (ByteReader reader(writes); !reader.at_end();) {
        const EncodedWrite write = read_write(reader).value();
        if (!write.key.starts_with(kDecisionIndexPrefix)) continue;
        if (write.key.size() < kGroupAt + sizeof(std::uint64_t)) return false;
        const auto group = load_big<std::uint64_t>(write.key.data() + kGroupAt);
        const std::uint64_t number = number_of_decision_key(write.key);
        const bool replaces = write.effect == WriteEffect::kReplace;
        if (write.key == decision_key(group, number) || is_cut_key(write.key)) {
            if (write.effect == WriteEffect::kDelete)
                deleted_[group] = std::max(deleted_[group], number);
            else if (write.effect != WriteEffect::kInsertNew || write.replaces != Timestamp())
                return false;
        } else if (write.key == deleted_decisions_key(group)) {
            if (!replaces || write.row.size() != sizeof(std::uint64_t) ||
                !marked_.emplace(group, load_little<std::uint64_t>(write.row.data())).second)
                return false;
        } else if (write.key == resolved_mark_key(group, number)) {
            if (!replaces || write.row.size() != sizeof(std::uint64_t)) return false;
        } else if (!is_handover_mark_key(write.key, group) || !replaces) {
            return false;
        }
    }
    return true;
}

Result<bool> DecisionWrites::are_allowed(MvccStore& store) const {
    for (const auto& [group, index] : deleted_)
        if (!marked_.contains(group) || marked_.at(group) < index) return false;
    for (const auto& [group, index] : marked_)
        if (index < TRY(last_deleted_decision(store, group)) ||
            !TRY(is_resolved_by_quorum(store, group, index)))
            return false;
    return true;
}

Result<CommitVerdict> check_decision_author(MvccStore& store, std::string_view writes,
                                            std::uint64_t gateway, SigningGuards guards) {
    constexpr std::size_t kGroupAt = kDecisionIndexPrefix.size() + 1;
    for (ByteReader reader(writes); !reader.at_end();) {
        const EncodedWrite write = TRY(read_write(reader));
        if (write.effect == WriteEffect::kDelete) continue;
        bool is_own = true;
        if (write.key.starts_with(kVoteIndexPrefix)) {
            is_own = gateway_of_commit(write.key.substr(kVoteIndexPrefix.size())) == gateway &&
                     decode_fields<std::vector<std::uint64_t>>(write.row).ok();
        } else if (write.key.starts_with(kDecisionIndexPrefix) &&
                   write.key.size() >= kGroupAt + 2 * sizeof(std::uint64_t)) {
            const auto group = load_big<std::uint64_t>(write.key.data() + kGroupAt);
            const std::uint64_t number = number_of_decision_key(write.key);
            if (write.key == resolved_mark_key(group, number) ||
                is_handover_mark_key(write.key, group))
                is_own = number == gateway;
            const bool is_decision = write.key == decision_key(group, number);
            if ((is_decision || is_cut_key(write.key)) &&
                number <= TRY(last_deleted_decision(store, group)))
                return CommitVerdict::kDecisionDeleted;
            if (is_decision) {
                const Result<CommittedShare> share = decode_fields<CommittedShare>(write.row);
                is_own = write.row.empty() || (share.ok() && share->gateway == gateway);
            }
        }
        if (!is_own && guards.on(SigningGuards::kDecisionAuthor))
            return CommitVerdict::kNotAuthorized;
    }
    return CommitVerdict::kCommitted;
}

}  // namespace aerolith
