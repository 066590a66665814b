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
    ShardPlacer(std::vector<Shard> shards, bool is_automatic, const std::set<std::uint64_t>& down)
        : shards_(std::move(shards)), by_itself_(is_automatic), down_(down) {
        for (const Shard& shard : shards_) {
            last_id_ = std::max(last_id_, shard.id.value);
            last_group_ = std::max(last_group_, shard.group);
        }
    }

    Status place(const ShardStart& start) {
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
        if (last_group_ != kSystemGroup) choose_group(start, at, is_new);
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

    void choose_group(const ShardStart& start, std::size_t at, bool is_new) {
        using Group = ShardStart::Group;
        const std::size_t end = by_itself_ ? at + 1 : end_of_auto_splits(at);
        std::uint64_t group;
        if (start.group == Group::kLike)
            group = shards_[shard_at(shards_, start.like)].group;
        else if (start.group == Group::kOwn || (start.group == Group::kNew && is_new))
            group = emptiest_commit_group(at);
        else
            return;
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

    std::uint64_t emptiest_commit_group(std::size_t at) const {
        const KeySpan index = KeySpan::of_prefix(shards_[at].start.substr(0, kIndexBytes));
        std::vector<std::pair<std::size_t, std::size_t>> counts(last_group_ - kSystemGroup);
        for (const Shard& shard : shards_) {
            if (shard.group == kSystemGroup || has_no_keys(shard) || &shard == &shards_[at])
                continue;
            auto& [in_index, overall] = counts[shard.group - kFirstCommitGroup];
            in_index += shard.start < index.end && (shard.end.empty() || shard.end > index.start);
            ++overall;
        }
        for (const std::uint64_t group : down_)
            if (group <= last_group_) counts[group - kFirstCommitGroup].first = SIZE_MAX;
        return kFirstCommitGroup +
               static_cast<std::uint64_t>(std::ranges::min_element(counts) - counts.begin());
    }

    std::vector<Shard> shards_;
    const bool by_itself_;
    const std::set<std::uint64_t>& down_;
    std::uint64_t last_id_ = 0, last_group_ = 0;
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
    if (!is_within_index(cut)) return keys;
    for (const Shard& shard : shards) {
        if (shard.id != cut.id && is_colocated(cut, shard))
            keys.push_back(shard.start.substr(0, kIndexBytes) +
                           std::string(key.substr(kIndexBytes)));
    }
    return keys;
}

Result<std::vector<Shard>> place_shards(std::vector<Shard> shards,
                                        std::span<const ShardStart> starts, bool is_automatic,
                                        const std::set<std::uint64_t>& down) {
    ShardPlacer placer(std::move(shards), is_automatic, down);
    for (const ShardStart& start : starts) TRY(placer.place(start));
    return placer.take();
}

}  // namespace aerolith
