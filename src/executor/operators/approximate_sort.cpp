#include "executor/expression/evaluator.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"
#include "executor/operators/sort.h"
#include "executor/spill/external_sorter.h"

namespace aerolith {
namespace {

/// Sorts the first N rows of an input that is approximately sorted by the first key. If there are further keys, it also
/// reads the rows that tie with the last one.
class ApproximateSortOperator final : public Operator, PushTarget {
  public:
    ApproximateSortOperator(const PhysicalSort& node, ExecContext& context)
        : node_(node),
          child_(make_operator_tree(node.child(), context)),
          keys_(make_evaluators(node.keys, context)),
          encoder_(key_columns(node.keys)),
          first_encoder_({key_columns(node.keys)[0]}),
          context_(context) {}

    Status run(PushTarget& target) override {
        missing_ = TRY(row_bound(node_, context_));
        if (missing_ == 0) return {};
        sorter_.emplace(node_.types, context_.temp, context_.eval, context_.settings.work_mem_bytes,
                        missing_);
        TRY(child_->run(*this));
        return sorter_->finish(target);
    }

  private:
    bool reads_ties() const { return keys_.size() > 1; }
    std::uint64_t wanted() const override {
        return std::clamp<std::uint64_t>(missing_, 1, INT64_MAX) + reads_ties();
    }

    Result<bool> push(Chunk& rows) override {
        if (rows.size == 0) return true;
        TRY(context_.eval.check_interrupts());
        std::vector<Vector> values = TRY(evaluate_all(keys_, rows));
        encoded_.encode(encoder_, values, rows.size);
        TRY(sorter_->add(rows, encoded_));
        const std::size_t needed = std::min<std::uint64_t>(missing_, rows.size);
        missing_ -= needed;
        if (missing_ > 0 || !reads_ties()) return missing_ > 0;
        values.resize(1);
        encoded_.encode(first_encoder_, values, rows.size);
        if (needed > 0) last_key_ = encoded_.key(needed - 1);
        return encoded_.key(rows.size - 1) == last_key_;
    }

    const PhysicalSort& node_;
    OperatorPtr child_;
    std::vector<EvaluatorPtr> keys_;
    const KeyEncoder encoder_, first_encoder_;
    ExecContext& context_;
    KeyBatch encoded_;
    // State of the current run:
    std::optional<ExternalSorter> sorter_;
    std::uint64_t missing_ = 0;
    std::string last_key_;  // the first key of row N
};

}  // namespace

OperatorPtr make_approximate_sort(const PhysicalSort& node, ExecContext& context) {
    return std::make_unique<ApproximateSortOperator>(node, context);
}

}  // namespace aerolith
