#include "executor/expression/evaluator.h"
#include "executor/expression/slices.h"
#include "executor/operators/operators.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

class EmptyOperator final : public Operator {
  public:
    Status run(PushTarget& target) override {
        Chunk row{{}, 1};
        TRY(target.push(row));
        return {};
    }
};

class ValuesOperator final : public Operator {
  public:
    ValuesOperator(const PhysicalValues& node, ExecContext& context)
        : node_(node), context_(context) {}

    Status run(PushTarget& target) override {
        if (node_.from_copy) return run_copy(target);
        const std::size_t most = context_.statement.in_turn ? 1 : kVectorSize;
        for (std::size_t begin = 0; begin < node_.tuples.size(); begin += most) {
            std::size_t end = std::min(node_.tuples.size(), begin + most);
            Chunk chunk;
            chunk.columns.reserve(node_.types.size());
            for (const Type& type : node_.types)
                chunk.columns.emplace_back(type, std::max(end - begin, std::size_t{1}));
            for (std::size_t row = begin; row < end; ++row) {
                for (std::size_t column = 0; column < node_.types.size(); ++column) {
                    Value value = TRY(evaluate_scalar(*node_.tuples[row][column], context_));
                    chunk.columns[column].set_value(row - begin, value);
                }
            }
            chunk.size = end - begin;
            TRY(context_.eval.check_interrupts());
            if (!TRY(target.push(chunk))) break;
        }
        return {};
    }

  private:
    Status run_copy(PushTarget& target) {
        for (;;) {
            Chunk chunk;
            TRY(context_.statement.copy_source->next(chunk));
            if (chunk.size == 0) return {};
            TRY(context_.eval.check_interrupts());
            if (!TRY(target.push(chunk))) return {};
        }
    }

    const PhysicalValues& node_;
    ExecContext& context_;
};

class ProjectOperator final : public Operator {
  public:
    ProjectOperator(const PhysicalProject& node, ExecContext& context)
        : node_(node),
          child_(make_operator_tree(node.child(), context)),
          evaluators_(make_evaluators(node.exprs, context)),
          pace_(node.exprs, context),
          context_(context) {}

    Status run(PushTarget& target) override {
        RowForRowTarget transform(
            target, [&](const Chunk& chunk) { return project(chunk, target); },
            [&](std::size_t rows) { return only_copies() ? target.skip(rows) : 0; });
        return child_->run(transform);
    }

  private:
    /// Returns false if an expression may fail or have an effect, which it must also do for a row that is skipped.
    bool only_copies() const {
        return std::ranges::all_of(node_.exprs, [](const ExprPtr& expr) {
            return expr->kind == ExprKind::kSlot || expr->kind == ExprKind::kConstant;
        });
    }

    /// Evaluates and pushes fewer rows at a time if the values are large.
    Result<bool> project(const Chunk& chunk, PushTarget& target) {
        for (std::size_t from = 0; from < chunk.size;) {
            std::size_t count = std::min(slice_, pace_.next(target, chunk.size - from));
            Chunk out;
            bool whole = count == chunk.size;
            bool fits =
                TRY(evaluate(whole ? chunk : rows_between(chunk, from, from + count), target, out));
            if (!fits) {
                slice_ = (count + 1) / 2;
                narrow_ = 0;
                continue;
            }
            if (!TRY(target.push(out))) return false;
            from += count;
            if (slice_ < kVectorSize && ++narrow_ % kSlicesBeforeMore == 0) slice_ *= 2;
        }
        return true;
    }

    /// Returns false if the caller must retry with fewer rows.
    Result<bool> evaluate(const Chunk& chunk, const PushTarget& target, Chunk& out) {
        std::optional<SlicedAttempt> attempt;
        if (!pace_.is_volatile() && chunk.size > 1) attempt.emplace(context_);
        out.size = chunk.size;
        out.columns.reserve(evaluators_.size());
        for (const EvaluatorPtr& evaluator : evaluators_) {
            Result<Vector> column = evaluator->evaluate(chunk);
            if (!column.ok()) {
                if (attempt && attempt->failed()) return false;
                Error failure = column.take_error();
                if (pace_.should_retry(failure, target, chunk.size)) return false;
                if (attempt && BatchSizer::is_data_exception(failure) &&
                    can_reevaluate(node_.exprs))
                    return false;
                return failure;
            }
            out.columns.push_back(std::move(column).value());
        }
        return true;
    }

    static constexpr std::size_t kSlicesBeforeMore = 8;

    const PhysicalProject& node_;
    OperatorPtr child_;
    std::vector<EvaluatorPtr> evaluators_;
    BatchSizer pace_;
    ExecContext& context_;
    std::size_t slice_ = kVectorSize;
    std::size_t narrow_ = 0;  // slices since slice_ last shrank
};

class FilterOperator final : public Operator {
  public:
    FilterOperator(const PhysicalFilter& node, ExecContext& context)
        : node_(node),
          child_(make_operator_tree(node.child(), context)),
          predicate_(node.conditions, context),
          context_(context) {}

    Status run(PushTarget& target) override {
        for (const ExprPtr& condition : node_.conditions)
            if (node_.child().kind != PlanKind::kEmpty && is_same_for_all_rows(*condition) &&
                volatility_of(*condition) != Volatility::kVolatile &&
                is_known_false(*condition, context_))
                return {};
        TransformTarget transform(target,
                                  [&](Chunk& chunk) { return predicate_.push(chunk, target); });
        return child_->run(transform);
    }

  private:
    const PhysicalFilter& node_;
    OperatorPtr child_;
    Predicate predicate_;
    ExecContext& context_;
};

/// Runs an AS OF SYSTEM TIME subquery. The rows are cached, because '-5min' would be a different timestamp in each run.
class AsOfQueryOperator final : public Operator {
  public:
    AsOfQueryOperator(const PhysicalValues& node, ExecContext& context)
        : node_(node), context_(context) {}

    Status run(PushTarget& target) override {
        if (!rows_) {
            auto rows = std::make_unique<RowSpool>(node_.types, context_.temp,
                                                   context_.settings.work_mem_bytes);
            SpoolTarget spool(*rows);
            TRY(context_.session.internal->run_past(*node_.past, context_, spool));
            TRY(rows->finish());
            rows_ = std::move(rows);
        }
        TRY(rows_->read(target, context_.eval));
        return {};
    }

  private:
    const PhysicalValues& node_;
    ExecContext& context_;
    std::unique_ptr<RowSpool> rows_;
};

}  // namespace

OperatorPtr make_empty(const PhysicalEmpty&, ExecContext&) {
    return std::make_unique<EmptyOperator>();
}
OperatorPtr make_values(const PhysicalValues& node, ExecContext& context) {
    return std::make_unique<ValuesOperator>(node, context);
}
OperatorPtr make_past_query(const PhysicalValues& node, ExecContext& context) {
    return std::make_unique<AsOfQueryOperator>(node, context);
}
OperatorPtr make_project(const PhysicalProject& node, ExecContext& context) {
    return std::make_unique<ProjectOperator>(node, context);
}
OperatorPtr make_filter(const PhysicalFilter& node, ExecContext& context) {
    return std::make_unique<FilterOperator>(node, context);
}

}  // namespace aerolith
