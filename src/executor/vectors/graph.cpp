#include "executor/vectors/graph.h"

// hnswlib's prefetching reads beyond its link lists, and its distance functions are not used.
#define NO_MANUAL_VECTORIZATION
#include <hnswlib/hnswlib.h>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <numeric>
#include <queue>
#include <random>

#include "common/stop_point.h"

namespace aerolith {
namespace {

constexpr std::size_t kNodesPerPart = 64, kNodesPerStopPoint = 256;

/// Keeps the nearest nodes among those offered.
class NearestNodes {
  public:
    explicit NearestNodes(std::size_t capacity) : capacity_(capacity) {}

    bool has_room_for(NearNode near) const { return heap_.size() < capacity_ || near < heap_[0]; }
    bool is_beyond(NearNode near) const { return heap_.size() == capacity_ && heap_[0] < near; }
    void add(NearNode near) {
        if (heap_.size() == capacity_) {
            std::pop_heap(heap_.begin(), heap_.end());
            heap_.pop_back();
        }
        heap_.push_back(near);
        std::push_heap(heap_.begin(), heap_.end());
    }
    std::vector<NearNode> take_sorted() {
        std::sort_heap(heap_.begin(), heap_.end());
        return std::move(heap_);
    }

  private:
    const std::size_t capacity_;
    std::vector<NearNode> heap_;
};

void prefetch_code(std::string_view code, std::size_t bytes) {
    constexpr std::size_t kCacheLine = 64;
    for (std::size_t at = 0; at < std::min(code.size(), bytes); at += kCacheLine)
        __builtin_prefetch(code.data() + at);
}

/// Groups nodes by the nearest of a few pivots, recursively. REQUIRES: `nodes` are in random order.
void group_by_pivots(const GraphPoints& points, std::span<std::uint32_t> nodes, int depth,
                     const std::function<bool()>& stops) {
    constexpr std::uint32_t kPivots = 16;
    if (nodes.size() <= 8 * kPivots || depth == 0) return;
    std::vector<std::uint32_t> groups[kPivots];
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        if (i % kNodesPerStopPoint == 0 && stops()) return;
        NearNode best{INFINITY, 0};
        for (std::uint32_t pivot = 0; pivot < kPivots; ++pivot)
            best = std::min(
                best, {points.measure(points.codes[nodes[i]], points.codes[nodes[pivot]]), pivot});
        groups[best.node].push_back(nodes[i]);
    }
    for (const std::vector<std::uint32_t>& group : groups) {
        std::ranges::copy(group, nodes.begin());
        group_by_pivots(points, nodes.first(group.size()), depth - 1, stops);
        nodes = nodes.subspan(group.size());
    }
}

/// hnswlib puts an element's label after its data and an odd number of 4-byte link words. The padding aligns the label.
constexpr std::size_t kElementDataBytes = sizeof(std::string_view) + 4;

/// hnswlib stores a view of each code, so codes are not copied and may differ in length.
class CodeSpace final : public hnswlib::SpaceInterface<float> {
  public:
    explicit CodeSpace(VectorDistance::Measure measure) : measure_(measure) {}

    std::size_t get_data_size() override { return kElementDataBytes; }
    void* get_dist_func_param() override { return &measure_; }
    hnswlib::DISTFUNC<float> get_dist_func() override {
        return [](const void* left, const void* right, const void* measure) {
            std::string_view a, b;
            std::memcpy(static_cast<void*>(&a), left, sizeof a);
            std::memcpy(static_cast<void*>(&b), right, sizeof b);
            return (*static_cast<const VectorDistance::Measure*>(measure))(a, b);
        };
    }

  private:
    VectorDistance::Measure measure_;
};

}  // namespace

std::vector<NearNode> scan_points(const GraphPoints& points, std::string_view code,
                                  std::size_t count, const NodeFilter& admits) {
    NearestNodes nearest(count);
    for (std::uint32_t node = 0; node < points.codes.size(); ++node) {
        stop_point();
        const NearNode near{points.measure(code, points.codes[node]), node};
        if (nearest.has_room_for(near) && (!admits || admits(node))) nearest.add(near);
    }
    return nearest.take_sorted();
}

std::span<const std::uint32_t> VectorGraph::links(std::uint32_t node, std::uint32_t level) const {
    const std::uint32_t* list =
        level == 0 ? &bottom_[std::size_t{node} * (2 * m_ + 1)]
                   : &upper_[std::size_t{upper_starts_[node] + level - 1} * (m_ + 1)];
    return {list + 1, list[0]};
}

std::vector<NearNode> VectorGraph::search_level(const GraphPoints& points, std::string_view code,
                                                const std::vector<NearNode>& starts,
                                                std::uint32_t level, std::size_t width,
                                                const NodeFilter& admits) const {
    constexpr std::size_t kEarlyBytes = 128, kNextBytes = 1024;
    NearestNodes nearest(width);
    std::priority_queue<NearNode, std::vector<NearNode>, std::greater<>> unexpanded;
    std::vector<bool> is_visited(size());
    const auto offer = [&](NearNode near) {
        if (!nearest.has_room_for(near)) return;
        unexpanded.push(near);
        if (!admits || admits(near.node)) nearest.add(near);
    };
    for (const NearNode start : starts) {
        is_visited[start.node] = true;
        offer(start);
    }
    std::vector<std::uint32_t> fresh;
    while (!unexpanded.empty() && !nearest.is_beyond(unexpanded.top())) {
        stop_point();
        fresh.clear();
        for (const std::uint32_t node : links(unexpanded.top().node, level)) {
            if (is_visited[node]) continue;
            is_visited[node] = true;
            fresh.push_back(node);
            prefetch_code(points.codes[node], kEarlyBytes);
        }
        unexpanded.pop();
        for (std::size_t i = 0; i < fresh.size(); ++i) {
            if (i + 1 < fresh.size()) prefetch_code(points.codes[fresh[i + 1]], kNextBytes);
            offer({points.measure(code, points.codes[fresh[i]]), fresh[i]});
        }
    }
    return nearest.take_sorted();
}

std::vector<NearNode> VectorGraph::search(const GraphPoints& points, std::string_view code,
                                          std::size_t width, const NodeFilter& admits) const {
    // With a single path through the upper levels, a search often ends in the wrong cluster.
    const std::size_t upper_width = 2 + width / 8;
    std::vector<NearNode> starts{{points.measure(code, points.codes[entry_]), entry_}};
    for (std::uint32_t level = top_level(entry_); level > 0; --level)
        starts = search_level(points, code, starts, level, upper_width, {});
    return search_level(points, code, starts, 0, width, admits);
}

/// The label of an hnswlib element is its node number.
struct GraphBuilder::Library {
    Library(const GraphPoints& points, GraphOptions options)
        : space(points.measure),
          graph(&space, points.codes.size(), options.m, options.ef_construction,
                points.codes.size()) {}

    /// hnswlib can load a graph only from a file, so this fills in its public members.
    void import(const VectorGraph& from, const PackedStrings& codes) {
        for (std::uint32_t node = 0; node < from.size(); ++node) {
            const std::string_view code = codes[node];
            const std::uint32_t top = from.top_level(node);
            std::memset(graph.get_linklist0(node), 0, graph.size_data_per_element_);
            std::memcpy(graph.getDataByInternalId(node), &code, sizeof code);
            graph.setExternalLabel(node, node);
            if (top > 0) {
                graph.linkLists_[node] =
                    static_cast<char*>(std::calloc(top, graph.size_links_per_element_));
                if (!graph.linkLists_[node]) throw std::bad_alloc();
            }
            graph.element_levels_[node] = static_cast<int>(top);
            graph.cur_element_count = node + 1;
            for (std::uint32_t level = 0; level <= top; ++level) {
                const std::span<const std::uint32_t> links = from.links(node, level);
                std::uint32_t* list = graph.get_linklist_at_level(node, static_cast<int>(level));
                graph.setListCount(list, static_cast<unsigned short>(links.size()));
                std::ranges::copy(links, list + 1);
            }
        }
        graph.enterpoint_node_ = from.entry_;
        graph.maxlevel_ = static_cast<int>(from.top_level(from.entry_));
    }

    std::uint32_t node_of(std::uint32_t element) const {
        return static_cast<std::uint32_t>(graph.getExternalLabel(element));
    }

    /// Appends a link list with room for `capacity` nodes.
    void export_links(std::uint32_t element, int level, std::size_t capacity,
                      std::vector<std::uint32_t>& out) const {
        std::uint32_t* list = graph.get_linklist_at_level(element, level);
        const std::uint32_t count = graph.getListCount(list);
        out.push_back(count);
        for (std::size_t i = 0; i < capacity; ++i)
            out.push_back(i < count ? node_of(list[i + 1]) : 0);
    }

    CodeSpace space;
    hnswlib::HierarchicalNSW<float> graph;
};

GraphBuilder::GraphBuilder(const GraphPoints& points, const VectorGraph& start,
                           GraphOptions options)
    : points_(points), order_(points.codes.size() - start.size()) {
    if (!start.empty()) options.m = start.m_;
    library_ = std::make_unique<Library>(points, options);
    if (!start.empty()) library_->import(start, points.codes);
    std::iota(order_.begin(), order_.end(), start.size());
}

GraphBuilder::~GraphBuilder() = default;

void GraphBuilder::plan(const std::function<bool()>& stops) {
    // A random sample goes first: the links between distant regions arise while the graph is sparse.
    constexpr std::size_t kSampleDivisor = 8;
    constexpr int kMaxDepth = 5;
    std::shuffle(order_.begin(), order_.end(), std::mt19937_64(order_.size()));
    group_by_pivots(points_, std::span(order_).subspan(order_.size() / kSampleDivisor), kMaxDepth,
                    stops);
}

std::size_t GraphBuilder::parts() const {
    return (order_.size() + kNodesPerPart - 1) / kNodesPerPart;
}

void GraphBuilder::insert(std::size_t part) {
    const std::size_t end = std::min(order_.size(), (part + 1) * kNodesPerPart);
    for (std::size_t i = part * kNodesPerPart; i < end; ++i) {
        const std::string_view code = points_.codes[order_[i]];
        char data[kElementDataBytes] = {};
        std::memcpy(data, &code, sizeof code);
        library_->graph.addPoint(data, order_[i]);
    }
}

VectorGraph GraphBuilder::finish() const {
    const hnswlib::HierarchicalNSW<float>& built = library_->graph;
    std::vector<std::uint32_t> elements(points_.codes.size());
    for (std::uint32_t element = 0; element < elements.size(); ++element)
        elements[library_->node_of(element)] = element;
    VectorGraph graph;
    graph.m_ = static_cast<std::uint32_t>(built.M_);
    graph.entry_ = library_->node_of(built.enterpoint_node_);
    graph.bottom_.reserve(elements.size() * (built.maxM0_ + 1));
    graph.upper_starts_.push_back(0);
    for (const std::uint32_t element : elements) {
        const int top = built.element_levels_[element];
        library_->export_links(element, 0, built.maxM0_, graph.bottom_);
        for (int level = 1; level <= top; ++level)
            library_->export_links(element, level, built.maxM_, graph.upper_);
        graph.upper_starts_.push_back(graph.upper_starts_.back() + static_cast<std::uint32_t>(top));
    }
    return graph;
}

}  // namespace aerolith
