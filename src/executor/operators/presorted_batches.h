#pragma once

#include "executor/expression/evaluator.h"
#include "executor/keys/key_batch.h"
#include "executor/operator.h"

namespace aerolith {

/// Cuts rows that are sorted by some keys into batches, never between two rows with equal keys. A
/// blocking operator that processes each batch separately then returns its first rows early. The
/// first batch has about as many rows as the parent wants, and each further one twice as many.
class PresortedBatches final : public PushTarget {
  public:
    class Consumer {
      public:
        virtual ~Consumer() = default;
        virtual Status add(Chunk& rows) = 0;
        /// Pushes the result of the rows since the last call. Returns false if no more are wanted.
        virtual Result<bool> finish_batch() = 0;
        /// Returns true if the batch is full, and must end as soon as the sort key changes.
        virtual bool is_full() const { return false; }
    };

    /// All arguments must outlive this object.
    PresortedBatches(std::span<const EvaluatorPtr> keys, const KeyEncoder& encoder,
                     Consumer& consumer, const PushTarget& parent);

    /// Runs `child` into the consumer, and finishes the last batch.
    Status run(Operator& child);

  private:
    Result<bool> push(Chunk& chunk) override;
    std::uint64_t wanted() const override { return batch_rows_ + 1; }

    const std::span<const EvaluatorPtr> keys_;
    const KeyEncoder& encoder_;
    Consumer& consumer_;
    KeyBatch encoded_;
    std::string last_key_;
    std::size_t batch_rows_, rows_ = 0;
};

}  // namespace aerolith
