#include "executor/vectors/vector_segment.h"

#include <numeric>

#include "common/huge_pages.h"
#include "common/unmetered.h"
#include "executor/parallel/worker_group.h"
#include "runtime/background_work.h"

namespace aerolith {

std::size_t VectorSegment::bytes() const {
    return keys_.bytes() + codes_.bytes() + graph_.bytes() +
           size() * (2 * sizeof(Timestamp) + sizeof(std::uint32_t));
}

void VectorSegment::add(std::string_view key, std::string_view code, Timestamp created) {
    keys_.push_back(key);
    codes_.push_back(code);
    creations_.push_back(created);
    newest_ = std::max(newest_, created);
}

void VectorSegment::seal() {
    ends_ = std::vector<std::atomic<std::uint64_t>>(size());
    for (std::atomic<std::uint64_t>& each : ends_)
        each.store(kLive.value, std::memory_order_relaxed);
    by_key_.resize(size());
    std::iota(by_key_.begin(), by_key_.end(), 0u);
    const auto key_of = [this](std::uint32_t node) { return key(node); };
    if (!std::ranges::is_sorted(by_key_, {}, key_of)) std::ranges::sort(by_key_, {}, key_of);
}

void VectorSegment::end(std::uint32_t node, Timestamp commit) {
    ends_[node].store(commit.value, std::memory_order_relaxed);
    ended_.fetch_add(1, std::memory_order_relaxed);
}

std::span<const std::uint32_t> VectorSegment::find(std::string_view wanted) const {
    const auto found = std::ranges::equal_range(by_key_, wanted, {},
                                                [this](std::uint32_t node) { return key(node); });
    return {found.begin(), found.end()};
}

NearEntries VectorSegment::search(const VectorQuery& query, VectorDistance::Measure measure) const {
    // A graph search costs about as much as a sequential scan of this many nodes for each unit of its width.
    constexpr double kNodesPerWidth = 64;
    const GraphPoints points{codes_, measure};
    NodeFilter is_visible;
    if (ended() > 0 || newest_ > query.at)
        is_visible = [this, at = query.at](std::uint32_t node) {
            return creations_[node] <= at && at < end_of(node);
        };
    std::vector<NearNode> nodes;
    if (has_graph() && static_cast<double>(query.width) < size() / kNodesPerWidth)
        nodes = graph_.search(points, query.code, query.width, is_visible);
    NearEntries result{.searched = size(), .used_graph = nodes.size() >= query.count};
    if (!result.used_graph) nodes = scan_points(points, query.code, query.count, is_visible);
    nodes.resize(std::min<std::size_t>(nodes.size(), query.count));
    result.entries.reserve(nodes.size());
    for (const NearNode& near : nodes)
        result.entries.push_back({near.distance, std::string(key(near.node))});
    return result;
}

SegmentMerge::SegmentMerge(VectorSegments sources, Timestamp horizon, bool extends)
    : sources_(std::move(sources)), extends_(extends) {
    std::size_t bytes = 0;
    for (const auto& source : sources_) {
        const bool keeps_all = extends && kept_.empty();
        std::vector<std::uint32_t>& kept = kept_.emplace_back();
        for (std::uint32_t node = 0; node < source->size(); ++node) {
            if (const Timestamp end = source->end_of(node); !keeps_all && end <= horizon) {
                valid_from_ = std::max(valid_from_, end);
                continue;
            }
            kept.push_back(node);
            bytes += source->code(node).size();
        }
    }
    prefer_huge_pages(merged_->codes_.reserve(bytes), bytes);
    for (std::size_t i = 0; i < sources_.size(); ++i)
        for (const std::uint32_t node : kept_[i])
            merged_->add(sources_[i]->key(node), sources_[i]->code(node),
                         sources_[i]->creations_[node]);
    merged_->seal();
}

Status SegmentMerge::link(const VectorSpace& space, const WorkerGroup& workers,
                          const std::function<Status()>& check) {
    const VectorGraph none;
    GraphBuilder builder({merged_->codes_, VectorCoder(space).measure()},
                         extends_ ? sources_[0]->graph_ : none, space.options);
    builder.plan([&] { return !check().ok(); });
    TRY(workers.run(builder.parts(), [&](std::size_t part) {
        // An exception from an allocation would leave the graph inconsistent for the other threads.
        const Unmetered unmetered;
        builder.insert(part);
        BackgroundWork::maybe_yield();
        return check();
    }));
    merged_->graph_ = builder.finish();
    return {};
}

std::shared_ptr<VectorSegment> SegmentMerge::finish() {
    std::uint32_t copy = 0;
    for (std::size_t i = 0; i < sources_.size(); ++i) {
        for (const std::uint32_t node : kept_[i]) {
            if (const Timestamp end = sources_[i]->end_of(node); end != VectorSegment::kLive)
                merged_->end(copy, end);
            ++copy;
        }
    }
    return std::move(merged_);
}

}  // namespace aerolith
