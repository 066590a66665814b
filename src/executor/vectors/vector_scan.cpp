#include "executor/vectors/vector_scan.h"

#include "executor/expression/slices.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/vectors/vector_search.h"
#include "planner/physical/division.h"

namespace aerolith {
namespace {

/// Passes rows on after skipping some, and records whether the target has had enough.
struct WatchedTarget final : PushTarget {
    explicit WatchedTarget(PushTarget& to) : target(to) {}

    Result<bool> push(Chunk& chunk) override {
        const std::size_t dropped = std::min<std::uint64_t>(skipped, chunk.size);
        skipped -= dropped;
        if (dropped == chunk.size) return true;
        if (dropped > 0) chunk = rows_between(chunk, dropped, chunk.size);
        return wants_more = TRY(target.push(chunk));
    }
    std::uint64_t wanted() const override { return target.wanted(); }

    PushTarget& target;
    std::uint64_t skipped = 0;
    bool wants_more = true;
};

/// The scan of an hnsw index.
class HnswScan final : public VectorScan {
  public:
    HnswScan(const PhysicalScan& node, ExecContext& context)
        : VectorScan(node, context), space_(VectorSpace::of(*node.nearest_index)) {}

  private:
    Result<bool> push_from_index(const Value& origin, PushTarget& target) override {
        used_graph_ = false;
        VectorCoder coder(space_);
        const auto code =
            origin.is_null() ? std::nullopt : coder.of_value(origin.as<std::string_view>());
        if (!code || !context_.node.vectors) return true;
        VectorQuery query{std::string(*code), context_.snapshot.timestamp,
                          expected_fetches(target)};
        const double width = number_setting(context_.eval, "hnsw.ef_search");
        const auto limit = static_cast<double>(std::max(kStandardLimit, target.wanted()));
        while (query.count <= kMaxEntries) {
            // The width grows with the number of rejected rows, so that a filter does not lower the recall.
            const double factor = std::max(1.0, static_cast<double>(query.count) / limit);
            query.width = std::max(query.count, static_cast<std::uint64_t>(width * factor));
            const std::optional<NearEntries> nearest =
                TRY(search_vector_index(space_, query, context_));
            if (!nearest) break;
            used_graph_ |= nearest->used_graph;
            std::vector<std::string_view> rows;
            for (const NearEntry& entry : nearest->entries)
                rows.push_back(std::string_view(entry.key).substr(sizeof(IndexId)));
            if (!TRY(fetch(rows, target))) return false;
            if (query.count >= nearest->searched) break;
            query.count *= kGrowth;
            if (query.count > std::max(kFewEntries, nearest->searched / 8)) break;
        }
        return true;
    }

    std::vector<std::string> describe_search() const override {
        return {used_graph_ ? "graph" : "all vectors"};
    }

    const VectorSpace space_;
    bool used_graph_ = false;
};

}  // namespace

DistanceSorter::DistanceSorter(const PhysicalScan& node, Evaluator& distance, std::uint64_t bound,
                               ExecContext& context)
    : distance(distance),
      encoder(key_columns(std::vector<Oid>{type_oid::kFloat8})),
      sorter(node.types, context.temp, context.eval, context.settings.work_mem_bytes, bound) {}

Result<bool> DistanceSorter::push(Chunk& chunk) {
    distances = {TRY(distance.evaluate(chunk))};
    keys.encode(encoder, distances, chunk.size);
    TRY(sorter.add(chunk, keys));
    return true;
}

VectorScan::VectorScan(const PhysicalScan& node, ExecContext& context)
    : node_(node),
      context_(context),
      format_(table_format(node.table)),
      filter_(node.filter, context) {}

Status VectorScan::run(PushTarget& parent) {
    if (!counter_) counter_.emplace(node_, context_);
    counter_->begin_run();
    RowScan rows({node_, node_.filter, filter_, *counter_, context_}, *format_);
    rows_ = &rows;
    fetched_.clear();
    const Value origin = TRY(evaluate_scalar(*node_.range.shape, context_));
    const bool reads_table = TRY(push_from_index(origin, parent));
    if (reads_table) TRY(push_rest_of_table(parent));
    if (!context_.worker.statistics) return {};
    std::vector<std::string> lines = describe_search();
    lines[0] = "Search Method: " + (reads_table ? "table scan" : lines[0]);
    context_.note(node_, std::move(lines));
    return {};
}

Result<bool> VectorScan::fetch(std::span<const std::string_view> rows, PushTarget& target) {
    std::vector<KeySpan> keys;
    for (const std::string_view row : rows) {
        std::string key = index_prefix(node_.table->storage).append(row);
        if (fetched_.insert(key).second) keys.push_back({std::move(key), {}});
    }
    WatchedTarget watched(target);
    TRY(rows_->look_up_all(keys, watched));
    return watched.wants_more;
}

std::uint64_t VectorScan::expected_fetches(const PushTarget& target) const {
    const std::uint64_t wanted = target.wanted();
    if (node_.filter.empty() && wanted > 1) return wanted;
    return std::max(wanted, static_cast<std::uint64_t>(node_.expected_rows));
}

Evaluator& VectorScan::distance() {
    if (!distance_) distance_ = make_evaluator(*node_.distance, context_);
    return *distance_;
}

/// A top-N sort usually suffices. Otherwise a full sort follows, which is stable and so begins with the same rows.
Status VectorScan::push_rest_of_table(PushTarget& parent) {
    WatchedTarget target(parent);
    const bool is_bounded = !filter_.is_volatile() && target.wanted() <= kMaxEntries;
    const std::uint64_t bound = is_bounded ? target.wanted() + kVectorSize / 8 : UINT64_MAX;
    if (TRY(push_sorted(bound, target)) <= bound || !target.wants_more) return {};
    target.skipped = bound;
    TRY(push_sorted(UINT64_MAX, target));
    return {};
}

/// Pushes the nearest `bound` of the matching rows that have not been pushed. Returns the number of all such rows.
Result<std::uint64_t> VectorScan::push_sorted(std::uint64_t bound, PushTarget& target) {
    DistanceSorter sorted(node_, distance(), bound, context_);
    TRY(push_withheld(sorted));
    std::vector<KeySpan> gaps{KeySpan::of_prefix(index_prefix(node_.table->storage))};
    for (const std::string& key : fetched_)
        gaps.push_back({KeySpan::of_key(key).end, std::exchange(gaps.back().end, key)});
    TRY(rows_->run_all(gaps, sorted));
    TRY(sorted.sorter.finish(target));
    return sorted.sorter.rows();
}

OperatorPtr make_vector_scan(const PhysicalScan& node, ExecContext& context) {
    return std::make_unique<HnswScan>(node, context);
}

}  // namespace aerolith
