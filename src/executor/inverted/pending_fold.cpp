#include "executor/inverted/pending_fold.h"

#include "common/short_bytes.h"
#include "executor/inverted/pending_list.h"
#include "executor/inverted/posting_reader.h"

namespace aerolith {
namespace {

Result<PendingState> hold_pending_state(IndexId storage, Transaction& transaction) {
    if (TRY(PendingState::lock(storage, WaitPolicy::kSkipLocked, transaction)) ==
        LockOutcome::kNotAvailable)
        return Error(SqlState::kLockNotAvailable, "the index is being worked on");
    TRY(transaction.begin_statement());
    return PendingState::latest(storage, transaction);
}

/// Takes them from the state.
std::vector<PendingState::Run> runs_to_merge(std::uint64_t postings, PendingState& state) {
    // A transaction holds the result in memory.
    constexpr std::uint64_t kMostPostings = 16'000'000;
    constexpr std::ptrdiff_t kAtOnce = 3;
    auto first = state.runs.end();
    while (first - state.runs.begin() >= kAtOnce) {
        std::uint64_t more = 0, largest = 0;
        for (const PendingState::Run& run : std::span(first - kAtOnce, first))
            more += run.postings, largest = std::max(largest, run.postings);
        if (largest > 2 * postings || postings + more > kMostPostings) break;
        postings += more;
        first -= kAtOnce;
    }
    std::vector<PendingState::Run> taken(first, state.runs.end());
    state.runs.erase(first, state.runs.end());
    return taken;
}

/// Each posting of the parts once; how many they are.
Result<std::uint64_t> merge_parts(const std::vector<PostingPart>& parts, PostingBlockWriter& out,
                                  ExecContext& context) {
    std::deque<PostingReader> readers;
    std::vector<PostingReader*> heap;
    for (const PostingPart& part : parts)
        if (TRY(readers.emplace_back(part, "", context).next())) heap.push_back(&readers.back());
    const auto is_behind = [](const PostingReader* left, const PostingReader* right) {
        const int order = compare_short(left->term(), right->term());
        return (order != 0 ? order : compare_short(left->row(), right->row())) > 0;
    };
    std::ranges::make_heap(heap, is_behind);
    std::uint64_t postings = 0;
    while (!heap.empty()) {
        std::ranges::pop_heap(heap, is_behind);
        PostingReader& reader = *heap.back();
        bool has_more = true;
        do {
            postings += out.add_unless_last(reader.term(), reader.row());
            has_more = TRY(reader.next());
        } while (has_more && (heap.size() == 1 || !is_behind(&reader, heap[0])));
        if (has_more)
            std::ranges::push_heap(heap, is_behind);
        else
            heap.pop_back();
    }
    return postings;
}

}  // namespace

Result<std::uint64_t> turn_pending(IndexId storage, bool stays_open, Transaction& transaction) {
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

Status fold_pending(IndexId storage, std::uint64_t end_epoch, ExecContext& context) {
    Transaction& transaction = context.transaction;
    PendingState state = TRY(hold_pending_state(storage, transaction));
    if (state.first_epoch >= end_epoch) return {};
    context.snapshot = transaction.snapshot();
    const KeySpan epochs =
        pending_span(storage, std::exchange(state.first_epoch, end_epoch), end_epoch);
    const auto pending = TRY(PendingPostings::read(epochs, transaction, context.snapshot));
    if (pending->size() == 0) return state.put(storage, transaction);

    std::vector<PostingPart> parts{{{}, true, pending}};
    PendingState::Run made{static_cast<std::uint64_t>(TRY(context.row_ids.next_row_ids(1))),
                           pending->exact_through()};
    TRY(erase_postings(epochs, context));
    for (const PendingState::Run& run : runs_to_merge(pending->size(), state)) {
        parts.push_back(PostingPart::run(storage, run.number));
        made.exact_through = std::min(made.exact_through, run.exact_through);
        TRY(erase_postings(KeySpan::of_prefix(parts.back().prefix), context));
    }
    PostingBlockWriter writer;
    made.postings = TRY(merge_parts(parts, writer, context));
    TRY(put_blocks(PostingPart::run(storage, made.number), writer.finish(), context));
    state.runs.push_back(made);
    return state.put(storage, transaction);
}

Status merge_runs(IndexId storage, ExecContext& context) {
    PostingParts runs = TRY(PostingParts::read(storage, context.transaction, context.snapshot));
    std::erase_if(runs.parts, [](const PostingPart& part) { return part.is_tail; });
    if (runs.parts.size() < 2) return {};
    PostingBlockWriter writer;
    TRY(merge_parts(runs.parts, writer, context));
    for (const PostingKind kind : {PostingKind::kRunEntry, PostingKind::kRunBlock})
        TRY(erase_postings(KeySpan::of_prefix(posting_prefix(storage, kind)), context));
    const auto number = static_cast<std::uint64_t>(TRY(context.row_ids.next_row_ids(1)));
    TRY(put_blocks(PostingPart::run(storage, number), writer.finish(), context));
    return put_run_entry(storage, number, *runs.exact_through, context.transaction);
}

}  // namespace aerolith
