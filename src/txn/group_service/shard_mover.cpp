#include "txn/group_service/shard_mover.h"

#include "cluster/shards/dropped_indexes.h"
#include "storage/mvcc/clone_store.h"
#include "txn/byzantine/handover_check.h"
#include "txn/gateway/commit_groups.h"
#include "txn/placement/group_placement.h"

namespace aerolith {

/// Keys with fewer bytes move in one handover.
constexpr std::uint64_t kSmallMoveBytes = 256u << 10;

// Each index that stays behind divides the key ranges of two groups, which every handover logs, and costs the move of
// its neighbours another handover.
bool ShardMover::moves_although_dropped(const KeySpan& index, const GroupDirectory& directory) {
    const Shard& shard = (*shards_)[shard_at(*shards_, index.start)];
    const GroupSpec* own = directory.find(leader_->group());
    return own && shard.group != leader_->group() && index.end <= rows_of(shard).end &&
           directory.accepts(shard.group, own->policy) && !directory.is_down(shard.group) &&
           host_.store.engine().approximate_bytes(Family::kRows, index.start, index.end) <=
               kSmallMoveBytes;
}

Result<SpanSet> ShardMover::movable_keys() {
    SpanSet keys = leader_->ownership().owned;
    const auto dropped = TRY(read_dropped_indexes(host_.store));
    SpanSet dropped_keys;
    const GroupDirectory directory = TRY(GroupDirectory::read(host_.store));
    for (const auto& [index, dropped_at] : dropped)
        if (const KeySpan span = keys_of_index(index);
            keys.first_within(span) && !moves_although_dropped(span, directory))
            dropped_keys.add(span);
    // A member that applies the move of an index before its purge copies all its rows into its clones.
    constexpr std::chrono::seconds kPurgeLag{3};
    std::map<std::uint32_t, Deadline> known = std::exchange(purged_sources_, {});
    for (const std::uint32_t index : host_.store.clones().shares().hidden()) {
        const Deadline& from = known.try_emplace(index, Deadline::after(kPurgeLag)).first->second;
        purged_sources_.emplace(index, from);
        if (!from.passed()) dropped_keys.add(keys_of_index(index));
    }
    keys.remove(dropped_keys);
    return keys;
}

/// Returns some of the `movable` keys from `start` on that the shard map assigns to `group`. Their number is limited,
/// because the leader examines them while its commits wait.
static SpanSet later_keys_of_group(const std::vector<Shard>& shards, GroupId group,
                                   const SpanSet& movable, const std::string& start) {
    constexpr std::size_t kMaxSpans = 128, kMaxExaminedShards = 4096;
    const std::size_t first = shard_at(shards, start),
                      end = std::min(shards.size(), first + kMaxExaminedShards);
    SpanSet keys;
    for (std::size_t i = first; i < end; ++i) {
        if (shards[i].group != group) continue;
        KeySpan rest{std::max(shards[i].start, start), rows_of(shards[i]).end};
        while (std::optional<KeySpan> span = movable.first_within(rest)) {
            if (std::cmp_equal(keys.end() - keys.begin(), kMaxSpans)) return keys;
            rest.start = span->end;
            keys.add(std::move(*span));
        }
    }
    return keys;
}

Result<bool> ShardMover::step(CancelToken& cancel) {
    const bool was_idle = std::exchange(is_idle_, false);
    TRY(deliver(cancel));
    if (!first_pass_.passed() || host_.find(kSystemGroup)->applied_index() < leader_->map_index())
        return false;
    if (auto newest = host_.map.shards(); newest != shards_) {
        shards_ = std::move(newest);
        position_.clear();
        next_pass_ = {0};
    }
    if (!next_pass_.passed()) {
        is_idle_ = was_idle;
        return false;
    }
    const SpanSet movable = TRY(movable_keys());
    // The list of dropped indexes is incomplete while a snapshot is installed.
    if (host_.find(kSystemGroup)->is_suspended()) return false;
    finish_jobs(movable);
    const std::vector<Shard>& shards = *shards_;
    for (std::size_t first = shard_at(shards, position_), end; first < shards.size(); first = end) {
        end = end_of_run(shards, first);
        if (shards[first].group == leader_->group() || shards[first].group == kSystemGroup)
            continue;
        if (const auto keys = movable.first_within(
                {std::max(shards[first].start, position_), rows_of(shards[end - 1]).end}))
            return move(shards[shard_at(shards, keys->start)], *keys,
                        later_keys_of_group(shards, shards[first].group, movable, keys->end),
                        cancel);
    }
    is_idle_ = jobs_.empty();
    // Each attempt on keys that are in use delays other transactions.
    position_.clear();
    next_pass_ = Deadline::after(4 * kGroupWaitSlice);
    return false;
}

Result<bool> ShardMover::is_ready(GroupId recipient, CancelToken& cancel) {
    if (!TRY(has_only_allowed_members(host_, recipient))) return false;
    // A node applies this commit, and so learns of the group, before it uses any timestamp of the group's commits.
    if (!announced_.contains(recipient)) {
        SystemLockOwner owner(host_.locks);
        TRY(commit_in_system_group(host_, owner, WriteTransactionBuilder({}), cancel));
        announced_.insert(recipient);
    }
    // Released keys are unavailable until the recipient answers.
    return client_.call_all<ListOwnedKeys>({{recipient, {}}}, cancel).at(recipient).ok();
}

/// A group that logs many rows while a new member copies it would outrun the log that the member needs afterwards.
static bool would_delay_new_member(const CommitGroupsHost& host, GroupId recipient,
                                   const KeySpan& keys) {
    const std::shared_ptr<RaftReplica> replica = host.find(recipient);
    const auto is_joining = [&](const RaftMember& member) {
        return member.role == RaftRole::kSpare && host.network.is_responsive(member.id);
    };
    return replica && std::ranges::any_of(replica->status().configuration, is_joining) &&
           host.store.engine().approximate_bytes(Family::kRows, keys.start, keys.end) >
               kSmallMoveBytes;
}

Result<bool> ShardMover::move(const Shard& shard, const KeySpan& keys, const SpanSet& others,
                              CancelToken& cancel) {
    constexpr std::size_t kFewVersions = 8;
    if (!jobs_.contains(shard.id))
        jobs_.emplace(shard.id,
                      jobs().begin("shard move", fmt::format("shard {} from group {}",
                                                             shard.id.value, leader_->group())));
    if (would_delay_new_member(host_, shard.group, keys) || !TRY(is_ready(shard.group, cancel))) {
        position_ = keys.end;
        return false;
    }
    position_ = TRY(leader_->release(keys, others, shard.group, cancel));
    const std::size_t versions = TRY(deliver(cancel));
    constexpr std::uint64_t kTypicalVersionBytes = 100;
    Job& job = jobs_.at(shard.id);
    const std::uint64_t done = job.record().done + versions;
    const std::uint64_t bytes_left = position_ < keys.end ? host_.store.engine().approximate_bytes(
                                                                Family::kRows, position_, keys.end)
                                                          : 0;
    job.progress(done, done + bytes_left / kTypicalVersionBytes);
    return versions <= kFewVersions && position_ == keys.end;
}

/// If the row versions of `request` are too large for one log entry, has the recipient log them in chunks, and makes
/// `request` refer to these. Fails with 57P03 if the recipient is unavailable.
static Status stage_large_handover(AdoptKeys& request, GroupId recipient, GroupClient& client,
                                   CancelToken& cancel) {
    constexpr std::size_t kChunkBytes = 1u << 20, kMaxUnstagedBytes = 4 * kChunkBytes;
    constexpr int kMaxAttempts = 20;
    SpanVersions& rows = request.rows;
    std::size_t bytes = 0;
    for (const SpanVersions::Version& each : rows.versions)
        bytes += each.key.size() + each.stored.size();
    if (bytes <= kMaxUnstagedBytes) return {};

    const std::string encoded = encode_fields(std::exchange(rows.versions, {}));
    rows.chunk_prefix = handover_chunk_prefix(request.from);
    for (std::size_t offset = 0; offset < encoded.size(); offset += kChunkBytes) {
        const StageHandover chunk{request.from, request.clock.of(request.from),
                                  std::string_view(encoded).substr(offset, kChunkBytes)};
        for (int attempt = 1;; ++attempt) {
            const auto logged = TRY(client.ask_all<StageHandover>({{recipient, chunk}}, cancel));
            TRY(cancel.check());
            if (logged.at(recipient)) break;
            if (attempt == kMaxAttempts) return GroupClient::unavailable(recipient);
        }
        rows.chunks.push_back(LoggedWrites::hash(chunk.bytes));
    }
    return {};
}

Result<std::size_t> ShardMover::deliver(CancelToken& cancel) {
    const GroupOwnership state = leader_->ownership();
    if (!state.outgoing) return std::size_t{0};
    // A group is declared lost only after all keys without a live owner have been dropped.
    if (TRY(GroupDirectory::read(host_.store)).is_lost(state.recipient)) {
        TRY(leader_->forget_outgoing({}, cancel));
        return std::size_t{0};
    }
    std::map<GroupId, AdoptKeys> requests;
    AdoptKeys& request = requests[state.recipient];
    request = TRY(leader_->export_outgoing());
    CommitGroups& groups = *host_.locks.groups();
    // A replica that lags must not read the keys under its lease once the recipient changes them.
    if (const std::uint64_t handover = request.clock.of(request.from); recalled_for_ != handover) {
        SystemLockOwner owner(host_.locks);
        TRY(groups.references().before_change(leader_->group(), owner, cancel));
        recalled_for_ = handover;
    }
    if (host_.byzantine) TRY(sign_handover(groups, state.recipient, request, cancel));
    const std::size_t versions = request.rows.versions.size();
    TRY(stage_large_handover(request, state.recipient, client_, cancel));
    request.map_index = host_.find(kSystemGroup)->applied_index();
    const Result<bool> adopted = std::move(client_.call_all(requests, cancel).at(state.recipient));
    if (!adopted.ok() || !*adopted) return GroupClient::unavailable(state.recipient);
    const ConfirmAdoption adoption{request.from, request.clock.of(request.from)};
    std::vector<HandoverSignature> signatures;
    if (host_.byzantine)
        signatures = TRY(groups.quorum().collect_signatures(state.recipient, adoption, cancel));
    TRY(leader_->forget_outgoing(std::move(signatures), cancel));
    return versions;
}

void ShardMover::finish_jobs(const SpanSet& movable) {
    for (auto job = jobs_.begin(); job != jobs_.end();) {
        const auto shard = std::ranges::find(*shards_, job->first, &Shard::id);
        if (shard != shards_->end() && shard->group != leader_->group() &&
            movable.first_within(rows_of(*shard))) {
            ++job;
            continue;
        }
        const std::uint64_t done = job->second.record().done;
        job->second.progress(done, done);  // the total was an estimate
        job->second.finish();
        job = jobs_.erase(job);
    }
}

}  // namespace aerolith
