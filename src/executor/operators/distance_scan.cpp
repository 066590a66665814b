#include "executor/operators/distance_scan.h"

#include <cmath>
#include <limits>

#include "catalog/index_methods.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/operators/row_scan.h"
#include "executor/spill/external_sorter.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Also stands for a distance that is NULL, which sorts last.
constexpr double kEndlessDistance = std::numeric_limits<double>::infinity();

double distance_number(Datum value, Type type) {
    return type.oid == type_oid::kFloat4 ? value.as<float>() : value.as<double>();
}

/// Passes rows on in ascending distance. Holds each row back until no row that is still to come can be nearer.
class DistanceOrderer final : public PushTarget {
  public:
    DistanceOrderer(const PhysicalScan& node, Evaluator& distance, PushTarget& parent,
                    ExecContext& context)
        : distance_(distance),
          types_(node.types),
          encoder_(key_columns(std::vector<Oid>{node.distance->type.oid})),
          parent_(parent),
          context_(context) {
        types_.push_back(node.distance->type);
    }

    bool wants_more() const { return wants_more_; }
    std::uint64_t wanted() const override { return parent_.wanted(); }

    Result<bool> push(Chunk& rows) override {
        Vector distances = TRY(distance_.evaluate(rows));
        Chunk extended = rows;
        extended.columns.push_back(std::move(distances));
        return pass_or_hold(extended);
    }

    /// Declares that no further row is nearer than `bound`, and passes on the rows up to it.
    Status advance(double bound) {
        bound_ = std::max(bound_, bound);
        if (!wants_more_ || !held_ || nearest_held_ > bound_) return {};
        const std::unique_ptr<ExternalSorter> sorted = std::move(held_);
        nearest_held_ = kEndlessDistance;
        TransformTarget again(parent_, [this](Chunk& rows) { return pass_or_hold(rows); });
        return sorted->finish(again);
    }

  private:
    /// The last column of `rows` holds their distances.
    Result<bool> pass_or_hold(const Chunk& rows) {
        const auto passed = std::make_shared<Selection>(), held = std::make_shared<Selection>();
        const Vector& distances = rows.columns.back();
        for (std::uint32_t row = 0; row < rows.size; ++row) {
            const double distance = distances.is_null(row)
                                        ? kEndlessDistance
                                        : distance_number(distances.at(row), types_.back());
            (distance <= bound_ ? passed : held)->push_back(row);
            if (distance > bound_) nearest_held_ = std::min(nearest_held_, distance);
        }
        if (!passed->empty()) {
            Chunk some = rows;
            some.columns.pop_back();
            if (!held->empty()) some.select(passed);
            if (!(wants_more_ = TRY(parent_.push(some)))) return false;
        }
        if (held->empty()) return true;
        if (!held_)
            held_ = std::make_unique<ExternalSorter>(types_, context_.temp, context_.eval,
                                                     context_.settings.work_mem_bytes);
        Chunk some = rows;
        if (!passed->empty()) some.select(held);
        keys_.encode(encoder_, {some.columns.back()}, some.size);
        TRY(held_->add(some, keys_));
        return true;
    }

    Evaluator& distance_;
    std::vector<Type> types_;  // of the held rows
    const KeyEncoder encoder_;
    PushTarget& parent_;
    ExecContext& context_;
    KeyBatch keys_;
    std::unique_ptr<ExternalSorter> held_;
    double bound_ = -kEndlessDistance, nearest_held_ = kEndlessDistance;
    bool wants_more_ = true;
};

/// Returns every row that passes the filter, in ascending distance. It reads the rows that a DistanceSearch proposes,
/// in growing numbers, and then the rest of the table (Seidl and Kriegel, "Optimal multi-step k-nearest neighbor
/// search", 1998).
class DistanceScanOperator final : public Operator {
  public:
    DistanceScanOperator(const PhysicalScan& node, ExecContext& context)
        : node_(node),
          format_(table_format(node.table)),
          filter_(node.filter, context),
          distance_(make_evaluator(*node.distance, context)),
          context_(context) {}

    Status run(PushTarget& parent) override {
        if (!counter_) counter_.emplace(node_, context_);
        counter_->begin_run();
        RowScan rows({node_, node_.filter, filter_, *counter_, context_}, *format_);
        DistanceOrderer ordered(node_, *distance_, parent, context_);
        fetched_.clear();
        const bool reads_table = TRY(push_from_index(rows, ordered));
        if (reads_table) TRY(push_rest_of_table(rows, ordered));
        if (context_.worker.statistics)
            context_.note(node_, {fmt::format("Search Method: {}",
                                              reads_table ? "index and table" : "index")});
        return ordered.advance(kEndlessDistance);
    }

  private:
    /// Returns true if the parent may need rows that have not been fetched.
    Result<bool> push_from_index(RowScan& rows, DistanceOrderer& ordered) {
        constexpr std::size_t kMaxExpectedRows = 1000, kSpareRows = 8, kGrowth = 8;
        const Value origin = TRY(evaluate_scalar(*node_.range.shape, context_));
        if (origin.is_null()) {
            TRY(ordered.advance(kEndlessDistance));
            return true;
        }
        const auto search =
            TRY(kind_of(*node_.nearest_index).distance_search(node_, origin, context_));
        if (!search) return true;
        max_distance_ = greatest_accepted_distance();
        const std::size_t most = max_distance_bounds(context_);
        batch_rows_ = std::min<std::uint64_t>(ordered.wanted(), most);
        if (!node_.filter.empty() || batch_rows_ == 1)
            batch_rows_ = std::max(batch_rows_, static_cast<std::size_t>(std::min<double>(
                                                    node_.expected_rows, kMaxExpectedRows)));
        for (std::size_t count = batch_rows_ + kSpareRows;; count *= kGrowth) {
            const DistanceBounds found = TRY(search->nearest(std::min(count, most)));
            if (!TRY(push_candidates(found, rows, ordered))) return false;
            if (found.is_last || count >= most) return true;
        }
    }

    /// Returns true if the parent may need further rows.
    Result<bool> push_candidates(const DistanceBounds& found, RowScan& rows,
                                 DistanceOrderer& ordered) {
        std::vector<KeySpan> keys;
        for (auto next = found.rows.begin();; batch_rows_ += keys.size()) {
            const double bound = next == found.rows.end() ? found.others : next->bound;
            TRY(ordered.advance(bound));
            if (!ordered.wants_more() || bound > max_distance_) return false;
            if (next == found.rows.end()) return true;
            for (keys.clear(); next != found.rows.end() && keys.size() < batch_rows_; ++next)
                if (fetched_.insert(next->key).second) keys.push_back({next->key, {}});
            TRY(rows.look_up_all(keys, ordered));
        }
    }

    Status push_rest_of_table(RowScan& rows, DistanceOrderer& ordered) {
        KeySpan rest = KeySpan::of_prefix(index_prefix(node_.table->storage));
        std::vector<KeySpan> spans;
        for (const std::string& key : fetched_) {
            if (rest.start < key) spans.push_back({rest.start, key});
            rest.start = KeySpan::of_key(key).end;
        }
        spans.push_back(std::move(rest));
        return rows.run_all(spans, ordered);
    }

    /// Returns the value of an expression that has one for the whole run, unless that is NULL or an error.
    std::optional<Value> fixed_value(const Expr& expr) const {
        if (!is_same_for_all_rows(expr) || is_volatile(expr)) return std::nullopt;
        Result<Value> value = evaluate_scalar(expr, context_);
        return value.ok() && !value->is_null() ? std::optional(std::move(*value)) : std::nullopt;
    }

    /// Compares the operands by their values, because a cached query has a parameter for each literal.
    bool is_distance(const Expr& expr) const {
        const Expr& distance = *node_.distance;
        const auto is_same = [&](const ExprPtr& left, const ExprPtr& right) {
            if (same_expr(*left, *right)) return true;
            if (physical_of_type(left->type.oid) != Physical::kBytes) return false;
            const std::optional<Value> one = fixed_value(*left), other = fixed_value(*right);
            return one && other && one->as<std::string_view>() == other->as<std::string_view>();
        };
        return expr.kind == ExprKind::kFunction &&
               expr.call().function == distance.call().function &&
               std::ranges::equal(expr.children, distance.children, is_same);
    }

    /// Returns the limit that conditions such as `distance < 0` set, so that the scan can end there.
    double greatest_accepted_distance() const {
        using enum OperatorSpec::Kind;
        double greatest = kEndlessDistance;
        for (const ExprPtr& condition : node_.filter) {
            const OperatorSpec* op = called_operator(*condition);
            if (!op || op->kind < kLess || op->kind > kGreaterEqual) continue;
            const std::size_t side = op->kind == kGreater || op->kind == kGreaterEqual;
            const Expr& limit = *condition->children[1 - side];
            if ((limit.type.oid != type_oid::kFloat4 && limit.type.oid != type_oid::kFloat8) ||
                !is_distance(*condition->children[side]))
                continue;
            const std::optional<Value> value = fixed_value(limit);
            if (!value) continue;
            double number = distance_number(value->datum(), limit.type);
            if (op->kind == kLess || op->kind == kGreater)
                number = std::nextafter(number, -kEndlessDistance);
            if (number < greatest) greatest = number;  // not for NaN, which is greater than all
        }
        return greatest;
    }

    const PhysicalScan& node_;
    TableFormatPtr format_;
    Predicate filter_;
    const EvaluatorPtr distance_;
    ExecContext& context_;
    std::optional<ScanCounter> counter_;
    // State of the current run:
    std::set<std::string> fetched_;  // the keys that the search has supplied
    std::size_t batch_rows_ = 0;     // to fetch at once
    double max_distance_ = kEndlessDistance;
};

}  // namespace

OperatorPtr make_distance_scan(const PhysicalScan& node, ExecContext& context) {
    return std::make_unique<DistanceScanOperator>(node, context);
}

}  // namespace aerolith
