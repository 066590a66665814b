#include "features/bm25/corpus_counts.h"

#include <boost/unordered/unordered_flat_map.hpp>

#include "executor/inverted/pending_list_merger.h"
#include "executor/inverted/posting_reader.h"
#include "features/bm25/lexeme_postings.h"
#include "runtime/background_work.h"

namespace aerolith {
namespace {

constexpr std::string_view kDocumentsCounter = "", kLengthCounter("\0", 1);

std::string corpus_counter_key(IndexId storage, std::string_view name) {
    std::string key = posting_prefix(storage, PostingKind::kCount);
    append_sized(key, name);
    return key;
}

KeySpan count_changes_span(IndexId storage) {
    return KeySpan::of_prefix(posting_prefix(storage, PostingKind::kCountChange));
}

void append_corpus_count(std::string& out, std::int64_t count) {
    append_varint(out,
                  static_cast<std::uint64_t>(count) << 1 ^ static_cast<std::uint64_t>(count >> 63));
}

bool take_corpus_count(std::string_view& in, std::int64_t& count) {
    std::uint64_t code = 0;
    if (!take_varint(in, code)) return false;
    count = static_cast<std::int64_t>(code >> 1) ^ -static_cast<std::int64_t>(code & 1);
    return true;
}

/// Calls `visit(name, change)` for each change in the value of a key.
Status each_count_change(std::string_view changes, const auto& visit) {
    std::string_view name;
    for (std::int64_t change = 0; !changes.empty(); visit(name, change))
        if (!take_sized(changes, name) || !take_corpus_count(changes, change))
            return corrupt_postings();
    return {};
}

/// Returns the merged value of the counter at each key.
Result<std::vector<std::int64_t>> read_corpus_counters(const std::vector<std::string>& keys,
                                                       ExecContext& context) {
    const std::vector<std::string_view> views(keys.begin(), keys.end());
    std::vector<std::int64_t> counts(keys.size());
    RowBuffer value;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        TRY(context.eval.check_interrupts());
        if (!TRY(context.transaction.get(context.snapshot, views[i], value, &context.reads(),
                                         std::span(views).subspan(i + 1))))
            continue;
        if (std::string_view bytes = value.view(); !take_corpus_count(bytes, counts[i]))
            return corrupt_postings();
    }
    return counts;
}

Status put_corpus_counter(std::string_view key, std::int64_t count, PutKind kind,
                          Transaction& transaction) {
    std::string value;
    append_corpus_count(value, count);
    return transaction.put(key, value, kind);
}

/// Sums of changes, by the name of the counter.
class CountChanges {
  public:
    void add(std::string_view name, std::int64_t change) {
        const auto [sum, is_new] = sums_.try_emplace(std::string(name), 0);
        sum->second += change;
        if (is_new) bytes_ += name.size() + sizeof *sum;
    }
    bool is_full() const { return bytes_ >= kMaxBytes; }
    /// Removes all sums, and returns those that are not 0.
    auto take() {
        erase_if(sums_, [](const auto& each) { return each.second == 0; });
        bytes_ = 0;
        return std::exchange(sums_, {});
    }

  private:
    static constexpr std::size_t kMaxBytes = 4 << 20;

    boost::unordered_flat_map<std::string, std::int64_t> sums_;
    std::size_t bytes_ = 0;
};

/// Implements PendingListMerger::ChangeMerge. Does nothing while another transaction is merging.
Result<bool> merge_count_changes(IndexId storage, ExecContext& context) {
    constexpr std::size_t kChangesAtOnce = 64, kMaxChanges = 50'000;
    Transaction& transaction = context.transaction;
    if (TRY(transaction.lock_row(corpus_counter_key(storage, kDocumentsCounter),
                                 RowLockMode::kUpdate, WaitPolicy::kSkipLocked)) ==
        LockOutcome::kNotAvailable)
        return false;
    context.snapshot = TRY(transaction.begin_statement());

    CountChanges sums;
    std::vector<std::string> merged;
    bool has_more = true;
    for (const auto changes = TRY(context.scan(count_changes_span(storage), {.reads_all = true}));
         has_more && !sums.is_full() && merged.size() < kMaxChanges;) {
        TRY(context.eval.check_interrupts());
        KeyValueBatch batch;
        TRY(changes->next(batch, kChangesAtOnce));
        has_more = !batch.empty();
        for (std::size_t i = 0; i < batch.size(); ++i) {
            BackgroundWork::maybe_yield();
            TRY(each_count_change(batch.value(i), std::bind_front(&CountChanges::add, &sums)));
            merged.emplace_back(batch.key(i));
        }
    }
    const auto changed = sums.take();
    std::vector<std::string> keys;
    for (const auto& [name, change] : changed) keys.push_back(corpus_counter_key(storage, name));
    const std::vector<std::int64_t> counts = TRY(read_corpus_counters(keys, context));

    for (const std::string& key : merged) TRY(transaction.erase(key));
    auto change = changed.begin();
    for (std::size_t i = 0; i < keys.size(); ++i, ++change) {
        BackgroundWork::maybe_yield();
        const std::int64_t count = counts[i] + change->second;
        const PutKind kind = counts[i] == 0 ? PutKind::kInsertNew : PutKind::kReplace;
        TRY(count == 0 ? transaction.erase(keys[i])
                       : put_corpus_counter(keys[i], count, kind, transaction));
    }
    return has_more;
}

/// No other session can see a temporary table, so its changes stay until REINDEX.
void request_count_merge(const RelationDescriptor& table, IndexId storage, std::size_t bytes,
                         ExecContext& context) {
    if (context.node.pending_lists && !table.temporary)
        context.node.pending_lists->request_merge({context.session.database, table.oid, storage},
                                                  bytes, merge_count_changes);
}

class CountChangeWriter final : public PostingObserver {
  public:
    CountChangeWriter(const IndexedTable& table, const IndexDescriptor& index)
        : table_(table.format.table()), index_(index), context_(table.context) {}

    Status change(const TermList& before, const TermList& after) override {
        add(before, -1);
        add(after, 1);
        return changes_.is_full() ? flush() : Status();
    }

    Status flush() override {
        std::string value;
        for (const auto& [name, change] : changes_.take()) {
            append_sized(value, name);
            append_corpus_count(value, change);
        }
        if (value.empty()) return {};
        std::string key = posting_prefix(index_.storage, PostingKind::kCountChange);
        append_big(key, static_cast<std::uint64_t>(TRY(context_.node.row_ids.next_row_ids(1))));
        if (index_.valid) request_count_merge(table_, index_.storage, value.size(), context_);
        return context_.transaction.put(key, value, PutKind::kInsertNew);
    }

  private:
    void add(const TermList& terms, std::int64_t sign) {
        if (terms.size() == 0) return;
        changes_.add(kLengthCounter, sign * document_length_of_row(terms.row));
        for (std::size_t i = 0; i < terms.size(); ++i) changes_.add(lexeme_of_term(terms[i]), sign);
    }

    const RelationDescriptor& table_;
    const IndexDescriptor& index_;
    ExecContext& context_;
    CountChanges changes_;
};

}  // namespace

Status add_corpus_counts(const RelationDescriptor& table, const IndexDescriptor& index,
                         std::span<const std::string> lexemes, CorpusCounts& counts,
                         ExecContext& context) {
    boost::unordered_flat_map<std::string_view, std::int64_t*, std::hash<std::string_view>> wanted;
    wanted.emplace(kDocumentsCounter, &counts.documents);
    wanted.emplace(kLengthCounter, &counts.total_length);
    for (std::size_t i = 0; i < lexemes.size(); ++i)
        wanted.emplace(lexemes[i], &counts.document_frequencies[i]);

    std::vector<std::string> keys;
    for (const auto& [name, count] : wanted)
        keys.push_back(corpus_counter_key(index.storage, name));
    const std::vector<std::int64_t> merged = TRY(read_corpus_counters(keys, context));
    auto next = merged.begin();
    for (const auto& [name, count] : wanted) *count += *next++;

    const auto add = [&](std::string_view name, std::int64_t change) {
        if (const auto found = wanted.find(name); found != wanted.end()) *found->second += change;
    };
    const auto changes = TRY(context.scan(count_changes_span(index.storage), {.reads_all = true}));
    std::size_t bytes = 0;
    KeyValueBatch batch;
    do {
        TRY(context.eval.check_interrupts());
        TRY(changes->next(batch, kVectorSize));
        for (std::size_t i = 0; i < batch.size(); ++i) {
            TRY(each_count_change(batch.value(i), add));
            bytes += batch.value(i).size();
        }
    } while (!batch.empty());
    counts.indexes.insert(index.storage);
    // The merges that the writers requested may have run before they committed.
    if (bytes > 0) request_count_merge(table, index.storage, bytes, context);
    return {};
}

std::unique_ptr<IndexWriter> make_bm25_writer(const IndexedTable& table,
                                              const IndexDescriptor& index) {
    return make_observed_writer(table, index, std::make_unique<CountChangeWriter>(table, index));
}

Status count_built_postings(IndexId storage, ExecContext& context) {
    TRY(erase_postings(count_changes_span(storage), context));
    TRY(erase_postings(KeySpan::of_prefix(posting_prefix(storage, PostingKind::kCount)), context));
    PostingParts index = TRY(PostingParts::read(storage, context));
    std::erase_if(index.parts, [](const PostingPart& part) { return part.is_tail; });
    ASSERT(index.parts.size() <= 1);
    if (index.parts.empty()) return {};
    const auto put = [&](std::string_view name, std::int64_t count) {
        return count == 0 ? Status()
                          : put_corpus_counter(corpus_counter_key(storage, name), count,
                                               PutKind::kInsertNew, context.transaction);
    };
    std::string lexeme;
    std::int64_t documents = 0, total_length = 0;
    for (PostingReader postings(index.parts[0], "", context); TRY(postings.next()); ++documents) {
        if (const std::string_view next = lexeme_of_term(postings.term()); next != lexeme) {
            TRY(put(lexeme, std::exchange(documents, 0)));
            lexeme = next;
        }
        if (lexeme.empty()) total_length += document_length_of_row(postings.row());
    }
    TRY(put(lexeme, documents));
    return put(kLengthCounter, total_length);
}

}  // namespace aerolith
