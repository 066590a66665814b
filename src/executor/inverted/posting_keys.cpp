#include "executor/inverted/posting_keys.h"

#include "executor/inverted/pending_list.h"
#include "executor/inverted/posting_block.h"
#include "executor/rows/table_format.h"
#include "runtime/background_work.h"

namespace aerolith {

std::string posting_prefix(IndexId storage, PostingKind kind) {
    return index_prefix(storage) + static_cast<char>(kind);
}

PostingPart PostingPart::tail(IndexId storage) {
    return {posting_prefix(storage, PostingKind::kTail), true};
}

PostingPart PostingPart::run(IndexId storage, std::uint64_t number) {
    PostingPart part{posting_prefix(storage, PostingKind::kRunBlock)};
    append_big(part.prefix, number);
    return part;
}

Result<PostingParts> PostingParts::read(IndexId storage, ExecContext& context) {
    PostingParts all{{PostingPart::tail(storage)}};
    const auto add = [&](PostingPart part, Timestamp through) {
        all.parts.push_back(std::move(part));
        all.exact_through = std::min(through, all.exact_through.value_or(through));
    };
    const std::string prefix = posting_prefix(storage, PostingKind::kRunEntry),
                      state_key = PendingState::key(storage);
    PendingState state;
    auto entries = TRY(context.scan(KeySpan::of_prefix(prefix)));
    KeyValueBatch batch;
    do {
        TRY(entries->next(batch, kVectorSize));
        for (std::size_t i = 0; i < batch.size(); ++i) {
            const std::string_view number = batch.key(i).substr(prefix.size());
            if (batch.key(i) == state_key)
                state = TRY(PendingState::decode(batch.value(i)));
            else if (number.size() != 8 || batch.value(i).size() != 8)
                return corrupt_postings();
            else
                add(PostingPart::run(storage, load_big<std::uint64_t>(number.data())),
                    {load_little<std::uint64_t>(batch.value(i).data())});
        }
    } while (!batch.empty());
    for (const PendingState::Run& run : state.runs)
        add(PostingPart::run(storage, run.number), run.exact_through);
    // The transaction may itself have written to an epoch that is newer than its snapshot.
    const KeySpan epochs = pending_span(storage, state.first_epoch, UINT64_MAX);
    if (state.first_epoch == state.end_epoch && !context.transaction.has_written_in(epochs))
        return all;
    const auto pending = TRY(PendingPostings::read(epochs, context));
    if (pending->size() > 0) add({{}, true, pending}, pending->exact_through());
    return all;
}

Status put_run_entry(IndexId storage, std::uint64_t number, Timestamp exact_through,
                     Transaction& transaction) {
    std::string key = posting_prefix(storage, PostingKind::kRunEntry), value;
    append_big(key, number);
    append_little(value, exact_through.value);
    return transaction.put(key, value, PutKind::kInsertNew);
}

Status put_blocks(const PostingPart& run, std::vector<PostingBlock> blocks, ExecContext& context) {
    for (PostingBlock& next : blocks) {
        TRY(context.eval.check_interrupts());
        const PostingBlock block = std::move(next);
        TRY(context.transaction.put(run.prefix + block.last, block.bytes, PutKind::kInsertNew));
    }
    return {};
}

Result<bool> erase_postings(KeySpan keys, ExecContext& context, std::size_t most) {
    const auto cursor = TRY(context.transaction.scan(context.snapshot, std::move(keys)));
    KeyValueBatch batch;
    for (std::size_t erased = 0; erased < most; erased += batch.size()) {
        TRY(context.eval.check_interrupts());
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return true;
        for (std::size_t i = 0; i < batch.size(); ++i) {
            BackgroundWork::maybe_yield();
            TRY(context.transaction.erase(batch.key(i)));
        }
    }
    return false;
}

TailWriter::TailWriter(IndexId storage, Transaction& transaction)
    : transaction_(transaction),
      key_(PostingPart::tail(storage).prefix),
      prefix_size_(key_.size()) {}

std::string_view TailWriter::key_of(std::string_view term, std::string_view row) {
    key_.resize(prefix_size_);
    return (key_ += term) += row;
}

Status TailWriter::add(std::string_view term, std::string_view row) {
    std::string size;
    append_varint(size, row.size());
    return transaction_.put(key_of(term, row), size, PutKind::kInsertNew);
}

Status TailWriter::erase(std::string_view term, std::string_view row) {
    return transaction_.erase(key_of(term, row));
}

Result<bool> TailWriter::may_have(std::string_view term, std::string_view row) {
    const auto latest = TRY(transaction_.latest_if_cheap(key_of(term, row), value_));
    return !latest || latest->exists();
}

}  // namespace aerolith
