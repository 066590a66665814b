#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/operators/presorted_batches.h"
#include "executor/operators/row_order_check.h"
#include "executor/operators/sort.h"
#include "executor/spill/external_sorter.h"

namespace aerolith {
namespace {

std::vector<KeyEncoder::Column> presorted_columns(const PhysicalSort& node) {
    std::vector<KeyEncoder::Column> columns = key_columns(node.keys);
    columns.resize(node.presorted_keys);
    return columns;
}

/// Sorts input that is already sorted by the first keys, one batch at a time.
class IncrementalSortOperator final : public Operator, PresortedBatches::Consumer, PushTarget {
  public:
    IncrementalSortOperator(const PhysicalSort& node, ExecContext& context)
        : node_(node),
          child_(make_operator_tree(node.child(), context)),
          keys_(make_evaluators(node.keys, context)),
          encoder_(key_columns(node.keys)),
          presorted_encoder_(presorted_columns(node)),
          context_(context) {}

    Status run(PushTarget& target) override {
        target_ = &target;
        wants_more_ = true;
        bound_ = TRY(row_bound(node_, context_));
        sorter_.reset();
        return PresortedBatches(std::span(keys_).first(node_.presorted_keys), presorted_encoder_,
                                *this, target)
            .run(*child_);
    }

  private:
    Status add(Chunk& rows) override {
        TRY(context_.eval.check_interrupts());
        if (!sorter_)
            sorter_.emplace(node_.types, context_.temp, context_.eval,
                            context_.settings.work_mem_bytes, bound_);
        encoded_.encode(encoder_, TRY(evaluate_all(keys_, rows)), rows.size);
        return sorter_->add(rows, encoded_);
    }

    Result<bool> finish_batch() override {
        TRY(sorter_->finish(*this));
        // The sorter has dropped the rows beyond the bound, so no later batch may follow it.
        const bool reached_bound = sorter_->rows() >= bound_;
        if (!reached_bound && bound_ != UINT64_MAX) bound_ -= sorter_->rows();
        sorter_.reset();
        return wants_more_ && !reached_bound;
    }

    Result<bool> push(Chunk& sorted) override { return wants_more_ = TRY(target_->push(sorted)); }

    const PhysicalSort& node_;
    OperatorPtr child_;
    std::vector<EvaluatorPtr> keys_;
    const KeyEncoder encoder_, presorted_encoder_;
    ExecContext& context_;
    KeyBatch encoded_;
    // State of the current run:
    PushTarget* target_ = nullptr;
    bool wants_more_ = true;
    std::uint64_t bound_ = UINT64_MAX;
    std::optional<ExternalSorter> sorter_;
};

}  // namespace

OperatorPtr make_incremental_sort(const PhysicalSort& node, ExecContext& context) {
    return with_row_order_check(std::make_unique<IncrementalSortOperator>(node, context), node,
                                context);
}

}  // namespace aerolith
