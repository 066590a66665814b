#include "executor/expression/hashed_list.h"
#include "executor/expression/nodes.h"
#include "planner/logical/comparisons.h"

namespace aerolith {
namespace {

/// Returns the hash key type if the condition is `subject = constant`, and otherwise kInvalidOid.
Oid case_key_type(const Expr& condition, const Expr& subject) {
    if (condition.kind != ExprKind::kFunction || !condition.call().op ||
        condition.call().op->kind != OperatorSpec::Kind::kEqual ||
        condition.call().function->routine || !same_expr(*condition.children[0], subject) ||
        !condition.children[1]->is_constant())
        return kInvalidOid;
    return hashed_key_type(subject.type.oid, condition.children[1]->type.oid);
}

/// A CASE that compares one value with many constants, as the bulk updates of ORMs do. It finds the
/// branch of each row in a hash table, and prepares only the branches that rows take.
class HashedCaseNode final : public Evaluator {
  public:
    HashedCaseNode(const Expr& expr, Oid key_type, ExecContext& context)
        : expr_(expr),
          encoder_(std::vector{KeyEncoder::Column{key_type}}),
          subject_(make_evaluator(*expr.children[0]->children[0], context)),
          results_(expr.children.size()),
          context_(context) {
        for (std::uint32_t when = 0; when + 1 < expr.children.size(); when += 2) {
            const Value& value = expr.children[when]->children[1]->value();
            if (value.is_null()) continue;
            keys_.encode(encoder_, {Vector::constant(value)}, 1);
            if (constants_.insert(keys_.key(0)).inserted) branches_.push_back(when + 1);
        }
    }

    Result<Vector> evaluate(const Chunk& chunk) override {
        keys_.encode(encoder_, {TRY(subject_->evaluate(chunk))}, chunk.size);
        const auto otherwise = static_cast<std::uint32_t>(expr_.children.size() - 1);
        std::vector<std::pair<std::uint32_t, std::uint32_t>> taken;  // the child and the row
        for (std::uint32_t row = 0; row < chunk.size; ++row) {
            const std::uint32_t id = constants_.find(keys_.key(row), keys_.hash(row));
            taken.emplace_back(id == KeyTable::kNone ? otherwise : branches_[id], row);
        }
        std::ranges::sort(taken);
        Vector out(expr_.type, std::max<std::size_t>(chunk.size, 1));
        for (auto next = taken.begin(); next != taken.end();) {
            const std::uint32_t child = next->first;
            auto rows = std::make_shared<Selection>();
            for (; next != taken.end() && next->first == child; ++next)
                rows->push_back(next->second);
            TRY(evaluate_branch(child, chunk, rows, out));
        }
        return out;
    }

  private:
    Status evaluate_branch(std::uint32_t child, Chunk chunk, const SelectionPtr& rows,
                           Vector& out) {
        const Expr& result = *expr_.children[child];
        if (result.is_constant()) {
            out.set_value(rows->front(), result.value());
            for (const std::uint32_t row : std::span(*rows).subspan(1))
                share_value(out, rows->front(), out, row);
            return {};
        }
        if (!results_[child]) results_[child] = make_evaluator(result, context_);
        chunk.select(rows);
        const Vector values = TRY(results_[child]->evaluate(chunk));
        out.keep_alive(values);
        for (std::size_t i = 0; i < rows->size(); ++i) share_value(values, i, out, (*rows)[i]);
        return {};
    }

    /// Copies a value without its bytes.
    static void share_value(const Vector& from, std::size_t row, Vector& to, std::size_t at) {
        if (from.is_null(row)) return to.set_null(at);
        dispatch_physical(to.physical(),
                          [&]<class T>() { to.data<T>()[at] = from.view().get<T>(row); });
    }

    const Expr& expr_;
    const KeyEncoder encoder_;
    EvaluatorPtr subject_;
    std::vector<EvaluatorPtr> results_;  // by child
    KeyTable constants_;
    std::vector<std::uint32_t> branches_;  // by constant: the child that is its result
    KeyBatch keys_;
    ExecContext& context_;
};

}  // namespace

EvaluatorPtr make_hashed_case_node(const Expr& expr, ExecContext& context) {
    constexpr std::size_t kMinBranches = 8;
    if (expr.children.size() < 2 * kMinBranches || expr.children[0]->children.size() != 2)
        return nullptr;
    const Expr& subject = *expr.children[0]->children[0];
    const ExprKind source = strip_relabels(subject).kind;
    if (source != ExprKind::kSlot && source != ExprKind::kLetValue) return nullptr;
    const Oid key_type = case_key_type(*expr.children[0], subject);
    for (std::size_t when = 0; when + 1 < expr.children.size(); when += 2)
        if (key_type == kInvalidOid || case_key_type(*expr.children[when], subject) != key_type)
            return nullptr;
    return std::make_unique<HashedCaseNode>(expr, key_type, context);
}

}  // namespace aerolith
