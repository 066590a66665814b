#include "common/short_bytes.h"
#include "executor/joins/hash_join_probe.h"
#include "executor/operators/operators.h"

namespace aerolith {
namespace {

/// Holds one chunk of the left side at a time and merges it with the right rows in its key range.
class MergeJoinOperator final : public Operator {
  public:
    MergeJoinOperator(const PhysicalMergeJoin& node, ExecContext& context)
        : node_(node),
          left_(make_operator_tree(node.child(0), context)),
          right_(make_operator_tree(node.child(1), context)),
          conditions_(node.conditions, context),
          encoder_(std::vector{KeyEncoder::Column{node.key_type}}),
          context_(context) {}

    Status run(PushTarget& target) override {
        CallbackTarget left([&](Chunk& chunk) { return Merge(*this, chunk, target).run(); });
        return left_->run(left);
    }

  private:
    class Merge final : PushTarget {
      public:
        Merge(MergeJoinOperator& op, Chunk& left, PushTarget& target)
            : op_(op), node_(op.node_), left_(left), target_(target), is_matched_(left.size) {}

        /// Returns false if the target needs no more rows.
        Result<bool> run() {
            const Vector& keys = left_.columns[node_.left_key];
            op_.left_keys_.encode(op_.encoder_, {keys}, left_.size);
            for (std::uint32_t row = 0; row < left_.size; ++row)
                if (op_.left_keys_.complete(row)) keyed_.push_back(row);
            if (!keyed_.empty()) {
                std::vector<Value>& bounds = op_.context_.worker.correlations;
                bounds[node_.first_key - kFirstCorrelation] = keys.value(keyed_.front());
                bounds[node_.last_key - kFirstCorrelation] = keys.value(keyed_.back());
                TRY(op_.right_->run(*this));
            }
            return wants_more_ && TRY(push_left_only());
        }

      private:
        Result<bool> push(Chunk& right) override {
            op_.right_keys_.encode(op_.encoder_, {right.columns[node_.right_key]}, right.size);
            for (std::uint32_t row = 0; row < right.size; ++row) {
                auto order = [&, key = op_.right_keys_.key(row)](std::size_t at) {
                    return at < keyed_.size() ? compare_short(op_.left_keys_.key(keyed_[at]), key)
                                              : 1;
                };
                int first_order;
                while ((first_order = order(next_)) < 0) ++next_;
                for (std::size_t at = next_; first_order == 0; first_order = order(++at)) {
                    left_rows_.push_back(keyed_[at]);
                    right_rows_.push_back(row);
                    if (left_rows_.size() == max_pairs_ && !TRY(push_pairs(right))) return false;
                }
            }
            return push_pairs(right);
        }

        bool yields_pairs() const {
            return node_.join == JoinKind::kInner || node_.join == JoinKind::kLeft;
        }

        Result<bool> push_pairs(Chunk right) {
            if (left_rows_.empty()) return true;
            TRY(op_.context_.eval.check_interrupts());
            const auto left_rows = std::make_shared<Selection>(std::exchange(left_rows_, {}));
            Chunk pairs = left_;
            pairs.select(left_rows);
            right.select(std::make_shared<Selection>(std::exchange(right_rows_, {})));
            std::ranges::move(right.columns, std::back_inserter(pairs.columns));
            const SelectionPtr passed = TRY(op_.conditions_.matching(pairs));
            for (const std::uint32_t pair : *passed) is_matched_[(*left_rows)[pair]] = true;
            if (!yields_pairs() || passed->empty()) return true;
            if (passed->size() < pairs.size) pairs.select(passed);
            return wants_more_ = TRY(target_.push(pairs));
        }

        /// Pushes the rows without a match (outer and anti joins) or with one (semi joins).
        Result<bool> push_left_only() {
            if (node_.join == JoinKind::kInner) return true;
            auto chosen = std::make_shared<Selection>();
            for (std::uint32_t row = 0; row < left_.size; ++row)
                if (is_matched_[row] == (node_.join == JoinKind::kSemi)) chosen->push_back(row);
            if (chosen->empty()) return true;
            left_.select(chosen);
            if (yields_pairs()) append_null_columns(node_.child(1).types, left_);
            return target_.push(left_);
        }

        MergeJoinOperator& op_;
        const PhysicalMergeJoin& node_;
        Chunk& left_;
        PushTarget& target_;
        Selection keyed_;       // left rows whose key is not NULL
        std::size_t next_ = 0;  // first of keyed_ that can still match
        std::vector<std::uint8_t> is_matched_;
        Selection left_rows_, right_rows_;
        const std::size_t max_pairs_ = op_.conditions_.is_row_at_a_time() ? 1 : kVectorSize;
        bool wants_more_ = true;
    };

    const PhysicalMergeJoin& node_;
    OperatorPtr left_, right_;
    Predicate conditions_;
    KeyEncoder encoder_;
    KeyBatch left_keys_, right_keys_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_merge_join(const PhysicalMergeJoin& node, ExecContext& context) {
    return std::make_unique<MergeJoinOperator>(node, context);
}

}  // namespace aerolith
