#include "executor/inverted/pending_list.h"

#include "common/byte_numbers.h"
#include "common/short_bytes.h"
#include "common/stop_point.h"
#include "executor/inverted/posting_block.h"
#include "runtime/background_work.h"

namespace aerolith {

std::string PendingState::key(IndexId storage) {
    return posting_prefix(storage, PostingKind::kRunEntry).append(8, '\xFF');
}

/// Decodes all fields except the runs.
static Result<PendingState> take_epochs(std::string_view& bytes) {
    PendingState state;
    std::uint64_t is_open = 0;
    if (!take_varint(bytes, state.first_epoch) || !take_varint(bytes, state.end_epoch) ||
        !take_varint(bytes, is_open))
        return corrupt_postings();
    state.is_open = is_open != 0;
    return state;
}

Result<PendingState> PendingState::decode(std::string_view bytes) {
    PendingState state = TRY(take_epochs(bytes));
    while (!bytes.empty()) {
        Run& run = state.runs.emplace_back();
        if (!take_varint(bytes, run.number) || !take_varint(bytes, run.exact_through.value) ||
            !take_varint(bytes, run.postings))
            return corrupt_postings();
    }
    return state;
}

Result<PendingState> PendingState::latest(IndexId storage, Transaction& transaction) {
    RowBuffer bytes;
    if (!TRY(transaction.latest(key(storage), bytes)).exists()) return PendingState();
    return decode(bytes.view());
}

Result<std::optional<std::uint64_t>> PendingState::open_epoch(IndexId storage,
                                                              Transaction& transaction) {
    using Epoch = std::optional<std::uint64_t>;
    RowBuffer stored;
    if (!TRY(transaction.latest(key(storage), stored)).exists()) return Epoch();
    std::string_view bytes = stored.view();
    const PendingState state = TRY(take_epochs(bytes));
    return state.is_open ? Epoch(state.end_epoch - 1) : Epoch();
}

Result<LockOutcome> PendingState::lock(IndexId storage, WaitPolicy policy,
                                       Transaction& transaction) {
    return transaction.lock_row(key(storage), RowLockMode::kUpdate, policy);
}

Status PendingState::put(IndexId storage, Transaction& transaction) const {
    std::string bytes;
    for (std::uint64_t field : {first_epoch, end_epoch, std::uint64_t{is_open}})
        append_varint(bytes, field);
    for (const Run& run : runs)
        for (std::uint64_t field : {run.number, run.exact_through.value, run.postings})
            append_varint(bytes, field);
    return transaction.put(key(storage), bytes, PutKind::kReplace);
}

KeySpan pending_span(IndexId storage, std::uint64_t first_epoch, std::uint64_t end_epoch) {
    const std::string prefix = posting_prefix(storage, PostingKind::kPending);
    KeySpan span{prefix, prefix};
    append_big(span.start, first_epoch);
    append_big(span.end, end_epoch);
    return span;
}

Status put_pending(IndexId storage, std::uint64_t epoch, std::string_view row,
                   const TermList& terms, ExecContext& context) {
    std::string key = posting_prefix(storage, PostingKind::kPending), entry;
    append_big(key, epoch);
    append_big(key, static_cast<std::uint64_t>(TRY(context.node.row_ids.next_row_ids(1))));
    constexpr std::size_t kUsualTermBytes = 16;
    entry.reserve(sizeof(Timestamp) + row.size() + (terms.size() + 1) * kUsualTermBytes);
    append_little(entry, context.snapshot.timestamp.value);
    append_sized(entry, row);
    for (std::size_t i = 0; i < terms.size(); ++i) append_sized(entry, terms[i]);
    return context.transaction.put(key, entry, PutKind::kInsertNew);
}

Result<std::shared_ptr<PendingPostings>> PendingPostings::read(KeySpan epochs,
                                                               ExecContext& context) {
    constexpr std::size_t kEntriesAtOnce = 128;
    auto all = std::make_shared<PendingPostings>();
    for (const auto entries = TRY(context.scan(std::move(epochs), {.reads_all = true}));;) {
        stop_point();
        KeyValueBatch& batch = all->entries_.emplace_back();
        TRY(entries->next(batch, kEntriesAtOnce));
        if (batch.empty()) return all;
        for (std::size_t i = 0; i < batch.size(); ++i) TRY(all->add(batch.value(i)));
    }
}

Status PendingPostings::add(std::string_view entry) {
    BackgroundWork::maybe_yield();
    if (entry.size() < sizeof(Timestamp)) return corrupt_postings();
    exact_through_ = std::min(exact_through_, {load_little<std::uint64_t>(entry.data())});
    entry.remove_prefix(sizeof(Timestamp));
    Posting posting;
    if (!take_sized(entry, posting.row)) return corrupt_postings();
    while (!entry.empty()) {
        if (!take_sized(entry, posting.term) || posting.term.empty()) return corrupt_postings();
        postings_.push_back(posting);
    }
    return {};
}

Status PendingPostings::erase_keys(Transaction& transaction) const {
    for (const KeyValueBatch& batch : entries_)
        for (std::size_t i = 0; i < batch.size(); ++i) {
            BackgroundWork::maybe_yield();
            TRY(transaction.erase(batch.key(i)));
        }
    return {};
}

void PendingPostings::for_each_row(
    const std::function<void(std::string_view, const TermList&)>& visit) const {
    std::vector<std::span<const Posting>> entries;
    for (auto first = postings_.begin(); first != postings_.end();) {
        const auto end = std::find_if(first, postings_.end(), [&](const Posting& each) {
            return each.row.data() != first->row.data();
        });
        entries.emplace_back(std::exchange(first, end), end);
    }
    std::ranges::sort(entries, {}, [](const auto& entry) { return entry[0].row; });
    TermList terms;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        BackgroundWork::maybe_yield();
        for (const Posting& posting : entries[i]) {
            terms.set_column(static_cast<unsigned char>(posting.term[0]));
            terms.add(posting.term.substr(1));
        }
        // A key may have been deleted and used again.
        if (i + 1 < entries.size() && entries[i + 1][0].row == entries[i][0].row) continue;
        visit(entries[i][0].row, terms);
        terms.clear();
    }
}

void PendingPostings::sort(std::vector<Posting>& postings) {
    for (Posting& posting : postings) {
        const std::string_view head = posting.term.substr(0, 8);
        posting.head = head.empty() ? 0 : number_of_bytes(head) << 8 * (8 - head.size());
    }
    std::sort(postings.begin(), postings.end(), [](const Posting& left, const Posting& right) {
        if (left.head != right.head) return left.head < right.head;
        const int order = compare_short(left.term, right.term);
        return (order != 0 ? order : compare_short(left.row, right.row)) < 0;
    });
}

/// Sorting all postings costs as much as a few dozen linear searches.
void PendingPostings::find(std::string_view beginning, KeyValueBatch& out) {
    constexpr std::size_t kSearchesBeforeSorting = 32;
    stop_point();
    if (++searches_ == kSearchesBeforeSorting) sort(postings_);
    const auto begins_so = [&](const Posting& posting) {
        return compare_short(posting.term.substr(0, beginning.size()), beginning) == 0;
    };
    std::vector<Posting> found;
    if (searches_ < kSearchesBeforeSorting) {
        std::ranges::copy_if(postings_, std::back_inserter(found), begins_so);
        sort(found);
    } else {
        const auto first = std::ranges::lower_bound(postings_, beginning, {}, &Posting::term);
        found.assign(first, std::find_if_not(first, postings_.end(), begins_so));
    }
    // A key may have been deleted and used again.
    found.erase(std::unique(found.begin(), found.end()), found.end());
    out.clear();
    std::string key, size;
    for (const Posting& posting : found) {
        size.clear();
        append_varint(size, posting.row.size());
        out.add((key = posting.term) += posting.row, size);
    }
    out.finish();
}

}  // namespace aerolith
