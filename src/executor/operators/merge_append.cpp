#include "executor/expression/evaluator.h"
#include "executor/expression/slices.h"
#include "executor/keys/key_batch.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

/// Reads the rows of one sorted input on demand. Operators push their rows and cannot pause, so the
/// input runs again for each portion and its earlier rows are skipped. The portions grow geometrically,
/// so k rows still cost O(k).
class MergeInput final : private PushTarget {
  public:
    MergeInput(const PhysicalSetOperation& node, std::size_t arm, Operator& child,
               const std::vector<EvaluatorPtr>& keys, const KeyEncoder& encoder,
               ExecContext& context)
        : node_(node),
          arm_(arm),
          child_(child),
          evaluators_(keys),
          encoder_(encoder),
          context_(context) {}

    bool has_row() const { return page_ && at_ < page_->rows.size; }
    const Chunk& rows() const { return page_->rows; }
    std::size_t row() const { return at_; }
    std::string_view key() const { return keys_.key(at_); }
    void skip_row() { ++at_; }

    /// Reads more rows. Returns false at the end of the input. REQUIRES: !has_row().
    Result<bool> refill() {
        if (!spool_ || next_page_ == spool_->pages()) {
            if (is_complete_) return false;
            TRY(read_portion());
            if (spool_->rows() == 0) return false;
        }
        page_ = TRY(spool_->page(next_page_++));
        at_ = 0;
        keys_.encode(encoder_, TRY(evaluate_all(evaluators_, rows())), rows().size);
        return true;
    }

  private:
    Status read_portion() {
        constexpr std::uint64_t kGrowth = 4;
        page_.reset();
        next_page_ = 0;
        spool_.emplace(node_.types, context_.temp,
                       context_.settings.work_mem_bytes / node_.children.size());
        seen_ = 0;
        end_ = taken_ == 0 ? node_.first_rows[arm_] : taken_ * kGrowth;
        is_complete_ = true;
        TRY(child_.run(*this));
        taken_ += spool_->rows();
        return spool_->finish();
    }

    Result<bool> push(Chunk& chunk) override {
        TRY(context_.eval.check_interrupts());
        const std::uint64_t skipped = taken_ - std::min(taken_, seen_);
        seen_ += chunk.size;
        if (skipped < chunk.size) {
            const Chunk out = select_columns(chunk, node_.inputs[arm_]);
            TRY(spool_->add(skipped == 0 ? out : rows_between(out, skipped, out.size)));
        }
        is_complete_ = seen_ < end_;
        return is_complete_;
    }
    std::uint64_t wanted() const override { return seen_ < end_ ? end_ - seen_ : 1; }

    const PhysicalSetOperation& node_;
    const std::size_t arm_;
    Operator& child_;
    const std::vector<EvaluatorPtr>& evaluators_;
    const KeyEncoder& encoder_;
    ExecContext& context_;
    std::uint64_t taken_ = 0;           // rows of earlier portions
    std::uint64_t seen_ = 0, end_ = 0;  // in the current run
    bool is_complete_ = false;
    std::optional<RowSpool> spool_;
    std::size_t next_page_ = 0, at_ = 0;
    RowPagePtr page_;
    KeyBatch keys_;
};

/// UNION ALL of sorted inputs, in their order.
class MergeAppendOperator final : public Operator {
  public:
    MergeAppendOperator(const PhysicalSetOperation& node, ExecContext& context)
        : node_(node),
          keys_(make_evaluators(node.merge_keys, context)),
          encoder_(key_columns(node.merge_keys)),
          context_(context) {
        for (const PhysicalPtr& child : node.children)
            children_.push_back(make_operator_tree(*child, context));
    }

    Status run(PushTarget& target) override {
        std::deque<MergeInput> inputs;
        std::vector<std::size_t> heap;
        const auto is_later = [&](std::size_t a, std::size_t b) {
            return std::pair(inputs[a].key(), a) > std::pair(inputs[b].key(), b);
        };
        for (std::size_t arm = 0; arm < children_.size(); ++arm)
            if (TRY(inputs.emplace_back(node_, arm, *children_[arm], keys_, encoder_, context_)
                        .refill()))
                heap.push_back(arm);
        std::ranges::make_heap(heap, is_later);
        // An input is read further only when the target has taken all rows so far and wants more.
        while (!heap.empty()) {
            TRY(context_.eval.check_interrupts());
            std::vector<std::pair<const MergeInput*, std::size_t>> picked;
            for (bool goes_on = true; goes_on;) {
                std::ranges::pop_heap(heap, is_later);
                MergeInput& input = inputs[heap.back()];
                picked.emplace_back(&input, input.row());
                input.skip_row();
                goes_on = input.has_row() && picked.size() < kVectorSize;
                if (goes_on) std::ranges::push_heap(heap, is_later);
            }
            Chunk out = copy_of(picked);
            if (!TRY(target.push(out))) return {};
            if (MergeInput& last = inputs[heap.back()]; last.has_row() || TRY(last.refill()))
                std::ranges::push_heap(heap, is_later);
            else
                heap.pop_back();
        }
        return {};
    }

  private:
    Chunk copy_of(const std::vector<std::pair<const MergeInput*, std::size_t>>& picked) const {
        Chunk out{{}, picked.size()};
        for (std::size_t column = 0; column < node_.types.size(); ++column) {
            Vector& values = out.columns.emplace_back(node_.types[column], picked.size());
            for (std::size_t at = 0; const auto& [input, row] : picked)
                copy_rows(input->rows().columns[column], row, 1, values, at++);
        }
        return out;
    }

    const PhysicalSetOperation& node_;
    std::vector<OperatorPtr> children_;
    std::vector<EvaluatorPtr> keys_;
    const KeyEncoder encoder_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_merge_append(const PhysicalSetOperation& node, ExecContext& context) {
    return std::make_unique<MergeAppendOperator>(node, context);
}

}  // namespace aerolith
