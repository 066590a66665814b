#pragma once

#include <atomic>

#include "executor/vectors/vector_space.h"

namespace aerolith {

/// Versions of index entries in memory, with or without a graph. Each version is a *node*, which a snapshot sees from
/// its creation until its end. After seal(), only end() changes a segment, and searches may run concurrently with it.
class VectorSegment {
  public:
    static constexpr Timestamp kLive{UINT64_MAX};

    std::uint32_t size() const { return keys_.size(); }
    std::size_t bytes() const;
    std::string_view key(std::uint32_t node) const { return keys_[node]; }
    std::string_view code(std::uint32_t node) const { return codes_[node]; }
    Timestamp end_of(std::uint32_t node) const {
        return {ends_[node].load(std::memory_order_relaxed)};
    }
    std::size_t ended() const { return ended_.load(std::memory_order_relaxed); }
    bool has_graph() const { return !graph_.empty(); }

    void add(std::string_view key, std::string_view code, Timestamp created);
    /// Ends the additions. All nodes are live.
    void seal();
    /// Records that `commit` deleted or replaced a live node.
    void end(std::uint32_t node, Timestamp commit);
    /// Returns the nodes with this key.
    std::span<const std::uint32_t> find(std::string_view key) const;
    NearEntries search(const VectorQuery& query, VectorDistance::Measure measure) const;

    /// A segment that has been read has no history: its nodes are live at all timestamps or at none.
    void fields(auto& archive) {
        std::vector<std::uint32_t> ended;
        for (std::uint32_t node = 0; node < ends_.size(); ++node)
            if (end_of(node) != kLive) ended.push_back(node);
        keys_.fields(archive);
        codes_.fields(archive);
        graph_.fields(archive);
        archive(ended);
        if (!archive.has_read()) return;
        creations_.resize(size());
        seal();
        for (const std::uint32_t node : ended) end(node, {});
    }

  private:
    friend class SegmentMerge;

    PackedStrings keys_, codes_;
    VectorGraph graph_;
    std::vector<Timestamp> creations_;
    Timestamp newest_;  // of creations_
    std::vector<std::atomic<std::uint64_t>> ends_;
    std::atomic<std::size_t> ended_{0};
    std::vector<std::uint32_t> by_key_;
};

using VectorSegments = std::vector<std::shared_ptr<VectorSegment>>;

struct WorkerGroup;

/// Copies segments into one new segment.
class SegmentMerge {
  public:
    /// Omits the nodes that ended at or before `horizon`. With `extends`, keeps all nodes of the first source, and its
    /// graph.
    SegmentMerge(VectorSegments sources, Timestamp horizon, bool extends);

    std::uint32_t size() const { return merged_->size(); }
    /// Returns the oldest snapshot that sees none of the omitted nodes.
    Timestamp valid_from() const { return valid_from_; }
    /// Builds the graph. Calls `check` often, on any of the threads, and returns its first error.
    Status link(const VectorSpace& space, const WorkerGroup& workers,
                const std::function<Status()>& check);
    /// Returns the new segment. REQUIRES: no node of a source ends until that segment has replaced the sources.
    std::shared_ptr<VectorSegment> finish();

  private:
    const VectorSegments sources_;
    const bool extends_;
    std::vector<std::vector<std::uint32_t>> kept_;  // by source
    Timestamp valid_from_;
    std::shared_ptr<VectorSegment> merged_ = std::make_shared<VectorSegment>();
};

}  // namespace aerolith
