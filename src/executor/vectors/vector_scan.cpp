#include <charconv>

#include "executor/expression/slices.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/operators/row_scan.h"
#include "executor/spill/external_sorter.h"
#include "executor/vectors/vector_search.h"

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

/// Adds rows to a sorter, with their distance as the key.
struct DistanceSorter final : RowSink {
    DistanceSorter(const PhysicalScan& node, std::uint64_t bound, ExecContext& context)
        : distance(make_evaluator(*node.distance, context)),
          sorter(node.types, context.temp, context.eval, context.settings.work_mem_bytes, bound) {}

    Result<bool> push(Chunk& chunk) override {
        const std::vector<Vector> values{TRY(distance->evaluate(chunk))};
        keys.encode(encoder, values, chunk.size);
        TRY(sorter.add(chunk, keys));
        return true;
    }

    const EvaluatorPtr distance;
    const KeyEncoder encoder{key_columns(std::vector<Oid>{type_oid::kFloat8})};
    KeyBatch keys;
    ExternalSorter sorter;
};

/// Returns every row that passes the filter exactly once, in approximately ascending distance. It searches the index
/// for more and more entries, and sorts the rest of the table when the index cannot or should not supply more.
class VectorScanOperator final : public Operator {
  public:
    VectorScanOperator(const PhysicalScan& node, ExecContext& context)
        : node_(node),
          format_(table_format(node.table)),
          filter_(node.filter, context),
          space_(VectorSpace::of(*node.nearest_index)),
          context_(context) {}

    Status run(PushTarget& parent) override {
        if (!counter_) counter_.emplace(node_, context_);
        counter_->begin_run();
        RowScan rows({node_, node_.filter, filter_, *counter_, context_}, *format_);
        WatchedTarget target(parent);
        fetched_.clear();
        used_graph_ = false;
        TRY(push_from_index(rows, target));
        const bool reads_table = target.wants_more;
        if (reads_table) TRY(push_rest_of_table(rows, target));
        if (context_.worker.statistics)
            context_.note(node_, {fmt::format("Search Method: {}", reads_table   ? "table scan"
                                                                   : used_graph_ ? "graph"
                                                                                 : "all vectors")});
        return {};
    }

  private:
    /// A search for up to this many entries is always cheaper than reading the table.
    static constexpr std::uint64_t kFewEntries = 4096;
    static constexpr std::uint64_t kMaxEntries = 1 << 18, kGrowth = 4;

    Result<double> integer_setting(std::string_view name) const {
        const std::string text = TRY(context_.eval.setting(name, false));
        int value = 0;
        std::from_chars(text.data(), text.data() + text.size(), value);
        return static_cast<double>(value);
    }

    Status push_from_index(RowScan& rows, WatchedTarget& target) {
        constexpr double kStandardWidth = 40, kStandardLimit = 10;
        constexpr std::uint32_t kStandardLists = 100;
        const Value origin = TRY(evaluate_scalar(*node_.range.shape, context_));
        VectorCoder coder(space_);
        const auto code =
            origin.is_null() ? std::nullopt : coder.of_value(origin.as<std::string_view>());
        if (!code || !context_.node.vectors) return {};
        VectorQuery query{std::string(*code), context_.snapshot.timestamp, target.wanted()};
        double width = kStandardWidth;
        if (node_.nearest_index->method == "hnsw")
            width = TRY(integer_setting("hnsw.ef_search"));
        else
            query.share = TRY(integer_setting("ivfflat.probes")) /
                          integer_option(*node_.nearest_index, "lists", kStandardLists);
        const double limit = std::max(kStandardLimit, static_cast<double>(query.count));
        if (!node_.filter.empty() || query.count == 1)
            query.count = std::max(query.count, static_cast<std::uint64_t>(node_.expected_rows));
        while (query.count <= kMaxEntries) {
            // The width grows with the number of rejected rows, so that a filter does not lower the recall.
            const double factor = std::max(1.0, static_cast<double>(query.count) / limit);
            query.width = std::max(query.count, static_cast<std::uint64_t>(width * factor));
            const std::optional<NearEntries> nearest =
                TRY(search_vector_index(space_, query, context_));
            if (!nearest) break;
            used_graph_ |= nearest->used_graph;
            TRY(push_new_rows(nearest->entries, rows, target));
            if (!target.wants_more || query.count >= nearest->searched) break;
            query.count *= kGrowth;
            if (query.count > std::max(kFewEntries, nearest->searched / 8)) break;
        }
        return {};
    }

    Status push_new_rows(const std::vector<NearEntry>& entries, RowScan& rows, PushTarget& target) {
        std::vector<KeySpan> keys;
        for (const NearEntry& entry : entries) {
            std::string key = index_prefix(node_.table->storage).append(entry.key, sizeof(IndexId));
            if (fetched_.insert(key).second) keys.push_back({std::move(key), {}});
        }
        return rows.look_up_all(keys, target);
    }

    /// A top-N sort usually suffices. Otherwise a full sort follows, which is stable and so begins with the same rows.
    Status push_rest_of_table(RowScan& rows, WatchedTarget& target) {
        const bool is_bounded = !filter_.is_volatile() && target.wanted() <= kMaxEntries;
        const std::uint64_t bound = is_bounded ? target.wanted() + kVectorSize / 8 : UINT64_MAX;
        if (TRY(push_sorted(rows, bound, target)) <= bound || !target.wants_more) return {};
        target.skipped = bound;
        TRY(push_sorted(rows, UINT64_MAX, target));
        return {};
    }

    /// Pushes the nearest `bound` of the matching rows that have not been fetched. Returns the number of all such rows.
    Result<std::uint64_t> push_sorted(RowScan& rows, std::uint64_t bound, PushTarget& target) {
        DistanceSorter sorted(node_, bound, context_);
        KeySpan rest = KeySpan::of_prefix(index_prefix(node_.table->storage));
        for (const std::string& key : fetched_) {
            TRY(rows.run({rest.start, key}, sorted));
            rest.start = KeySpan::of_key(key).end;
        }
        TRY(rows.run(rest, sorted));
        TRY(sorted.sorter.finish(target));
        return sorted.sorter.rows();
    }

    const PhysicalScan& node_;
    TableFormatPtr format_;
    Predicate filter_;
    const VectorSpace space_;
    ExecContext& context_;
    std::optional<ScanCounter> counter_;
    // State of the current run:
    std::set<std::string> fetched_;  // the keys of the rows that the index has supplied
    bool used_graph_ = false;
};

}  // namespace

OperatorPtr make_vector_scan(const PhysicalScan& node, ExecContext& context) {
    return std::make_unique<VectorScanOperator>(node, context);
}

}  // namespace aerolith
