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
        Side side(*this, target);
        for (std::size_t i = 0; i < children_.size() && (!side.stopped || node_.changes_data);
             ++i) {
            arms.begin_plan(i);
            TRY(run_side(i, side));
        }
        return {};
    }

  private:
    /// Projects the columns of one child to those of the result.
    struct Side final : PushTarget {
        Side(SetOperationOperator& op, PushTarget& to) : op(op), target(to) {}
        Result<bool> push(Chunk& chunk) override {
            TRY(op.context_.eval.check_interrupts());
            Chunk out;
            out.size = chunk.size;
            for (std::uint32_t slot : op.node_.inputs[index])
                out.columns.push_back(chunk.columns[slot]);
            bool more = TRY(target.push(out));
            stopped = !more;
            return more;
        }
        std::uint64_t wanted() const override { return target.wanted(); }
        SetOperationOperator& op;
        PushTarget& target;
        std::size_t index = 0;
        bool stopped = false;
    };
    /// Uses all columns as the key.
    struct WholeRows final : PushTarget {
        WholeRows(const KeyEncoder& encoder, KeyedTarget& to) : encoder(encoder), target(to) {}
        Result<bool> push(Chunk& chunk) override {
            keys.encode(encoder, chunk.columns, chunk.size);
            return target.push(chunk, keys);
        }
        std::uint64_t wanted() const override { return target.wanted(); }
        const KeyEncoder& encoder;
        KeyedTarget& target;
        KeyBatch keys;
    };

    Status run_side(std::size_t index, Side& side) {
        side.index = index;
        return children_[index]->run(side);
    }
    Status run_side(std::size_t index, KeyedTarget& target) {
        WholeRows rows(encoder_, target);
        Side side(*this, rows);
        return run_side(index, side);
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
