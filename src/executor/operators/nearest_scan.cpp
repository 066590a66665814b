#include <queue>

#include "catalog/spatial/spatial_class.h"
#include "executor/operators/key_range.h"
#include "executor/operators/operators.h"
#include "executor/operators/row_scan.h"
#include "executor/operators/spatial_spans.h"

namespace aerolith {
namespace {

/// Returns the rows of a spatial index by their distance from a shape. It treats the aligned blocks
/// of each level as the nodes of a tree, and always opens the nearest one (Hjaltason and Samet,
/// "Distance browsing in spatial databases", 1999). An entry is a block of one position, which is opened by fetching its row.
class NearestSearch {
  public:
    NearestSearch(const SpatialEntries& entries, const Extent& origin, const TableFormat& format,
                  RowScan& rows, Evaluator& distance, ExecContext& context)
        : entries_(entries),
          origin_(origin),
          entry_rows_(format, context),
          rows_(rows),
          distance_(distance),
          context_(context) {}

    /// Returns false if the target wants no more rows. `batch_rows` is the number of rows to fetch first.
    Result<bool> run(std::size_t batch_rows, PushTarget& target) {
        for (const std::uint8_t level : TRY(entries_.levels()))
            add_block(level, {0, ~Coordinate{0}}, TRY(leaf_size(level)));
        while (!blocks_.empty() || !candidates_.empty() || !found_.empty()) {
            TRY(context_.eval.check_interrupts());
            if (lacks_reads()) return false;
            if (found_.empty() || (has_unread() && !(found_.top().distance <= unread_distance()))) {
                TRY(fetch_nearest(batch_rows));
                batch_rows = std::min(2 * batch_rows, kVectorSize);
                continue;
            }
            Chunk one = select_rows(*found_.top().rows, {found_.top().row});
            found_.pop();
            if (!TRY(target.push(one))) return false;
        }
        return true;
    }

  private:
    /// A block with more entries is divided.
    static constexpr std::size_t kLeafEntries = 64;
    /// The blocks that one request to another node reads.
    static constexpr std::size_t kBlocksPerRequest = 6;

    struct Block {
        double distance;  // a lower bound
        std::uint8_t level;
        PositionRange positions;
        Coordinate leaf_size;  // see leaf_size()
        bool operator<(const Block& other) const { return distance > other.distance; }
    };
    struct Candidate {
        double distance;  // a lower bound
        std::string row_key;
        bool operator<(const Candidate& other) const { return distance > other.distance; }
    };
    struct Row {
        double distance;
        bool is_null;  // the distance is then NaN
        std::shared_ptr<const Chunk> rows;
        std::uint32_t row;

        /// NaN sorts after all numbers, and NULL after NaN.
        auto rank() const {
            return std::tuple(is_null, std::isnan(distance), std::isnan(distance) ? 0 : distance);
        }
        bool operator<(const Row& other) const { return rank() > other.rank(); }
    };

    /// Returns whether this is a dry run that has predicted all that it can.
    bool lacks_reads() const {
        return context_.is_dry_run() && context_.reads().misses() != misses_;
    }
    bool has_unread() const { return !blocks_.empty() || !candidates_.empty(); }
    /// Returns a lower bound for the distance of the rows that are not fetched yet.
    double unread_distance() const {
        return std::min(blocks_.empty() ? HUGE_VAL : blocks_.top().distance,
                        candidates_.empty() ? HUGE_VAL : candidates_.top().distance);
    }

    /// Estimates the positions of a block near the origin that is half full, from the entries that follow the origin. Blocks
    /// that are smaller than the shapes or the tolerance of min_distance() would have equal distances in great numbers.
    Result<Coordinate> leaf_size(std::uint8_t level) {
        constexpr Coordinate kAll = ~Coordinate{0};
        constexpr std::uint8_t kMinLevel = 10, kMaxLevel = 63;
        const SpatialKey start = SpatialKey::of(origin_);
        const std::uint8_t least = std::max({level, start.level, kMinLevel});
        if (least > kMaxLevel) return kAll;
        TRY(TRY(context_.scan(entries_.span_of(level, {start.position, kAll})))
                ->next(batch_, kLeafEntries / 2));
        if (batch_.size() < kLeafEntries / 2) return kAll;
        return std::max(entries_.key_of(batch_.key(batch_.size() - 1)).position - start.position,
                        Coordinate{1} << 2 * least);
    }

    void add_block(std::uint8_t level, const PositionRange& positions, Coordinate leaf_size) {
        blocks_.push({min_distance(origin_, level, positions), level, positions, leaf_size});
    }

    /// REQUIRES: `part` is an aligned block within `block`, with more than one position.
    void divide(const Block& block, const PositionRange& part) {
        const int parts = part.last - part.first > 1 ? 4 : 2;
        const Coordinate size = (part.last - part.first) / static_cast<unsigned>(parts) + 1;
        Coordinate start = part.first;
        for (int i = 0; i < parts; ++i, start += size)
            add_block(block.level, {start, start + (size - 1)}, block.leaf_size);
    }

    /// A block that is probably too full is divided without a read, unless it is small for its distance.
    bool is_too_large(const Block& block) const {
        return block.positions.last - block.positions.first > block.leaf_size &&
               side_length(block.positions) > block.distance;
    }

    Status open_nearest_block() {
        std::vector<Block> nearest;
        std::vector<KeySpan> spans;
        while (!blocks_.empty() && nearest.size() < kBlocksPerRequest) {
            const Block block = blocks_.top();

            blocks_.pop();
            if (is_too_large(block)) {
                divide(block, block.positions);
            } else {
                nearest.push_back(block);
                spans.push_back(entries_.span_of(block.level, block.positions));
            }
        }
        for (const Block& later : std::span(nearest).subspan(1)) blocks_.push(later);
        const auto cursor =
            TRY(context_.scan(spans[0], {.next_spans = std::span(spans).subspan(1)}));
        std::vector<Candidate> read;
        std::optional<Coordinate> first;
        for (bool is_divisible = true;;) {
            TRY(cursor->next(batch_, kLeafEntries + 1));
            if (batch_.empty()) break;
            if (!first) first = entries_.key_of(batch_.key(0)).position;
            if (is_divisible && read.size() + batch_.size() > kLeafEntries) {
                const PositionRange used =
                    common_block(*first, TRY(entries_.last_position(spans[0])).value_or(*first));
                if (lacks_reads()) return {};
                is_divisible = used.first != used.last;
                if (is_divisible) return divide(nearest[0], used), Status();
            }
            TRY(add_candidates(read));
        }
        for (Candidate& candidate : read) candidates_.push(std::move(candidate));
        return {};
    }

    Status add_candidates(std::vector<Candidate>& candidates) {
        TRY(context_.eval.check_interrupts());
        std::vector<std::string> row_keys;
        for (std::size_t i = 0; i < batch_.size(); ++i, row_keys.clear()) {
            const auto [level, position] = entries_.key_of(batch_.key(i));
            TRY(entry_rows_.append(batch_.key(i), batch_.value(i), row_keys));
            for (std::string& key : row_keys)
                candidates.push_back(
                    {min_distance(origin_, level, {position, position}), std::move(key)});
        }
        return {};
    }

    /// Fetches the rows of the nearest entries, at most `count`.
    Status fetch_nearest(std::size_t count) {
        std::vector<KeySpan> keys;
        while (has_unread() && keys.size() < count && !lacks_reads()) {
            // The rows that wait may be all that the target needs.
            if (!found_.empty() && unread_distance() > farthest_found_ &&
                std::isfinite(found_.top().distance))
                break;
            TRY(context_.eval.check_interrupts());
            if (candidates_.empty() || candidates_.top().distance > unread_distance()) {
                TRY(open_nearest_block());
                continue;
            }
            keys.push_back({candidates_.top().row_key, {}});
            candidates_.pop();
        }
        CollectTarget collected;
        TRY(rows_.look_up_all(keys, collected));
        for (const Chunk& chunk : collected.chunks) {
            // The scan's vectors have room for a whole batch.
            auto rows = std::make_shared<Chunk>(Chunk{{}, chunk.size});
            for (const Vector& column : chunk.columns) {
                copy_rows(column, 0, chunk.size,
                          rows->columns.emplace_back(column.type(), column.physical(), chunk.size),
                          0);
            }
            const Vector distances = TRY(distance_.evaluate(*rows));
            for (std::uint32_t row = 0; row < rows->size; ++row) {
                const bool is_null = distances.is_null(row);
                found_.push({is_null ? NAN : distances.at(row).as<double>(), is_null, rows, row});
                if (!is_null)
                    farthest_found_ = std::max(farthest_found_, distances.at(row).as<double>());
            }
        }
        return {};
    }

    const SpatialEntries& entries_;
    const Extent origin_;
    EntryRows entry_rows_;
    RowScan& rows_;
    Evaluator& distance_;
    ExecContext& context_;
    const std::uint64_t misses_ = context_.reads().misses();
    KeyValueBatch batch_;
    std::priority_queue<Block> blocks_;
    std::priority_queue<Candidate> candidates_;
    std::priority_queue<Row> found_;
    double farthest_found_ = 0;
};

class NearestScanOperator final : public Operator {
  public:
    NearestScanOperator(const PhysicalScan& node, ExecContext& context)
        : node_(node),
          format_(table_format(node.table)),
          filter_(node.filter, context),
          distance_(make_evaluator(*node.distance, context)),
          context_(context) {}

    Status run(PushTarget& target) override {
        if (!counter_) counter_.emplace(node_, context_);
        counter_->begin_run();
        RowScan rows({node_, node_.filter, filter_, *counter_, context_}, *format_);
        const Value origin = TRY(evaluate_scalar(*node_.range.shape, context_));
        // The scan has one value for each column before the spatial one, so at most one prefix.
        for (std::string& prefix : TRY(key_prefixes(node_, context_))) {
            if (origin.is_null()) {
                TRY(rows.run(KeySpan::of_prefix(prefix), target));
                continue;
            }
            const SpatialEntries entries(std::move(prefix), context_);
            const Extent extent = extent_of(node_.range.shape->type.oid, origin.datum());
            const auto wanted = static_cast<std::size_t>(std::clamp<double>(
                target.wanted() > 1 ? static_cast<double>(target.wanted()) : node_.expected_rows, 1,
                kVectorSize));
            if (TRY(NearestSearch(entries, extent, *format_, rows, *distance_, context_)
                        .run(wanted, target)))
                TRY(rows.run(entries.nulls(), target));
        }
        return {};
    }

  private:
    const PhysicalScan& node_;
    TableFormatPtr format_;
    Predicate filter_;
    EvaluatorPtr distance_;
    ExecContext& context_;
    std::optional<ScanCounter> counter_;
};

}  // namespace

OperatorPtr make_nearest_scan(const PhysicalScan& node, ExecContext& context) {
    return std::make_unique<NearestScanOperator>(node, context);
}

}  // namespace aerolith
