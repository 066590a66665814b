#include "cluster/shards/shard_layout.h"

#include <algorithm>

#include "cluster/shards/group_ownership.h"
#include "cluster/shards/shard_merge.h"
#include "common/assert.h"
#include "common/bytes.h"

namespace aerolith {

namespace {

constexpr std::size_t kIndexBytes = 4;

class ShardPlacer {
  public:
    ShardPlacer(std::vector<Shard> shards, bool is_automatic, const std::set<std::uint64_t>& down,
                const AcceptsIndex& accepts)
        : shards_(std::move(shards)), by_itself_(is_automatic), down_(down), accepts_(accepts) {
        for (const Shard& shard : shards_) {
            last_id_ = std::max(last_id_, shard.id.value);
            last_group_ = std::max(last_group_, shard.group);
        }
    }

    /// Applies the first of `starts`.
    Status place(std::span<const ShardStart> starts) {
        const ShardStart& start = starts.front();
        const bool needs_group = last_group_ != kSystemGroup && takes_emptiest_group(start);
        if (needs_group && (planned_.empty() || !start.key.starts_with(planned_index_)))
            plan_groups(starts);
        std::size_t at = shard_at(shards_, start.key);
        if (shards_[at].id == kSystemShard)
            return Error(SqlState::kInvalidParameterValue, "the system shard cannot be split");
        const bool is_new = shards_[at].start != start.key;
        if (start.group == ShardStart::Group::kNone) {
            if (!is_new) merge_with_previous(shards_, at);
            return {};
        }
        if (is_new) TRY(cut(at++, start.key));
        shards_[at].is_automatic = by_itself_ && (is_new || shards_[at].is_automatic);
        if (is_new && copies_automatic_split(start)) shards_[at].is_automatic = true;
        if (needs_group) {
            assign(at, planned_.back());
            planned_.pop_back();
        } else if (start.group == ShardStart::Group::kLike) {
            assign(at, shards_[shard_at(shards_, start.like)].group);
        }
        return {};
    }
    std::vector<Shard> take() { return std::move(shards_); }

  private:
    /// Colocated shards move and merge together only if their boundaries are of the same kind.
    bool copies_automatic_split(const ShardStart& start) const {
        if (start.group != ShardStart::Group::kLike || start.key.size() <= kIndexBytes)
            return false;
        const Shard& original = shards_[shard_at(shards_, start.like)];
        return original.is_automatic && original.start == start.like &&
               start.like.ends_with(start.key.substr(kIndexBytes));
    }

    Status cut(std::size_t at, std::string_view key) {
        if (shards_.size() >= kMaxShards)
            return Error(SqlState::kProgramLimitExceeded, "there are too many shards")
                .detail(fmt::format("The maximum number of shards is {}.", kMaxShards));
        Shard right{{++last_id_}, shards_[at].group, std::string(key), shards_[at].end};
        shards_[at].end = right.start;
        shards_.insert(shards_.begin() + static_cast<std::ptrdiff_t>(at) + 1, std::move(right));
        return {};
    }

    bool takes_emptiest_group(const ShardStart& start) const {
        // A group that is down cannot take the keys over, although the map would assign them to it.
        if (start.group == ShardStart::Group::kLike)
            return !by_itself_ && down_.contains(shards_[shard_at(shards_, start.like)].group);
        return start.group == ShardStart::Group::kOwn ||
               (start.group == ShardStart::Group::kNew &&
                shards_[shard_at(shards_, start.key)].start != start.key);
    }

    void assign(std::size_t at, std::uint64_t group) {
        const std::size_t end = by_itself_ ? at + 1 : end_of_auto_splits(at);
        for (std::size_t i = at; i < end; ++i) shards_[i].group = group;
    }

    /// Returns the position after the shards that were automatically split off shard `at`. They move with it.
    std::size_t end_of_auto_splits(std::size_t at) const {
        std::size_t end = at + 1;
        while (end < shards_.size() && shards_[end].is_automatic &&
               shards_[end].group == shards_[at].group)
            ++end;
        return end;
    }

    /// Chooses the groups for those of `starts` that take the emptiest group and are in the index of the first.
    void plan_groups(std::span<const ShardStart> starts) {
        planned_index_ = starts.front().key.substr(0, kIndexBytes);
        std::set<std::string_view> keys;
        for (const ShardStart& start : starts)
            if (start.key.starts_with(planned_index_) && takes_emptiest_group(start))
                keys.insert(start.key);
        const KeySpan index = KeySpan::of_prefix(planned_index_);
        std::vector<std::pair<std::size_t, std::size_t>> counts(last_group_ - kSystemGroup);
        for (const Shard& shard : shards_) {
            if (shard.group == kSystemGroup || has_no_keys(shard)) continue;
            const bool is_in_index =
                shard.start < index.end && (shard.end.empty() || shard.end > index.start);
            if (is_in_index && keys.contains(shard.start)) continue;
            auto& [in_index, overall] = counts[shard.group - kFirstCommitGroup];
            in_index += is_in_index && (shard.start >= index.start || !keys.contains(index.start));
            ++overall;
        }
        std::string id(planned_index_);
        id.resize(kIndexBytes);
        for (std::uint64_t group = kFirstCommitGroup; group <= last_group_; ++group)
            if (down_.contains(group) ||
                (accepts_ && !accepts_(group, load_big<std::uint32_t>(id.data()))))
                counts[group - kFirstCommitGroup].first = SIZE_MAX / 2;
        planned_.clear();
        while (planned_.size() < keys.size()) {
            const auto emptiest = std::ranges::min_element(counts);
            ++emptiest->first, ++emptiest->second;
            planned_.push_back(kFirstCommitGroup +
                               static_cast<std::uint64_t>(emptiest - counts.begin()));
        }
        if (planned_.size() > kMaxRunsPerGroup * counts.size()) std::ranges::sort(planned_);
        std::ranges::reverse(planned_);
    }

    std::vector<Shard> shards_;
    const bool by_itself_;
    const std::set<std::uint64_t>& down_;
    const AcceptsIndex& accepts_;
    std::uint64_t last_id_ = 0, last_group_ = 0;
    std::string_view planned_index_;
    std::vector<std::uint64_t> planned_;  // the next is at the back
};

}  // namespace

bool is_within_index(const Shard& shard) {
    if (shard.start.size() < kIndexBytes || shard.end.size() < kIndexBytes) return false;
    const auto first = load_big<std::uint32_t>(shard.start.data()),
               behind = load_big<std::uint32_t>(shard.end.data());
    return first == behind || (first + 1 == behind && shard.end.size() == kIndexBytes);
}

bool is_colocated(const Shard& one, const Shard& other) {
    DEBUG_ASSERT(is_within_index(one));
    return one.group == other.group && is_within_index(other) &&
           one.start.substr(kIndexBytes) == other.start.substr(kIndexBytes) &&
           one.end.substr(kIndexBytes) == other.end.substr(kIndexBytes);
}

std::vector<std::string> colocated_split_keys(const std::vector<Shard>& shards,
                                              std::string_view key) {
    std::vector<std::string> keys;
    const Shard& cut = shards[shard_at(shards, key)];
    if (!is_within_index(cut) || key.size() < kIndexBytes) return keys;
    for (const Shard& shard : shards) {
        if (shard.id != cut.id && is_colocated(cut, shard))
            keys.push_back(shard.start.substr(0, kIndexBytes) +
                           std::string(key.substr(kIndexBytes)));
    }
    return keys;
}

Result<std::vector<Shard>> place_shards(std::vector<Shard> shards,
                                        std::span<const ShardStart> starts, bool is_automatic,
                                        const std::set<std::uint64_t>& down,
                                        const AcceptsIndex& accepts) {
    std::vector<ShardStart> shortened(starts.begin(), starts.end());
    for (ShardStart& start : shortened) start.key = start.key.substr(0, kMaxBoundaryBytes);
    starts = shortened;
    ShardPlacer placer(std::move(shards), is_automatic, down, accepts);
    for (; !starts.empty(); starts = starts.subspan(1)) TRY(placer.place(starts));
    return placer.take();
}

}  // namespace aerolith
