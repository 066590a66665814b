#include "common/scoped_value.h"
#include "executor/expression/evaluator.h"
#include "executor/joins/join_matches.h"
#include "executor/joins/memoized_rows.h"
#include "executor/operators/lookup_prefetcher.h"
#include "executor/operators/operators.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

class NestedLoopJoinOperator final : public Operator {
  public:
    NestedLoopJoinOperator(const PhysicalNestedLoopJoin& node, ExecContext& context)
        : node_(node),
          left_(make_operator_tree(node.child(0), context)),
          right_(make_operator_tree(node.child(1), context)),
          conditions_(node.conditions, context),
          ahead_(node.child(1), context),
          context_(context) {
        for (const Correlation& correlation : node.correlations)
            outer_.push_back(make_evaluator(*correlation.outer, context));
    }

    Status run(PushTarget& target) override {
        Left left(*this, target);
        TRY(left_->run(left));
        return left.remaining && !left.stopped ? run_fallback(*left.remaining, target) : Status();
    }

  private:
    Status run_fallback(RowSpool& remaining, PushTarget& target) {
        struct Remaining final : CteSource {
            explicit Remaining(const RowSpool& spool) : rows(spool) {}
            Result<const RowSpool*> all() override { return &rows; }
            const RowSpool& rows;
        } source(remaining);
        TRY(remaining.finish());
        const ScopedValue<CteSource*> offered(
            context_.statement.ctes[PhysicalNestedLoopJoin::kRemainingRows], &source);
        if (!fallback_) fallback_ = make_operator_tree(node_.child(2), context_);
        return fallback_->run(target);
    }

    /// Receives the left rows and joins each with the right side.
    struct Left final : PushTarget {
        Left(NestedLoopJoinOperator& op, PushTarget& to) : op(op), target(to) {
            if (op.node_.memoizes) memoized.emplace(*op.right_, op.context_);
        }

        Result<bool> push(Chunk& chunk) override {
            if ((seen += chunk.size) > op.node_.max_loops) {
                if (!remaining)
                    remaining.emplace(op.node_.child(0).types, op.context_.temp,
                                      op.context_.settings.work_mem_bytes);
                TRY(remaining->add(chunk));
                return true;
            }
            std::vector<Vector> outer;
            outer.reserve(op.outer_.size());
            for (const EvaluatorPtr& evaluator : op.outer_)
                outer.push_back(TRY(evaluator->evaluate(chunk)));
            const bool is_ahead = op.ahead_.is_enabled() && !outer.empty() && chunk.size > 1;
            if (is_ahead)
                TRY(op.ahead_.get(chunk.size, [&](std::size_t row) { correlate(outer, row); }));
            const auto before =
                std::exchange(op.context_.worker.prefetched,
                              is_ahead ? &op.ahead_.rows() : op.context_.worker.prefetched);
            Result<bool> more = join_rows(chunk, outer);
            op.context_.worker.prefetched = before;
            return more;
        }

        Result<bool> join_rows(const Chunk& chunk, const std::vector<Vector>& outer) {
            constexpr std::size_t kMinCollectedLoops = 32;
            collects = chunk.size >= kMinCollectedLoops && op.node_.join == JoinKind::kInner &&
                       op.node_.child(1).kind == PlanKind::kScan && target.wanted() == UINT64_MAX &&
                       !op.context_.statement.in_turn;
            for (std::size_t row = 0; row < chunk.size; ++row) {
                TRY(op.context_.eval.check_interrupts());
                if (!TRY(join_row(chunk, row, outer))) return false;
            }
            return push_matches(chunk);
        }

        Result<bool> push_matches(const Chunk& chunk) {
            if (matches.empty()) return true;
            Chunk pairs = matches.take(chunk);
            TRY(op.conditions_.filter(pairs));
            if (pairs.size > 0) stopped = !TRY(target.push(pairs));
            return !stopped;
        }

        /// Runs at the first left row, so that the right side is skipped if the left is empty.
        Status spool_right_rows() {
            right_rows.emplace(op.node_.child(1).types, op.context_.temp,
                               op.context_.settings.work_mem_bytes);
            SpoolTarget spool(*right_rows);
            TRY(op.right_->run(spool));
            return right_rows->finish();
        }

        void correlate(const std::vector<Vector>& outer, std::size_t row) {
            for (std::size_t i = 0; i < outer.size(); ++i)
                op.context_.worker
                    .correlations[op.node_.correlations[i].parameter - kFirstCorrelation] =
                    outer[i].value(row);
        }

        Result<bool> join_row(const Chunk& chunk, std::size_t row,
                              const std::vector<Vector>& outer) {
            Right right(*this, chunk, row);
            if (op.outer_.empty()) {
                if (!right_rows) TRY(spool_right_rows());
                TRY(right_rows->read(right, op.context_.eval));
            } else {
                correlate(outer, row);
                TRY(memoized ? memoized->run(outer, row, right) : op.right_->run(right));
            }
            if (stopped) return false;
            JoinKind kind = op.node_.join;
            bool emit = (kind == JoinKind::kSemi && right.matched) ||
                        ((kind == JoinKind::kAnti || kind == JoinKind::kLeft) && !right.matched);
            if (!emit) return true;
            Chunk out = chunk;
            out.select(std::make_shared<Selection>(Selection{static_cast<std::uint32_t>(row)}));
            if (kind == JoinKind::kLeft) {
                for (const Type& type : op.node_.child(1).types)
                    out.columns.push_back(Vector::constant(Value::null(type)));
            }
            stopped = !TRY(target.push(out));
            return !stopped;
        }

        NestedLoopJoinOperator& op;
        PushTarget& target;
        std::optional<RowSpool> right_rows;  // if they do not depend on the left row
        std::optional<MemoizedRows> memoized;
        std::optional<RowSpool> remaining;  // the rows after max_loops
        std::uint64_t seen = 0;
        JoinMatches matches;
        bool stopped = false, collects = false;
    };

    struct Right final : PushTarget {
        Right(Left& left, const Chunk& chunk, std::size_t row)
            : left(left), chunk(chunk), row(row) {}

        Result<bool> push(Chunk& rows) override {
            if (rows.size == 0) return true;
            if (left.collects && rows.size <= JoinMatches::kMaxAddedRows) {
                left.matches.add(row, rows);
                return left.matches.is_full() ? left.push_matches(chunk) : Result<bool>(true);
            }
            if (!TRY(left.push_matches(chunk))) return false;
            const BatchSizer sizer(left.op.conditions_.is_row_at_a_time(), left.op.context_);
            return sizer.each_part(rows, left.target,
                                   [&](const Chunk& part) { return push_pairs(part); });
        }

        Result<bool> push_pairs(const Chunk& rows) {
            auto repeat = std::make_shared<Selection>(rows.size, static_cast<std::uint32_t>(row));
            Chunk pairs;
            pairs.size = rows.size;
            for (const Vector& column : chunk.columns)
                pairs.columns.push_back(column.slice(repeat));
            pairs.columns.insert(pairs.columns.end(), rows.columns.begin(), rows.columns.end());
            TRY(left.op.conditions_.filter(pairs));
            if (pairs.size == 0) return true;
            matched = true;
            JoinKind kind = left.op.node_.join;
            if (kind == JoinKind::kSemi || kind == JoinKind::kAnti) return false;
            bool more = TRY(left.target.push(pairs));
            left.stopped = !more;
            return more;
        }

        Left& left;
        const Chunk& chunk;
        std::size_t row;
        bool matched = false;
    };

    const PhysicalNestedLoopJoin& node_;
    OperatorPtr left_, right_, fallback_;
    std::vector<EvaluatorPtr> outer_;
    Predicate conditions_;
    LookupPrefetcher ahead_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_nested_loop_join(const PhysicalNestedLoopJoin& node, ExecContext& context) {
    return std::make_unique<NestedLoopJoinOperator>(node, context);
}

}  // namespace aerolith
