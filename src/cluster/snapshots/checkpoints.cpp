#include "cluster/snapshots/checkpoints.h"

#include "cluster/commands/group_commit.h"
#include "cluster/state/recovery_point.h"
#include "cluster/state/state_names.h"
#include "storage/cache/index_summary.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/local_index_ids.h"
#include "storage/segments/record_prefix.h"

namespace aerolith {
namespace {

/// Omits the entries in which honest nodes can differ at one log index.
class CanonicalEntries {
  public:
    CanonicalEntries(MvccStore& store, std::uint64_t group, IndexHorizons horizons, SpanSet adopted)
        : store_(&store),
          applied_(state_names::applied(group)),
          horizons_(std::move(horizons)),
          adopted_(std::move(adopted)) {}

    Result<bool> operator()(const SnapshotChunk::Entry& entry) {
        if (entry.family == Family::kState) return is_replicated_state(entry.key);
        if (entry.family == Family::kIntents || entry.key >= kFirstLocalKey ||
            adopted_.contains(entry.key) || TRY(is_of_erased_index(entry.key)))
            return false;
        const VersionHead head = TRY(read_version_head(entry.value));
        if (entry.family == Family::kRows && is_journal_key(entry.key)) {
            const JournalKind kind = journal_kind_of(entry.key);
            return journal_expiry(kind, head.timestamp) > horizons_.of(journal_horizon_index(kind));
        }
        return (entry.family == Family::kRows && !head.deleted) ||
               head.timestamp > horizons_.of(index_of_key(entry.key));
    }

  private:
    bool is_replicated_state(std::string_view name) const {
        using namespace state_names;
        if (name.starts_with(kAppliedPrefix)) return name == applied_;
        return name != kSnapshotInstalled && name != kSnapshotHorizon && name != kUnloggedLoad &&
               name != stored_point_name() && !name.starts_with(kSegmentRecordPrefix);
    }

    /// The system group erases an index at a time that does not depend on the log of a commit group.
    Result<bool> is_of_erased_index(std::string_view key) {
        const std::uint32_t index = index_of_key(key);
        const auto [known, is_new] = erased_.try_emplace(index);
        if (std::string value; is_new)
            known->second = TRY(store_->get_state(state_names::erased_index(index), value));
        return known->second;
    }

    MvccStore* store_;
    std::string applied_;
    IndexHorizons horizons_;
    SpanSet adopted_;  // their later owner changes them
    std::map<std::uint32_t, bool> erased_;
};

bool are_horizons_within(const IndexHorizons& own, const IndexHorizons& limit) {
    const auto is_within = [&](const auto& each) {
        return own.of(each.first) <= limit.of(each.first);
    };
    return own.general <= limit.general && std::ranges::all_of(own.exceptions, is_within) &&
           std::ranges::all_of(limit.exceptions, is_within);
}

}  // namespace

std::shared_ptr<Checkpoints::Checkpoint> Checkpoints::find(RaftNode from, std::uint64_t group,
                                                           std::uint64_t transfer) {
    const std::lock_guard lock(mutex_);
    const auto found = slots_.find({from, group});
    if (found == slots_.end() || found->second.transfer != transfer) return nullptr;
    found->second.used_at = clock_.monotonic_nanos();
    return found->second.checkpoint;
}

Result<TakeCheckpoint::Answer> Checkpoints::serve(RaftNode from, RaftReplica& replica,
                                                  const TakeCheckpoint& request) {
    const std::uint64_t group = replica.group();
    // The index is read first, so that a higher one without a checkpoint shows that there will be none.
    TakeCheckpoint::Answer answer{replica.has_rows() ? replica.applied_index() : 0,
                                  count_voters(replica.status().configuration)};
    for (const auto& [other, clock] : TRY(read_handover_clocks(store_)))
        if (other != group) answer.adopted = std::max(answer.adopted, clock.of(group));
    if (request.index == 0) return answer;
    if (const auto checkpoint = find(from, group, request.transfer)) {
        const std::lock_guard lock(checkpoint->mutex);
        if (checkpoint->horizons) answer.horizons = checkpoint->horizons->encode();
        return answer;
    }
    const auto checkpoint = std::make_shared<Checkpoint>();
    {
        const std::lock_guard lock(mutex_);
        slots_[{from, group}] = {request.transfer, clock_.monotonic_nanos(), checkpoint};
    }
    replica.progress().stop_at(from, request.index,
                               [this, &replica, wanted = std::weak_ptr(checkpoint)] {
                                   // After a failure, the sender gives up waiting.
                                   if (const auto still_wanted = wanted.lock())
                                       (void)take(replica, *still_wanted);
                               });
    replica.look_again();
    return answer;
}

Status Checkpoints::take(RaftReplica& replica, Checkpoint& checkpoint) {
    const std::uint64_t group = replica.group();
    const std::lock_guard lock(checkpoint.mutex);
    if (group == kSystemGroup) {
        const auto held = replica.hold();
        if (replica.is_suspended() || TRY(is_installing_snapshot(store_)))
            return no_rows_of_group(group);
        checkpoint.sources = system_snapshot_sources(store_, TRY(stored_commit_groups(store_)) > 0);
    } else {
        checkpoint.sources = TRY(group_snapshot_sources(replica, replicas_(), store_, {}));
        checkpoint.ownership = TRY(GroupOwnership::read(store_, group));
    }
    // Later removals do not affect the iterators.
    IndexHorizons horizons = store_.gc_horizon().all();
    for (auto& [index, horizon] : horizons.exceptions)
        horizon = group_horizon(store_, checkpoint.ownership, with_big_endian({}, index));
    horizons.general = std::max(horizons.general, checkpoint.ownership.horizon);
    checkpoint.horizons = std::move(horizons);
    return {};
}

Result<std::string> Checkpoints::serve(RaftNode from, RaftReplica& replica,
                                       const ReadCheckpoint& request) {
    const std::uint64_t group = replica.group();
    const auto checkpoint = find(from, group, request.transfer);
    if (!checkpoint) return no_rows_of_group(group);
    const std::lock_guard lock(checkpoint->mutex);
    if (!checkpoint->chunks) {
        IndexHorizons horizons = TRY(IndexHorizons::decode(request.horizons));
        if (!checkpoint->horizons || !are_horizons_within(*checkpoint->horizons, horizons))
            return no_rows_of_group(group);
        const GroupOwnership& ownership = checkpoint->ownership;
        SpanSet adopted;
        if (ownership.outgoing && ownership.clock.of(group) <= request.adopted)
            adopted = *ownership.outgoing;
        // The receiver erases its own data, so a crash here must not lose what it had.
        TRY(store_.engine().flush());
        checkpoint->chunks.emplace(
            std::move(checkpoint->sources), request.chunk_bytes,
            CanonicalEntries(store_, group, std::move(horizons), std::move(adopted)));
    }
    std::string chunk = TRY(checkpoint->chunks->part(request.transfer, request.chunk));
    return request.only_hash ? std::string(bytes_of(digest_of(chunk))) : std::move(chunk);
}

void Checkpoints::expire() {
    constexpr std::int64_t kIdleNanos = 60'000'000'000;
    const std::int64_t now = clock_.monotonic_nanos();
    const std::lock_guard lock(mutex_);
    std::erase_if(slots_, [&](const auto& each) { return now - each.second.used_at > kIdleNanos; });
}

}  // namespace aerolith
