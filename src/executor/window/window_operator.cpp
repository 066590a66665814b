#include "executor/expression/batch_sizer.h"
#include "executor/expression/evaluator.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/window/partition.h"
#include "executor/window/ranking_operator.h"

namespace aerolith {
namespace {

/// Evaluates window functions over sorted input. Each partition is buffered, in memory or on disk, until its last row
/// and then pushed with the results.
class WindowOperator final : public Operator {
  public:
    WindowOperator(const PhysicalWindow& node, ExecContext& context)
        : node_(node),
          child_(make_operator_tree(node.child(), context)),
          partition_keys_(make_evaluators(node.window.partition, context)),
          order_keys_(make_evaluators(node.window.order, context)),
          partition_encoder_(key_columns(node.window.partition)),
          order_encoder_(key_columns(node.window.order)),
          context_(context),
          width_(node.child().types.size()),
          types_(node.child().types) {
        for (const ExprPtr& expr : node.calls) {
            WindowCallStep step;
            step.call = &expr->get<WindowCall>();
            step.result = expr->type;
            if (step.call->aggregate)
                step.own = UserAggregate::of(
                    *step.call->aggregate, *expr, context,
                    node.window.start.kind != WindowFrameBound::Kind::kUnboundedPreceding &&
                        volatility_of(*expr) != Volatility::kVolatile);
            if (!step.call->aggregate &&
                (!can_reevaluate(expr->children) || volatility_of(*expr) == Volatility::kVolatile))
                step.on_demand = make_evaluators(expr->children, context);
            else
                for (const ExprPtr& argument : expr->children)
                    step.arguments.push_back(add_computed(*argument));
            if (step.call->filter) step.filter = add_computed(*step.call->filter);
            steps_.push_back(std::move(step));
        }
        start_ = range_columns(node.window.start);
        end_ = range_columns(node.window.end);
    }

    Status run(PushTarget& target) override {
        FrameClause frames{node_.window, start_, end_};
        TRY(frames.open(context_));
        Run run(*this, frames, target);
        TRY(child_->run(run));
        if (!run.stopped) TRY(run.finish_partition());
        return {};
    }

  private:
    /// Adds a computed column after the child's columns and returns its position.
    std::size_t add_computed(const Expr& expr) {
        computed_.push_back(make_evaluator(expr, context_));
        types_.push_back(expr.type);
        return types_.size() - 1;
    }
    /// Evaluates a computed column. A window function may never need the row for which its argument fails, so it then
    /// computes its arguments on demand.
    Result<Vector> compute(std::size_t index, const Chunk& rows) {
        Result<Vector> values = computed_[index]->evaluate(rows);
        if (values.ok() || !BatchSizer::is_data_exception(values.error())) return values;
        for (std::size_t i = 0; i < steps_.size(); ++i) {
            WindowCallStep& step = steps_[i];
            if (step.call->aggregate || std::ranges::count(step.arguments, width_ + index) == 0)
                continue;
            if (step.on_demand.empty())
                step.on_demand = make_evaluators(node_.calls[i]->children, context_);
            Vector unused(types_[width_ + index], rows.size);
            for (std::size_t row = 0; row < rows.size; ++row) unused.set_null(row);
            return unused;
        }
        return values;
    }
    RangeColumns range_columns(const WindowFrameBound& bound) {
        if (!bound.limit) return {};
        std::size_t key = add_computed(*bound.key);
        return {key, add_computed(*bound.limit)};
    }

    struct Run final : PushTarget {
        Run(WindowOperator& op, const FrameClause& frames, PushTarget& target)
            : op(op), frames(frames), target(target) {}

        Result<bool> push(Chunk& chunk) override {
            TRY(op.context_.eval.check_interrupts());
            const std::vector<Vector> partition_keys = TRY(evaluate_all(op.partition_keys_, chunk));
            const std::vector<Vector> order_keys = TRY(evaluate_all(op.order_keys_, chunk));
            Chunk wide = chunk;
            for (std::size_t i = 0; i < op.computed_.size(); ++i)
                wide.columns.push_back(TRY(op.compute(i, chunk)));
            std::size_t begin = 0;
            std::string key;
            for (std::size_t row = 0; row < chunk.size; ++row) {
                key.clear();
                op.partition_encoder_.encode(partition_keys, row, key);
                if (rows > 0 && key != partition_key) {
                    TRY(keep(wide, begin, row));
                    begin = row;
                    TRY(finish_partition());
                    if (stopped) return false;
                }
                if (rows == 0) {
                    partition_key = key;
                    partition = std::make_unique<WindowPartition>(op.types_, op.context_);
                }
                key.clear();
                op.order_encoder_.encode(order_keys, row, key);
                if (rows == 0 || key != peer_key) {
                    TRY(partition->start_group(rows));
                    peer_key = key;
                    first_peer = rows;
                }
                ++rows;
            }
            TRY(keep(wide, begin, chunk.size));
            if (op.node_.lookahead) TRY(emit_early());
            return !stopped;
        }

        /// Returns the rows whose values no later row can change. Each call computes the partition
        /// from its first row, so the calls are spaced geometrically to keep the total work linear.
        Status emit_early() {
            constexpr std::size_t kGrowth = 3;
            const std::size_t complete = first_peer - std::min(first_peer, *op.node_.lookahead);
            if (complete <= emitted * kGrowth) return {};
            TRY(emit_until(complete));
            if (stopped) return {};
            auto reopened = std::make_unique<WindowPartition>(op.types_, op.context_);
            TRY(reopened->copy_from(*partition));
            partition = std::move(reopened);
            return {};
        }

        Status keep(const Chunk& wide, std::size_t begin, std::size_t end) {
            if (begin == end) return {};
            if (end - begin == wide.size) return partition->add(wide);
            return partition->add(rows_between(wide, begin, end));
        }

        Status finish_partition() {
            if (rows == 0) return {};
            TRY(emit_until(rows));
            rows = emitted = 0;
            return {};
        }

        Status emit_until(std::size_t last) {
            TRY(partition->finish());
            std::vector<std::unique_ptr<WindowCallRun>> calls;
            calls.reserve(op.steps_.size());
            for (const WindowCallStep& step : op.steps_)
                calls.push_back(run_window_call(step, *partition, frames, op.context_));
            SpoolCursor cursor(partition->rows());
            for (std::size_t row = 0; row < last && !stopped;) {
                std::size_t at = TRY(cursor.seek(row));
                const std::size_t left = (row < emitted ? emitted : last) - row;
                std::size_t end = std::min(cursor.rows().size, at + std::min(left, kVectorSize));
                TRY(emit(calls, row, cursor.rows(), at, end));
                row += end - at;
            }
            emitted = last;
            return {};
        }

        /// Computes and pushes the rows [at, end) of a page. The first of them is row `first` of the partition.
        Status emit(const std::vector<std::unique_ptr<WindowCallRun>>& calls, std::size_t first,
                    const Chunk& page, std::size_t at, std::size_t end) {
            TRY(op.context_.eval.check_interrupts());
            Chunk out;
            out.size = end - at;
            out.columns.assign(page.columns.begin(),
                               page.columns.begin() + static_cast<std::ptrdiff_t>(op.width_));
            if (out.size < page.size) out = rows_between(out, at, end);
            for (std::size_t i = 0; i < calls.size(); ++i) {
                Vector values(op.steps_[i].result, out.size);
                for (std::size_t row = at; row < end; ++row)
                    TRY(calls[i]->compute(first + row - at, page, row, values, row - at));
                out.columns.push_back(std::move(values));
            }
            if (first >= emitted) stopped = !TRY(target.push(out));
            return {};
        }

        WindowOperator& op;
        const FrameClause& frames;
        PushTarget& target;
        std::unique_ptr<WindowPartition> partition;
        std::size_t rows = 0;        // in the current partition so far
        std::size_t emitted = 0;     // of those, already pushed
        std::size_t first_peer = 0;  // first peer of the last row
        std::string partition_key, peer_key;
        bool stopped = false;
    };

    const PhysicalWindow& node_;
    OperatorPtr child_;
    std::vector<EvaluatorPtr> partition_keys_, order_keys_, computed_;
    KeyEncoder partition_encoder_, order_encoder_;
    ExecContext& context_;
    std::size_t width_;        // of the child
    std::vector<Type> types_;  // of the partition's columns
    std::vector<WindowCallStep> steps_;
    RangeColumns start_, end_;
};

}  // namespace

OperatorPtr make_window(const PhysicalWindow& node, ExecContext& context) {
    if (OperatorPtr ranking = make_ranking(node, context)) return ranking;
    return std::make_unique<WindowOperator>(node, context);
}

}  // namespace aerolith
