#include "executor/inverted/pending_merge.h"

#include "executor/inverted/pending_list.h"
#include "executor/inverted/run_builder.h"
#include "executor/inverted/run_merge.h"
#include "runtime/background_work.h"

namespace aerolith {
namespace {

Result<PendingState> hold_pending_state(IndexId storage, Transaction& transaction) {
    if (TRY(PendingState::lock(storage, WaitPolicy::kSkipLocked, transaction)) ==
        LockOutcome::kNotAvailable)
        return Error(
            SqlState::kLockNotAvailable,
            "could not merge the pending list: another transaction is maintaining the index");
    TRY(transaction.begin_statement());
    return PendingState::latest(storage, transaction);
}

/// Removes the chosen runs from `state` and returns them.
std::vector<PendingState::Run> runs_to_merge(std::uint64_t postings, PendingState& state) {
    // A transaction holds the result in memory.
    constexpr std::uint64_t kMaxPostings = 16'000'000;
    constexpr std::ptrdiff_t kAtOnce = 3;
    auto first = state.runs.end();
    while (first - state.runs.begin() >= kAtOnce) {
        std::uint64_t more = 0, largest = 0;
        for (const PendingState::Run& run : std::span(first - kAtOnce, first))
            more += run.postings, largest = std::max(largest, run.postings);
        if (largest > 2 * postings || postings + more > kMaxPostings) break;
        postings += more;
        first -= kAtOnce;
    }
    std::vector<PendingState::Run> taken(first, state.runs.end());
    state.runs.erase(first, state.runs.end());
    return taken;
}

/// Erases each block as it is read. Holds no storage cursor between batches.
BlockSource take_blocks(const PostingPart& run, ExecContext& context) {
    constexpr std::size_t kBlocksAtOnce = 64;
    return
        [&context, rest = KeySpan::of_prefix(run.prefix), batch = std::make_shared<KeyValueBatch>(),
         at = std::size_t{0}]() mutable -> Result<std::string_view> {
            if (at == batch->size()) {
                TRY(context.eval.check_interrupts());
                const auto blocks = TRY(context.transaction.scan(context.snapshot, rest));
                TRY(blocks->next(*batch, kBlocksAtOnce));
                if (batch->empty()) return std::string_view();
                rest.start = KeySpan::of_key(batch->key(batch->size() - 1)).end;
                at = 0;
            }
            if (batch->value(at).empty()) return corrupt_postings();
            TRY(context.transaction.erase(batch->key(at)));
            return batch->value(at++);
        };
}

/// Writes the postings in order, without duplicates, and returns their number.
Result<std::uint64_t> sort_pending(const PendingPostings& pending, PostingBlockWriter& out) {
    RunBuilder builder(SIZE_MAX);
    pending.for_each_row([&](std::string_view row, const TermList& terms) {
        (void)builder.add(terms, row);  // only a builder that spills can fail
    });
    TRY(builder.read([&](std::string_view term, std::span<const std::string_view> rows) {
        BackgroundWork::maybe_yield();
        out.add(term, rows);
        return Status();
    }));
    return builder.postings();
}

}  // namespace

Result<std::uint64_t> rotate_pending_epoch(IndexId storage, bool stays_open,
                                           Transaction& transaction) {
    PendingState state = TRY(hold_pending_state(storage, transaction));
    const bool is_behind = state.first_epoch < state.end_of_closed();
    if (stays_open != state.is_open || (stays_open && !is_behind)) {
        state.end_epoch += stays_open;
        state.is_open = stays_open;
        TRY(state.put(storage, transaction));
    }
    return state.first_epoch < state.end_of_closed() ? state.end_of_closed() : 0;
}

Status await_pending_writers(Oid table, Transaction& transaction) {
    TRY(transaction.lock_relation(table, RelationLockMode::kShare, WaitPolicy::kOutwait));
    return {};
}

Status merge_pending_list(IndexId storage, std::uint64_t end_epoch, ExecContext& context) {
    Transaction& transaction = context.transaction;
    PendingState state = TRY(hold_pending_state(storage, transaction));
    if (state.first_epoch >= end_epoch) return {};
    context.snapshot = transaction.snapshot();
    const KeySpan epochs =
        pending_span(storage, std::exchange(state.first_epoch, end_epoch), end_epoch);
    const auto pending = TRY(PendingPostings::read(epochs, context));
    if (pending->size() == 0) return state.put(storage, transaction);

    PendingState::Run made{static_cast<std::uint64_t>(TRY(context.node.row_ids.next_row_ids(1))),
                           pending->exact_through()};
    TRY(pending->erase_keys(transaction));
    PostingBlockWriter writer;
    made.postings = TRY(sort_pending(*pending, writer));
    std::vector<BlockSource> merged;
    for (const PendingState::Run& run : runs_to_merge(made.postings, state)) {
        merged.push_back(take_blocks(PostingPart::run(storage, run.number), context));
        made.exact_through = std::min(made.exact_through, run.exact_through);
    }
    const auto put = [&](std::vector<PostingBlock> blocks) {
        return put_blocks(PostingPart::run(storage, made.number), std::move(blocks), context);
    };
    if (!merged.empty()) {
        merged.push_back(blocks_in_memory(writer.finish()));
        made.postings = TRY(merge_blocks(std::move(merged), writer, put));
    }
    TRY(put(writer.finish()));
    state.runs.push_back(made);
    return state.put(storage, transaction);
}

Status merge_runs(IndexId storage, ExecContext& context) {
    PostingParts runs = TRY(PostingParts::read(storage, context));
    std::erase_if(runs.parts, [](const PostingPart& part) { return part.is_tail; });
    if (runs.parts.size() < 2) return {};
    PostingBlockWriter writer;
    std::vector<BlockSource> merged;
    merged.reserve(runs.parts.size());
    for (const PostingPart& part : runs.parts) merged.push_back(take_blocks(part, context));
    const auto number = static_cast<std::uint64_t>(TRY(context.node.row_ids.next_row_ids(1)));
    const auto put = [&](std::vector<PostingBlock> blocks) {
        return put_blocks(PostingPart::run(storage, number), std::move(blocks), context);
    };
    TRY(merge_blocks(std::move(merged), writer, put));
    TRY(erase_postings(KeySpan::of_prefix(posting_prefix(storage, PostingKind::kRunEntry)),
                       context));
    TRY(put(writer.finish()));
    return put_run_entry(storage, number, *runs.exact_through, context.transaction);
}

}  // namespace aerolith
