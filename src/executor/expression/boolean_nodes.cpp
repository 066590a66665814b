#include "executor/expression/nodes.h"
#include "types/record/record.h"

namespace aerolith {
namespace {

/// Evaluates NOT, IS [NOT] NULL and IS [NOT] TRUE / FALSE / UNKNOWN.
class BooleanNode final : public Evaluator {
  public:
    using Test = BooleanTestKind;

    BooleanNode(const Expr& expr, ExecContext& context)
        : test_(expr.kind == ExprKind::kNot         ? Test::kFalse
                : expr.kind == ExprKind::kIsNull    ? Test::kUnknown
                : expr.kind == ExprKind::kIsNotNull ? Test::kNotUnknown
                                                    : expr.get<Test>()),
          is_strict_(expr.kind == ExprKind::kNot),
          record_(expr.children.front()->type.oid == type_oid::kRecord),
          out_({type_oid::kBool}),
          child_(std::move(make_argument_nodes(expr.children, context).front())) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        Vector value = TRY(child_->evaluate(chunk));
        out_.reset();
        bool* to = out_.data<bool>();
        const bool needs_values = record_ || value.physical() == Physical::kBool;
        const VectorView view = needs_values ? value.view() : value.nulls_view();
        for (std::size_t row = 0; row < chunk.size; ++row) {
            bool is_null = view.is_null(row);
            if (record_ && (test_ == Test::kUnknown || test_ == Test::kNotUnknown)) {
                to[row] = test_record(is_null, view, row);
                continue;
            }
            if (is_null && is_strict_)
                out_.set_null(row);
            else
                to[row] = test(is_null, view, row);
        }
        return out_;
    }

  private:
    bool test(bool is_null, const VectorView& view, std::size_t row) const {
        switch (test_) {
            case Test::kUnknown:
                return is_null;
            case Test::kNotUnknown:
                return !is_null;
            case Test::kTrue:
                return !is_null && view.get<bool>(row);
            case Test::kNotTrue:
                return is_null || !view.get<bool>(row);
            case Test::kFalse:
                return !is_null && !view.get<bool>(row);
            case Test::kNotFalse:
                return is_null || view.get<bool>(row);
        }
        return false;
    }

    /// Binds IS [NOT] NULL on a row constructor. A row IS NULL if all its fields are NULL, and IS NOT NULL if none is.
    bool test_record(bool is_null, const VectorView& view, std::size_t row) const {
        if (is_null) return test_ == Test::kUnknown;
        std::vector<RecordField> fields = read_record(view.get<std::string_view>(row));
        return std::ranges::all_of(fields, [&](const RecordField& field) {
            return field.is_null == (test_ == Test::kUnknown);
        });
    }

    Test test_;
    bool is_strict_;  // NOT is IS FALSE, except that NULL yields NULL
    bool record_;
    Vector out_;
    EvaluatorPtr child_;
};

/// a IS DISTINCT FROM b: like <>, but NULL is a value.
class DistinctNode final : public Evaluator {
  public:
    DistinctNode(const Expr& equality, ExecContext& context)
        : left_(make_evaluator(*equality.children[0], context)),
          right_(make_evaluator(*equality.children[1], context)),
          equals_(*equality.call().function),
          context_(context) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        std::vector<Vector> sides;
        sides.push_back(TRY(left_->evaluate(chunk)));
        sides.push_back(TRY(right_->evaluate(chunk)));
        Vector equal({type_oid::kBool});
        TRY(call_function(equals_, context_.eval, sides, chunk.size, equal));
        Vector out({type_oid::kBool});
        bool* to = out.data<bool>();
        for (std::size_t row = 0; row < chunk.size; ++row) {
            bool a = sides[0].is_null(row), b = sides[1].is_null(row);
            to[row] = a || b ? a != b : equal.is_null(row) || !equal.at(row).as<bool>();
            if (!a && !b && equal.is_null(row)) out.set_null(row);
        }
        return out;
    }

  private:
    EvaluatorPtr left_, right_;
    const ScalarFunction& equals_;
    ExecContext& context_;
};

}  // namespace

EvaluatorPtr make_boolean_node(const Expr& expr, ExecContext& context) {
    return std::make_unique<BooleanNode>(expr, context);
}
EvaluatorPtr make_distinct_node(const Expr& expr, ExecContext& context) {
    return std::make_unique<DistinctNode>(*expr.children.front(), context);
}

}  // namespace aerolith
