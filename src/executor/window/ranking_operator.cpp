#include "executor/window/ranking_operator.h"

#include "executor/expression/evaluator.h"
#include "executor/keys/key_columns.h"

namespace aerolith {
namespace {

/// Detects rows whose keys differ from those of the previous row.
class KeyChanges {
  public:
    KeyChanges(std::vector<EvaluatorPtr> keys, KeyEncoder encoder)
        : keys_(std::move(keys)), encoder_(std::move(encoder)) {}

    Status begin(const Chunk& chunk) {
        values_.clear();  // lets the evaluators reuse their buffers
        values_ = TRY(evaluate_all(keys_, chunk));
        return {};
    }
    /// Must be called for each row in order.
    bool changes_at(std::size_t row) {
        key_.swap(before_);
        key_.clear();
        encoder_.encode(values_, row, key_);
        return key_ != before_;
    }

  private:
    std::vector<EvaluatorPtr> keys_;
    KeyEncoder encoder_;
    std::vector<Vector> values_;
    std::string key_, before_;
};

class RankingOperator final : public Operator, PushTarget {
  public:
    RankingOperator(const PhysicalWindow& node, std::vector<WindowKind> kinds, ExecContext& context)
        : child_(make_operator_tree(node.child(), context)),
          kinds_(std::move(kinds)),
          has_peers_(std::ranges::count(kinds_, WindowKind::kRowNumber) < std::ssize(kinds_)),
          partitions_(make_evaluators(node.window.partition, context),
                      KeyEncoder(key_columns(node.window.partition))),
          peers_(make_evaluators(node.window.order, context),
                 KeyEncoder(key_columns(node.window.order))),
          width_(node.child().types.size()),
          context_(context) {}

    Status run(PushTarget& target) override {
        target_ = &target;
        number_ = 0;
        return child_->run(*this);
    }

  private:
    Result<bool> push(Chunk& chunk) override {
        TRY(context_.eval.check_interrupts());
        TRY(partitions_.begin(chunk));
        if (has_peers_) TRY(peers_.begin(chunk));
        std::vector<Vector> made;
        made.reserve(kinds_.size());
        for (std::size_t i = 0; i < kinds_.size(); ++i)
            made.emplace_back(Type{type_oid::kInt8}, chunk.size);
        for (std::size_t row = 0; row < chunk.size; ++row) {
            if (partitions_.changes_at(row) || number_ == 0) number_ = dense_rank_ = 0;
            ++number_;
            if ((has_peers_ && peers_.changes_at(row)) || number_ == 1)
                rank_ = number_, ++dense_rank_;
            for (std::size_t i = 0; i < kinds_.size(); ++i)
                made[i].data<std::int64_t>()[row] = kinds_[i] == WindowKind::kRowNumber ? number_
                                                    : kinds_[i] == WindowKind::kRank    ? rank_
                                                                                     : dense_rank_;
        }
        Chunk out = chunk;
        out.columns.resize(width_);
        std::ranges::move(made, std::back_inserter(out.columns));
        return target_->push(out);
    }
    std::uint64_t wanted() const override { return target_->wanted(); }

    OperatorPtr child_;
    const std::vector<WindowKind> kinds_;  // by call
    const bool has_peers_;
    KeyChanges partitions_, peers_;
    const std::size_t width_;  // of the child
    ExecContext& context_;
    PushTarget* target_ = nullptr;
    std::int64_t number_ = 0, rank_ = 0, dense_rank_ = 0;
};

}  // namespace

OperatorPtr make_ranking(const PhysicalWindow& node, ExecContext& context) {
    // An invalid offset must raise an error even though the frame is unused.
    if (node.window.start.offset || node.window.end.offset) return nullptr;
    std::vector<WindowKind> kinds;
    for (const ExprPtr& call : node.calls) {
        const WindowFunction* function = call->get<WindowCall>().function;
        if (!function) return nullptr;
        const WindowKind kind = kinds.emplace_back(function->spec->kind);
        if (kind != WindowKind::kRowNumber && kind != WindowKind::kRank &&
            kind != WindowKind::kDenseRank)
            return nullptr;
    }
    return std::make_unique<RankingOperator>(node, std::move(kinds), context);
}

}  // namespace aerolith
