#pragma once

#include "executor/expression/evaluator.h"
#include "executor/keys/key_batch.h"
#include "executor/spill/row_run.h"

namespace aerolith {

/// Like PushTarget, but receives rows together with their encoded keys. The target may modify the rows. Both arguments
/// are valid only during the call.
class KeyedTarget {
  public:
    virtual ~KeyedTarget() = default;
    virtual Result<bool> push(Chunk& rows, const KeyBatch& keys) = 0;
    /// See PushTarget::wanted().
    virtual std::uint64_t wanted() const { return 1; }
};

/// Adapts a KeyedTarget to a PushTarget by evaluating and encoding the keys of each chunk.
class KeyingTarget final : public PushTarget {
  public:
    KeyingTarget(const std::vector<EvaluatorPtr>& evaluators, const KeyEncoder& encoder,
                 EvalContext& eval, KeyedTarget& to)
        : evaluators_(evaluators), encoder_(encoder), eval_(eval), target_(to) {}

    Result<bool> push(Chunk& chunk) override {
        TRY(eval_.check_interrupts());
        keys_.encode(encoder_, TRY(evaluate_all(evaluators_, chunk)), chunk.size);
        return target_.push(chunk, keys_);
    }
    std::uint64_t wanted() const override { return target_.wanted(); }

  private:
    const std::vector<EvaluatorPtr>& evaluators_;
    const KeyEncoder& encoder_;
    EvalContext& eval_;
    KeyedTarget& target_;
    KeyBatch keys_;
};

/// Returns the column types of rows stored with their keys: `types` plus the key column.
std::vector<Type> keyed_types(std::vector<Type> types);

/// Pushes a run of rows that were stored with their keys. `types` excludes the key column. Returns false if `target`
/// needs no more rows.
Result<bool> push_keyed(const RowRun& run, const std::vector<Type>& types, KeyedTarget& target,
                        EvalContext& eval);

}  // namespace aerolith
