#include "executor/operators/row_order_check.h"

#include "executor/expression/evaluator.h"
#include "planner/logical/operator_order.h"
#include "types/record/record.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

/// Returns whether two values are peers. Fails if it reaches a field that has no order.
Result<bool> are_sort_peers(Oid type, Datum left, Datum right) {
    if (type != type_oid::kRecord) return ValueOrder(type).equals(left, right);
    const std::vector<RecordField> a = read_record(left.as<std::string_view>()),
                                   b = read_record(right.as<std::string_view>());
    for (std::size_t i = 0; i < std::min(a.size(), b.size()); ++i) {
        if (a[i].type != b[i].type) return false;
        if (!has_default_order(a[i].type)) return no_comparison_for(a[i].type, false);
        if (a[i].is_null != b[i].is_null) return false;
        if (!a[i].is_null && !TRY(are_sort_peers(a[i].type, a[i].value, b[i].value))) return false;
    }
    return a.size() == b.size();
}

/// Compares each sorted row with the previous one.
class RowOrderCheck final : public Operator, PushTarget {
  public:
    RowOrderCheck(OperatorPtr sort, const PhysicalSort& node, ExecContext& context)
        : sort_(std::move(sort)), keys_(make_evaluators(node.keys, context)) {}

    Status run(PushTarget& target) override {
        target_ = &target;
        previous_.clear();
        return sort_->run(*this);
    }

  private:
    Result<bool> push(Chunk& chunk) override {
        std::vector<Vector> keys = TRY(evaluate_all(keys_, chunk));
        for (std::size_t row = 0; row < chunk.size; ++row) {
            for (std::size_t i = 0; i < previous_.size(); ++i) {
                const Value& before = previous_[i];
                if (before.is_null() != keys[i].is_null(row)) break;
                if (!before.is_null() &&
                    !TRY(are_sort_peers(keys[i].type().oid, before.datum(), keys[i].at(row))))
                    break;
            }
            previous_.clear();
            for (const Vector& key : keys) previous_.push_back(key.value(row));
        }
        return target_->push(chunk);
    }
    std::uint64_t wanted() const override { return target_->wanted(); }

    OperatorPtr sort_;
    std::vector<EvaluatorPtr> keys_;
    std::vector<Value> previous_;
    PushTarget* target_ = nullptr;
};

}  // namespace

bool needs_row_order_check(const PhysicalSort& node) {
    // The check evaluates the keys a second time.
    return std::ranges::any_of(
               node.keys,
               [](const SortKey& key) { return key.expr->type.oid == type_oid::kRecord; }) &&
           std::ranges::none_of(node.keys, [](const SortKey& key) {
               return volatility_of(sorted_value(key)) == Volatility::kVolatile ||
                      contains_kind(*key.expr, ExprKind::kSubquery);
           });
}

OperatorPtr with_row_order_check(OperatorPtr sort, const PhysicalSort& node, ExecContext& context) {
    if (!needs_row_order_check(node)) return sort;
    return std::make_unique<RowOrderCheck>(std::move(sort), node, context);
}

}  // namespace aerolith
