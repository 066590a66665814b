#include "executor/keys/key_columns.h"
#include "executor/operators/correlated_loop.h"
#include "executor/operators/distinct_rows.h"
#include "executor/operators/operators.h"
#include "executor/operators/set_op_counter.h"

namespace aerolith {
namespace {

/// UNION ALL passes rows through, UNION removes duplicates, and INTERSECT and EXCEPT count rows by key.
class SetOperationOperator final : public Operator {
  public:
    SetOperationOperator(const PhysicalSetOperation& node, ExecContext& context)
        : node_(node), encoder_(key_columns(node.types)), context_(context) {
        for (const PhysicalPtr& child : node.children)
            children_.push_back(make_operator_tree(*plans_.emplace_back(child.get()), context));
    }

    Status run(PushTarget& target) override {
        if (node_.op != LogicalSetOperation::Op::kUnion) return count(target);
        if (children_.empty()) return {};
        SiblingLoop arms(plans_, context_);
        if (!node_.all) return unite(arms, target);
        bool stopped = false;
        TransformTarget all(target, [&](Chunk& rows) -> Result<bool> {
            stopped = !TRY(target.push(rows));
            return !stopped;
        });
        for (std::size_t i = 0; i < children_.size() && (!stopped || node_.changes_data); ++i) {
            arms.begin_plan(i);
            TRY(run_side(i, all));
        }
        return {};
    }

  private:
    /// Runs one child, and projects its columns to those of the result.
    Status run_side(std::size_t index, PushTarget& target) {
        TransformTarget side(target, [&](const Chunk& chunk) -> Result<bool> {
            TRY(context_.eval.check_interrupts());
            Chunk out = select_columns(chunk, node_.inputs[index]);
            return target.push(out);
        });
        return children_[index]->run(side);
    }

    /// Uses all columns as the key.
    Status run_side(std::size_t index, KeyedTarget& target) {
        KeyBatch keys;
        TransformTarget whole_rows(target, [&](Chunk& rows) {
            keys.encode(encoder_, rows.columns, rows.size);
            return target.push(rows, keys);
        });
        return run_side(index, whole_rows);
    }

    Status unite(SiblingLoop& arms, PushTarget& target) {
        DistinctRows distinct(node_.types, context_, target);
        for (std::size_t i = 0; i < children_.size() && !distinct.stopped(); ++i) {
            arms.begin_plan(i);
            TRY(run_side(i, distinct));
        }
        return distinct.finish();
    }

    Status count(PushTarget& target) {
        struct Pending {
            SetOpCounter::Part part;
            int level;
        };
        std::vector<Pending> pending;
        auto queue = [&](SetOpCounter& counts, int level) -> Status {
            for (SetOpCounter::Part& part : TRY(counts.finish()))
                pending.push_back({std::move(part), level});
            return {};
        };
        {
            SetOpCounter counts(mode(), 0, context_, target);
            TRY(run_side(1, counts.right()));
            TRY(counts.end_right());
            TRY(run_side(0, counts.left()));
            if (counts.stopped()) return {};
            TRY(queue(counts, 1));
        }
        while (!pending.empty()) {
            Pending next = std::move(pending.back());
            pending.pop_back();
            SetOpCounter counts(mode(), next.level, context_, target);
            TRY(push_keyed(next.part.right, node_.types, counts.right(), context_.eval));
            TRY(counts.end_right());
            TRY(push_keyed(next.part.left, node_.types, counts.left(), context_.eval));
            if (counts.stopped()) return {};
            TRY(queue(counts, next.level + 1));
        }
        return {};
    }

    SetOpCounter::Mode mode() const {
        if (node_.op == LogicalSetOperation::Op::kExcept)
            return node_.all ? SetOpCounter::Mode::kExceptAll : SetOpCounter::Mode::kExcept;
        return node_.all ? SetOpCounter::Mode::kIntersectAll : SetOpCounter::Mode::kIntersect;
    }

    const PhysicalSetOperation& node_;
    std::vector<const PhysicalNode*> plans_;  // of the children
    std::vector<OperatorPtr> children_;
    KeyEncoder encoder_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_set_operation(const PhysicalSetOperation& node, ExecContext& context) {
    if (!node.merge_keys.empty()) return make_merge_append(node, context);
    return std::make_unique<SetOperationOperator>(node, context);
}

}  // namespace aerolith
