#include "executor/operators/presorted_batches.h"

#include "executor/expression/slices.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxBatchRows = 4 * kVectorSize;

}  // namespace

PresortedBatches::PresortedBatches(std::span<const EvaluatorPtr> keys, const KeyEncoder& encoder,
                                   Consumer& consumer, const PushTarget& parent)
    : keys_(keys),
      encoder_(encoder),
      consumer_(consumer),
      batch_rows_(std::clamp<std::uint64_t>(parent.wanted(), 1, kMaxBatchRows)) {}

Status PresortedBatches::run(Operator& child) {
    TRY(child.run(*this));
    if (rows_ > 0) TRY(consumer_.finish_batch());
    return {};
}

Result<bool> PresortedBatches::push(Chunk& chunk) {
    if (chunk.size == 0) return true;
    encoded_.encode(encoder_, TRY(evaluate_all(keys_, chunk)), chunk.size);
    const auto continues_group = [&](std::size_t row) {
        return encoded_.key(row) == (row > 0 ? encoded_.key(row - 1) : std::string_view(last_key_));
    };
    for (std::size_t from = 0;;) {
        const std::size_t missing =
            rows_ >= batch_rows_ || consumer_.is_full() ? 0 : batch_rows_ - rows_;
        std::size_t end = std::min(from + missing, chunk.size);
        while (end < chunk.size && continues_group(end)) ++end;
        if (end > from) {
            Chunk part = end - from == chunk.size ? chunk : rows_between(chunk, from, end);
            TRY(consumer_.add(part));
            rows_ += end - from;
        }
        if (end == chunk.size) break;
        rows_ = 0;
        if (!TRY(consumer_.finish_batch())) return false;
        batch_rows_ = std::min(2 * batch_rows_, kMaxBatchRows);
        from = end;
    }
    last_key_ = encoded_.key(chunk.size - 1);
    return true;
}

}  // namespace aerolith
