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
/// "Distance browsing in spatial databases", 1999).
class NearestSearch {
  public:
    NearestSearch(const SpatialEntries& entries, const Extent& origin, RowScan& rows,
                  Evaluator& distance, ExecContext& context)
        : entries_(entries), origin_(origin), rows_(rows), distance_(distance), context_(context) {}

    /// Returns false if the target wants no more rows.
    Result<bool> run(PushTarget& target) {
        for (const std::uint8_t level : TRY(entries_.levels()))
            add_block(level, {0, ~Coordinate{0}});
        while (!blocks_.empty() || !found_.empty()) {
            TRY(context_.eval.check_interrupts());
            if (found_.empty() ||
                (!blocks_.empty() && !(found_.top().distance <= blocks_.top().distance))) {
                TRY(open_nearest_block());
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
    static constexpr std::size_t kLeafEntries = 16;

    struct Block {
        double distance;  // a lower bound
        std::uint8_t level;
        PositionRange positions;
        bool operator<(const Block& other) const { return distance > other.distance; }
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

    void add_block(std::uint8_t level, const PositionRange& positions) {
        blocks_.push({min_distance(origin_, level, positions), level, positions});
    }

    Status open_nearest_block() {
        const auto [distance, level, positions] = blocks_.top();
        blocks_.pop();
        const KeySpan span = entries_.span_of(level, positions);
        Transaction& transaction = context_.transaction;
        TRY(TRY(transaction.scan(context_.snapshot, span))->next(batch_, kLeafEntries + 1));
        if (batch_.empty()) return {};
        if (batch_.size() <= kLeafEntries) return add_rows(span);
        const Coordinate first = entries_.key_of(batch_.key(0)).position;
        TRY(TRY(transaction.scan(context_.snapshot, span, Direction::kReverse))->next(batch_, 1));
        const PositionRange used = common_block(first, entries_.key_of(batch_.key(0)).position);
        if (used.first == used.last) return add_rows(span);
        const int parts = used.last - used.first > 1 ? 4 : 2;
        const Coordinate size = (used.last - used.first) / static_cast<unsigned>(parts) + 1;
        Coordinate start = used.first;
        for (int part = 0; part < parts; ++part, start += size)
            add_block(level, {start, start + (size - 1)});
        return {};
    }

    Status add_rows(const KeySpan& span) {
        CollectTarget collected;
        TRY(rows_.run(span, collected));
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
            }
        }
        return {};
    }

    const SpatialEntries& entries_;
    const Extent origin_;
    RowScan& rows_;
    Evaluator& distance_;
    ExecContext& context_;
    KeyValueBatch batch_;
    std::priority_queue<Block> blocks_;
    std::priority_queue<Row> found_;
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
            if (TRY(NearestSearch(entries, extent, rows, *distance_, context_).run(target)))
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
