#include "executor/expression/hashed_subquery.h"
#include "executor/expression/nodes.h"
#include "executor/operators/correlated_loop.h"
#include "executor/spill/row_spool.h"
#include "types/array/stacked_arrays.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Stops after a number of rows.
class FirstRows final : public PushTarget {
  public:
    explicit FirstRows(std::size_t wanted) : wanted_(wanted) {}
    Result<bool> push(Chunk& chunk) override {
        rows += chunk.size;
        chunks.push_back(chunk);
        return rows < wanted_;
    }
    std::uint64_t wanted() const override { return wanted_ - rows; }
    std::vector<Chunk> chunks;
    std::size_t rows = 0;

  private:
    std::size_t wanted_;
};

/// A subquery in an expression. Uncorrelated ones run once per run of the statement's operator;
/// correlated ones once per row.
class SubqueryNode final : public Evaluator {
  public:
    SubqueryNode(const Expr& expr, ExecContext& context)
        : subquery_(*expr.get<std::shared_ptr<const PhysicalSubquery>>()),
          type_(expr.type),
          context_(context) {
        for (const Correlation& correlation : subquery_.correlations)
            outer_.push_back(make_evaluator(*correlation.outer, context));
        if (subquery_.comparison) comparison_ = make_evaluator(*subquery_.comparison, context);
        if (!subquery_.hash_keys.empty())
            hashed_ = std::make_unique<HashedSubquery>(subquery_, context);
        constexpr std::size_t kMaxPending = 64;
        if (auto& pending = context.worker.pending_subqueries;
            subquery_.constant && pending.size() < kMaxPending)
            pending.push_back(expr.get<std::shared_ptr<const PhysicalSubquery>>());
    }

    Result<Vector> evaluate(const Chunk& chunk) override {
        if (subquery_.correlations.empty()) return evaluate_uncorrelated(chunk);
        Vector out(type_);
        std::vector<Vector> outer = TRY(evaluate_all(outer_, chunk));
        CorrelatedLoop loop(*subquery_.plan, subquery_.correlations, outer, chunk.size,
                            subquery_.kind == SubqueryKind::kExists, context_);
        for (std::size_t row = 0; row < chunk.size; ++row) {
            loop.begin_row(row);
            if (subquery_.comparison) {
                Comparison comparison(*this, chunk, row);
                TRY(run(comparison));
                out.set_value(row, comparison.result());
            } else {
                out.set_value(row, TRY(result_of_run()));
            }
        }
        return out;
    }

  private:
    Status run(PushTarget& target) {
        if (!tree_) tree_ = make_operator_tree(*subquery_.plan, context_);
        return tree_->run(target);
    }

    /// Removes this subquery from the pending ones, and returns the plans of the others.
    std::vector<const PhysicalNode*> other_pending_plans() {
        std::vector<const PhysicalNode*> plans;
        for (auto& pending : context_.worker.pending_subqueries) {
            if (pending.get() == &subquery_) pending.reset();
            if (pending) plans.push_back(pending->plan.get());
        }
        return plans;
    }

    Result<Vector> evaluate_uncorrelated(const Chunk& chunk) {
        const auto plans = done_ ? std::vector<const PhysicalNode*>() : other_pending_plans();
        std::optional<SiblingLoop> others;
        if (!plans.empty()) others.emplace(plans, context_);
        if (!subquery_.comparison) {
            if (!done_)
                value_ = TRY(subquery_.result_parameter ? init_plan_result() : result_of_run());
            done_ = subquery_.constant;
            return Vector::constant(value_);
        }
        if (!done_) TRY(keep_rows());
        done_ = subquery_.constant;
        if (hashed_) return hashed_->evaluate(chunk);
        Vector out(type_);
        for (std::size_t row = 0; row < chunk.size; ++row) {
            Comparison comparison(*this, chunk, row);
            TRY(rows_->read(comparison, context_.eval));
            out.set_value(row, comparison.result());
        }
        return out;
    }

    /// All evaluators of an init plan share its result. A parameter without a type is not set yet.
    Result<Value> init_plan_result() {
        const std::size_t slot = subquery_.result_parameter - kFirstCorrelation;
        if (slot >= context_.worker.correlations.size())
            context_.worker.correlations.resize(slot + 1);
        if (context_.worker.correlations[slot].type().oid == kInvalidOid) {
            Value result = TRY(result_of_run());
            context_.worker.correlations[slot] = std::move(result);
        }
        return context_.worker.correlations[slot];
    }

    Status keep_rows() {
        if (!tree_) tree_ = make_operator_tree(*subquery_.plan, context_);
        if (hashed_) return hashed_->build(*tree_);
        rows_ = std::make_unique<RowSpool>(subquery_.plan->types, context_.temp,
                                           context_.settings.work_mem_bytes);
        return rows_->fill(*tree_);
    }

    Result<Value> result_of_run() {
        switch (subquery_.kind) {
            case SubqueryKind::kExists: {
                FirstRows first(1);
                TRY(run(first));
                return Value::boolean(first.rows > 0);
            }
            case SubqueryKind::kArray:
                return subquery_.plan->types.front().oid == type_.oid ? stack_of_run()
                                                                      : array_of_run();
            default:
                break;
        }
        FirstRows first(2);
        TRY(run(first));
        if (first.rows > 1)
            return Error(SqlState::kCardinalityViolation,
                         "more than one row returned by a subquery used as an expression");
        if (first.rows == 0) return Value::null(type_);
        for (const Chunk& chunk : first.chunks) {
            if (chunk.size > 0) return chunk.columns[0].value(0);
        }
        UNREACHABLE();
    }

    /// ARRAY (SELECT ...)
    Result<Value> array_of_run() {
        ArrayBuilder builder(type_info(type_.oid).element);
        CallbackSink elements([&](const Chunk& chunk) -> Status {
            for (std::size_t row = 0; row < chunk.size; ++row) {
                if (chunk.columns[0].is_null(row))
                    builder.add_null();
                else
                    builder.add(chunk.columns[0].at(row));
            }
            if (builder.bytes() > kMaxArrayBytes) return array_too_large();
            return {};
        });
        TRY(run(elements));
        return builder.to_value(type_);
    }

    /// ARRAY (SELECT array ...)
    Result<Value> stack_of_run() {
        StackedArrays stacked(type_info(type_.oid).element);
        CallbackSink slices([&](const Chunk& chunk) -> Status {
            for (std::size_t row = 0; row < chunk.size; ++row) {
                if (chunk.columns[0].is_null(row))
                    return Error(SqlState::kNullValueNotAllowed, "cannot accumulate null arrays");
                const ArrayView slice(chunk.columns[0].at(row).as<std::string_view>());
                if (slice.size() == 0 || !stacked.add(slice))
                    return error(
                        SqlState::kArraySubscriptError, "cannot accumulate {}",
                        stacked.bytes() ? "arrays of different dimensionality" : "empty arrays");
            }
            if (stacked.bytes() > kMaxArrayBytes) return array_too_large();
            return {};
        });
        TRY(run(slices));
        std::string bytes;
        TRY(stacked.finish(bytes));
        return Value::of<std::string_view>(type_, bytes);
    }

    /// Compares one outer row with the subquery's rows as they arrive. ANY is true if any comparison is true, else NULL
    /// if any is unknown. ALL is the same with false.
    struct Comparison final : PushTarget {
        Comparison(SubqueryNode& node, const Chunk& outer, std::size_t row)
            : node(node),
              outer(outer),
              row(static_cast<std::uint32_t>(row)),
              is_all(node.subquery_.kind == SubqueryKind::kAll) {}

        Result<bool> push(Chunk& chunk) override {
            if (chunk.size == 0) return true;
            auto repeat = std::make_shared<Selection>(chunk.size, row);
            Chunk both;
            both.size = chunk.size;
            // The operator may have added columns of its own to the chunk.
            for (std::size_t i = 0; i < node.subquery_.outer_width; ++i)
                both.columns.push_back(outer.columns[i].slice(repeat));
            both.columns.insert(both.columns.end(), chunk.columns.begin(), chunk.columns.end());
            Vector truth = TRY(node.comparison_->evaluate(both));
            for (std::size_t i = 0; i < chunk.size && !decided; ++i) {
                if (truth.is_null(i))
                    unknown = true;
                else
                    decided = truth.at(i).as<bool>() != is_all;
            }
            return !decided;
        }

        Value result() const {
            if (decided) return Value::boolean(!is_all);
            return unknown ? Value::null({type_oid::kBool}) : Value::boolean(is_all);
        }

        SubqueryNode& node;
        const Chunk& outer;
        std::uint32_t row;
        bool is_all;
        bool unknown = false, decided = false;
    };

    const PhysicalSubquery& subquery_;
    Type type_;
    ExecContext& context_;
    std::vector<EvaluatorPtr> outer_;
    EvaluatorPtr comparison_;
    OperatorPtr tree_;
    bool done_ = false;
    Value value_;
    // For ANY and ALL: the rows to compare with.
    std::unique_ptr<HashedSubquery> hashed_;
    std::unique_ptr<RowSpool> rows_;
};

}  // namespace

EvaluatorPtr make_subquery_node(const Expr& expr, ExecContext& context) {
    return std::make_unique<SubqueryNode>(expr, context);
}

}  // namespace aerolith
