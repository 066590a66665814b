#include "txn/group_leader/leader_records.h"

#include "cluster/state/write_rules.h"
#include "txn/group_leader/group_leader.h"

namespace aerolith {

static bool has_valid_ids(const PendingCommit& commit) {
    const std::vector<std::uint32_t>& parts = commit.share.parts;
    return commit.id.transaction.node != PreparedHolds::kNoGateway &&
           std::set(parts.begin(), parts.end()).size() == parts.size();
}

bool may_prepare_checked(const PendingCommit& commit, const SpanSet& owned) {
    const auto is_owned = [&](const KeySpan& span) { return owned.covers(span); };
    // A sole participant would commit without a decision.
    return has_valid_ids(commit) && (commit.share.participants.size() > 1 || commit.is_large()) &&
           commit.records.empty() && commit.named_locks.size() <= CheckedShare::kMaxLocks &&
           are_valid_writes(commit.share.writes) && std::ranges::all_of(commit.staged, is_owned);
}

/// A leader keeps one commit for each transaction, and resolves it under the names that the record implies.
static bool is_valid_prepare(const std::string& name, std::string_view value,
                             const CheckedShares& shares) {
    const Result<PendingCommit> commit = decode_fields<PendingCommit>(value);
    if (!commit.ok() || commit->id.name() != name || !has_valid_ids(*commit)) return false;
    std::vector<std::string> parts;
    for (const std::uint32_t number : commit->share.parts)
        parts.push_back(encode_fields(commit->id.transaction, number));
    const auto is_of_transaction = [&](const auto& share) {
        return CommitId::transaction_in(share.first) == CommitId::transaction_in(name);
    };
    return shares.contains(name) && shares.at(name).parts == parts &&
           std::ranges::count_if(shares, is_of_transaction) == 1;
}

/// `records` must be the two of StagedPart::store(), followed by the members' summary.
static bool describes_part(const std::vector<GroupCommit::Record>& records) {
    if (records.size() != 3) return false;
    const auto part = decode_fields<StagedPart>(records[1].value);
    const auto summary = decode_fields<StagedPartSummary>(records[2].value);
    if (!part.ok() || !summary.ok()) return false;
    const std::string name = encode_fields(part->transaction, part->number);
    const auto is_described = [&](const KeySpan& span) { return part->spans.covers(span); };
    return records[0].name == LoggedParts::kWritesRecord + name &&
           records[1].name == LoggedParts::kHeadRecord + name &&
           records[2].name == checked_records::kPartSummary + name &&
           part->digest == summary->digest && std::ranges::all_of(summary->spans, is_described);
}

static bool is_valid_leader_record(const GroupCommit& entry, const GroupCommit::Record& record,
                                   RaftIndex index, const CheckedShares& shares) {
    switch (record.name.front()) {
        case* GroupLeader::kPrepareRecord:
            return is_valid_prepare(record.name.substr(1), record.value, shares);
        case* GroupLeader::kVoteRecord:
            return decode_fields<GroupVote>(record.value).ok();
        case* GroupLeader::kHoldRecord:
            return decode_fields<PreparedHolds::Record>(record.value).ok();
        case* GroupLeader::kLockRecord:
        case* GroupLeader::kRevocationRecord:
            return decode_fields<Timestamp>(record.value).ok();
        case* GroupLeader::kLeaderRecord: {
            // A later leader would take a higher index for that of its successor, and never serve.
            const auto identity = decode_fields<LeaderIdentity>(record.value);
            return identity.ok() && identity->first_index < index;
        }
        case* LoggedParts::kWritesRecord:
        case* LoggedParts::kHeadRecord:
            return describes_part(entry.records);
        default:
            return true;
    }
}

bool are_valid_leader_records(const GroupCommit& entry, RaftIndex index,
                              const CheckedShares& shares) {
    std::set<std::string> erased_writes, erased_heads;
    for (const GroupCommit::Record& record : entry.records) {
        if (record.name.empty()) return false;
        if (!record.value.empty()) {
            if (!is_valid_leader_record(entry, record, index, shares)) return false;
        } else if (record.name.starts_with(LoggedParts::kWritesRecord)) {
            erased_writes.insert(record.name.substr(1));
        } else if (record.name.starts_with(LoggedParts::kHeadRecord)) {
            erased_heads.insert(record.name.substr(1));
        }
    }
    return erased_writes == erased_heads;
}

}  // namespace aerolith
