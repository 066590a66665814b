#include "ddl/organizations/system_row_rules.h"

#include "ddl/catalog/large_object_store.h"
#include "jobs/job_table.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/byzantine/endorsement.h"
#include "txn/cleanup/retention.h"
#include "txn/cleanup/slot_holds.h"
#include "txn/placement/committed_rules.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith {

/// Returns whether every node maintains the index, or a lower layer or LedgerRules has its rules.
static bool is_open_system_index(std::uint32_t index, std::string_view key) {
    return index == kJournalIndex || index == kLedgerIndex || index == kRetentionIndex ||
           index == kCommittedRuleIndex || index == kWatchKeyIndex || index == kEndorsementIndex ||
           key.starts_with(kSlotIndexPrefix) || key.starts_with(kVoteIndexPrefix) ||
           key.starts_with(kDecisionIndexPrefix);
}

Result<std::string> SystemRowRules::add(std::uint32_t index, std::string_view key,
                                        RowAfterCommit row) {
    struct Rule {
        std::uint32_t index;
        std::string_view subject;
        Result<bool> (SystemRowRules::*allows)(std::string_view key, RowAfterCommit row);
    };
    static constexpr Rule kRules[] = {
        {kPreparedIndexId, "a prepared transaction", &SystemRowRules::may_write_prepared},
        {kLargeObjectIndex, "a large object", &SystemRowRules::may_write_large_object},
        {kLargeObjectPageIndex, "a large object", &SystemRowRules::may_write_page},
        {kJobIndex, "a job", &SystemRowRules::may_write_job},
        {kOidCounterIndex, "the OID counter", &SystemRowRules::may_allocate_oids},
    };
    if (is_open_system_index(index, key)) return std::string();
    const Rule* rule = std::ranges::find(kRules, index, &Rule::index);
    if (rule == std::end(kRules))
        return fmt::format("Only a node with a superuser may change system index {}.", index);
    if (TRY((this->*rule->allows)(key, row))) return std::string();
    return fmt::format("No role of the node may make this change to {}.", rule->subject);
}

std::string SystemRowRules::check() const {
    if (!std::ranges::includes(written_objects_, missing_objects_))
        return "The commit writes to a large object that does not exist.";
    if (highest_range_ > (lowest_counter_ == INT64_MAX ? 0 : lowest_counter_))
        return "The commit takes OIDs without advancing the counter.";
    return {};
}

// The node that commits a prepared transaction signs its writes, so no other node may alter them before.
Result<bool> SystemRowRules::may_write_prepared(std::string_view key, RowAfterCommit row) {
    constexpr std::size_t kKindAt = sizeof(IndexId);
    const auto is_own = [&](RowAfterCommit head) {
        if (!head) return true;
        const Result<PreparedTransaction> prepared = PreparedTransaction::decode(*head);
        return prepared.ok() && authority_.acts_as(prepared->owner, prepared->hold.database);
    };
    const char kind = key.size() > kKindAt ? key[kKindAt] : '\0';
    if (kind == 'g') return true;
    std::string head_key(key);
    if (kind == 'w' && key.size() > kKindAt + sizeof(std::uint32_t)) {
        head_key.resize(key.size() - sizeof(std::uint32_t));
        head_key[kKindAt] = 'h';
    } else if (kind != 'h' || !is_own(row)) {
        return false;
    }
    return is_own(TRY(read_newest_row(gateway_.store, head_key)));
}

constexpr std::size_t kLargeObjectKeyBytes = sizeof(IndexId) + 2 * sizeof(Oid);

Result<bool> SystemRowRules::may_write_large_object(std::string_view key, RowAfterCommit row) {
    if (key.size() != kLargeObjectKeyBytes) return false;
    const auto is_own = [&](RowAfterCommit descriptor) {
        if (!descriptor) return true;
        const Result<LargeObjectDescriptor> object = decode_large_object(*descriptor);
        return object.ok() &&
               authority_.acts_as(object->owner, load_big<Oid>(key.data() + sizeof(IndexId)));
    };
    if (row) written_objects_.emplace(key);
    const std::optional<std::string> before = TRY(read_newest_row(gateway_.store, key));
    return before == row || (is_own(before) && is_own(row));
}

Result<bool> SystemRowRules::may_write_page(std::string_view key, RowAfterCommit row) {
    if (key.size() != kLargeObjectKeyBytes + sizeof(std::uint32_t)) return false;
    const std::string object_key =
        with_big_endian({}, kLargeObjectIndex).append(key.substr(sizeof(IndexId), 2 * sizeof(Oid)));
    const std::optional<std::string> stored = TRY(read_newest_row(gateway_.store, object_key));
    if (!stored) {
        if (row) missing_objects_.insert(object_key);
        return true;
    }
    const Result<LargeObjectDescriptor> object = decode_large_object(*stored);
    const auto database = load_big<Oid>(key.data() + sizeof(IndexId));
    return object.ok() &&
           (authority_.acts_as(object->owner, database) ||
            authority_.has_any(privilege::kUpdate, object->acl.value_or(Acl()), database));
}

// Another node runs a stored job with the rights of its role. Every node may end jobs, and delete the ended ones.
Result<bool> SystemRowRules::may_write_job(std::string_view key, RowAfterCommit row) {
    std::optional<StoredJob> before, after;
    if (const auto stored = TRY(read_newest_row(gateway_.store, key)))
        if (Result<StoredJob> job = decode_stored_job(*stored); job.ok()) before = std::move(*job);
    if (row) {
        Result<StoredJob> job = decode_stored_job(*row);
        if (!job.ok()) return false;
        after = std::move(*job);
    }
    const auto is_own = [&](const std::optional<StoredJob>& job) {
        if (!job || job->record.has_ended()) return true;
        const JobOrigin& origin = job->origin;
        return authority_.acts_as(origin.session_role, origin.database) &&
               authority_.acts_as(origin.role, origin.database);
    };
    if ((is_own(before) && is_own(after)) || (after && after->record.has_ended())) return true;
    if (!before || !after || before->record.has_ended()) return false;
    // The job of a dropped role fails as soon as a node has taken it over.
    if (!gateway_.catalog.roles().role(before->origin.session_role))
        return after->origin.session_role == before->origin.session_role;
    before->record.state = JobState::kCancelling;
    return encode_fields(*before) == encode_fields(*after);
}

Result<bool> SystemRowRules::may_allocate_oids(std::string_view key, RowAfterCommit row) {
    if (!row) return false;
    const std::optional<std::string> stored = TRY(read_newest_row(gateway_.store, kOidCounterKey));
    const Result<OidCounter> before = decode_fields<OidCounter>(stored.value_or(""));
    const std::int64_t used = before.ok() ? before->last : 0;
    if (key == kOidCounterKey) {
        const Result<OidCounter> after = decode_fields<OidCounter>(*row);
        if (after.ok()) lowest_counter_ = std::min(lowest_counter_, after->last);
        return after.ok() && after->last >= used && after->last <= std::int64_t{UINT32_MAX};
    }
    const Result<OidRange> range = decode_fields<OidRange>(*row);
    if (!range.ok()) return false;
    highest_range_ = std::max<std::int64_t>(highest_range_, range->last);
    return key == range->key() && range->node == gateway_.node && range->first > used &&
           range->first <= range->last;
}

}  // namespace aerolith
