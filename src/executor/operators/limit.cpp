#include "executor/expression/evaluator.h"
#include "executor/keys/key_columns.h"
#include "executor/operators/operators.h"

namespace aerolith {
namespace {

class LimitOperator final : public Operator {
  public:
    LimitOperator(const PhysicalLimit& node, ExecContext& context)
        : node_(node),
          child_(make_operator_tree(node.child(), context)),
          ties_(make_evaluators(node.ties, context)),
          context_(context) {}

    Status run(PushTarget& target) override {
        Window window(target, ties_, key_columns(node_.ties));
        if (node_.limit) {
            Value limit = TRY(evaluate_scalar(*node_.limit, context_));
            if (!limit.is_null()) window.left = limit.as<std::int64_t>();
            if (window.left < 0)
                return Error(SqlState::kInvalidRowCountInLimitClause, "LIMIT must not be negative");
        }
        if (node_.offset) {
            Value offset = TRY(evaluate_scalar(*node_.offset, context_));
            if (!offset.is_null()) window.offset = offset.as<std::int64_t>();
            if (window.offset < 0)
                return Error(SqlState::kInvalidRowCountInResultOffsetClause,
                             "OFFSET must not be negative");
        }
        if (window.left == 0) return {};
        return child_->run(window);
    }

  private:
    struct Window final : PushTarget {
        Window(PushTarget& to, std::vector<EvaluatorPtr>& tie_exprs,
               std::vector<KeyEncoder::Column> columns)
            : target(to), ties(tie_exprs), encoder(std::move(columns)) {}

        std::uint64_t wanted() const override {
            const std::uint64_t pass_through =
                std::min(static_cast<std::uint64_t>(left), target.wanted());
            return std::max<std::uint64_t>(static_cast<std::uint64_t>(offset) + pass_through, 1);
        }
        std::size_t skip(std::size_t rows) override {
            const std::size_t skipped = std::min(rows, static_cast<std::size_t>(offset));
            offset -= static_cast<std::int64_t>(skipped);
            return skipped;
        }
        Result<bool> push(Chunk& chunk) override {
            if (offset >= static_cast<std::int64_t>(chunk.size)) {
                offset -= static_cast<std::int64_t>(chunk.size);
                return true;
            }
            std::size_t begin = static_cast<std::size_t>(offset);
            offset = 0;
            std::size_t count =
                std::min<std::uint64_t>(chunk.size - begin, static_cast<std::uint64_t>(left));
            std::size_t end = begin + count;
            left -= static_cast<std::int64_t>(count);
            if (left == 0 && !ties.empty()) end = TRY(extend_ties(chunk, end));
            bool more_wanted = left > 0 || (!ties.empty() && end == chunk.size);
            if (begin > 0 || end < chunk.size)
                chunk.select(std::make_shared<Selection>(row_numbers(begin, end)));
            bool target_wants = chunk.size == 0 || TRY(target.push(chunk));
            return target_wants && more_wanted;
        }
        /// WITH TIES: extends `end` over the rows that compare equal to the last one.
        Result<std::size_t> extend_ties(const Chunk& chunk, std::size_t end) {
            std::vector<Vector> keys = TRY(evaluate_all(ties, chunk));
            if (end > 0 && last_key.empty()) encoder.encode(keys, end - 1, last_key);
            std::string key;
            while (end < chunk.size) {
                key.clear();
                encoder.encode(keys, end, key);
                if (key != last_key) break;
                ++end;
            }
            return end;
        }

        PushTarget& target;
        std::vector<EvaluatorPtr>& ties;
        KeyEncoder encoder;
        std::int64_t left = INT64_MAX;
        std::int64_t offset = 0;
        std::string last_key;
    };

    const PhysicalLimit& node_;
    OperatorPtr child_;
    std::vector<EvaluatorPtr> ties_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_limit(const PhysicalLimit& node, ExecContext& context) {
    return std::make_unique<LimitOperator>(node, context);
}

}  // namespace aerolith
