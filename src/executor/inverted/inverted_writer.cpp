#include "executor/inverted/inverted_writer.h"

#include <charconv>

#include "executor/inverted/pending_list.h"
#include "executor/inverted/pending_list_merger.h"
#include "executor/inverted/posting_keys.h"
#include "executor/inverted/row_terms.h"
#include "executor/inverted/run_builder.h"
#include "executor/rows/temporary_writes.h"
#include "txn/session_slot.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

class InvertedWriter final : public IndexWriter {
  public:
    InvertedWriter(const IndexedTable& table, const IndexDescriptor& index,
                   std::unique_ptr<PostingObserver> observer)
        : context_(table.context),
          index_(index),
          table_(table.format.table()),
          terms_(table, index),
          tail_(index.storage, table.context.transaction),
          observer_(std::move(observer)) {}

    Status change(const IndexedRow* before, const IndexedRow* after) override {
        if (loaded_rows_ && ++*loaded_rows_ > kRowsBeforeGathering) return gather(*after);
        if (before && after && before->key == after->key && terms_.are_alike(*before, *after))
            return {};
        TRY(read_terms(before, old_terms_));
        TRY(read_terms(after, new_terms_));
        TRY(report_change());
        if (!before && TRY(add_pending(new_terms_.row))) return {};
        const bool stays = old_terms_.row == new_terms_.row;
        const TemporaryWrites allowed(context_.transaction, table_);
        const Terms had = old_terms_.sorted(), has = new_terms_.sorted();
        // Postings that are only in a run are not erased. Checking the tail is cheaper than erasing, unless the table
        // is remote. A row with one posting in the tail usually has all of them there.
        bool erases_all = false;
        for (std::string_view term : had) {
            if (stays && std::ranges::binary_search(has, term)) continue;
            erases_all = erases_all || TRY(tail_.may_have(term, old_terms_.row));
            if (erases_all) TRY(tail_.erase(term, old_terms_.row));
        }
        for (std::string_view term : has) {
            if (!stays || !std::ranges::binary_search(had, term))
                TRY(tail_.add(term, new_terms_.row));
        }
        return {};
    }

    void begin_load() override { loaded_rows_ = 0; }

    Status end_load() override {
        loaded_rows_.reset();
        const std::unique_ptr<RunBuilder> gathered = std::move(gathered_);
        if (!gathered && !observer_) return {};
        const TemporaryWrites allowed(context_.transaction, table_);
        if (observer_) TRY(observer_->flush());
        if (!gathered) return {};
        constexpr double kBytesInTail = 64;
        if (static_cast<double>(gathered->postings()) * kBytesInTail <= pending_limit())
            return gathered->write_tail(index_.storage, context_.transaction);
        return gathered->write_run(index_.storage, context_.snapshot.timestamp, context_);
    }

  private:
    using Terms = std::vector<std::string_view>;
    static constexpr std::size_t kRowsBeforeGathering = 16;

    Status read_terms(const IndexedRow* row, TermList& list) {
        list.clear();
        return row ? terms_.read(*row, list) : Status();
    }

    Status report_change() {
        if (!observer_) return {};
        const TemporaryWrites allowed(context_.transaction, table_);
        TRY(observer_->change(old_terms_, new_terms_));
        return loaded_rows_ ? Status() : observer_->flush();
    }

    /// Every search reads the whole pending list, so SERIALIZABLE writers would all conflict.
    bool may_pend() const {
        const std::string_view fast = option("fastupdate");
        return context_.node.pending_lists && index_.valid && !table_.temporary &&
               context_.transaction.isolation() != IsolationLevel::kSerializable &&
               (fast.empty() || parse_boolean_word(fast).value_or(true));
    }

    /// Adds new_terms_ to the pending list. Returns false if they must go to the tail instead.
    Result<bool> add_pending(std::string_view row) {
        constexpr double kBytesOfPosting = 16;
        if (new_terms_.size() == 0 || !may_pend()) return false;
        const auto most = static_cast<std::size_t>(pending_limit() / kBytesOfPosting);
        if (!context_.node.pending_lists->admits(
                {context_.session.database, table_.oid, index_.storage}, new_terms_.size(), most))
            return false;
        const auto epoch = TRY(PendingState::open_epoch(index_.storage, context_.transaction));
        if (epoch) TRY(put_pending(index_.storage, *epoch, row, new_terms_, context_));
        return epoch.has_value();
    }

    Status gather(const IndexedRow& row) {
        if (!gathered_)
            gathered_ = std::make_unique<RunBuilder>(
                RunBuilder::memory_of(context_.eval),
                std::make_shared<SortedBatches>(context_.transaction.spill_space(),
                                                context_.transaction.session().cancel()));
        old_terms_.clear();
        TRY(terms_.read(row, new_terms_));
        TRY(report_change());
        return gathered_->add(new_terms_, new_terms_.row);
    }

    /// Returns an empty string if the option is not set.
    std::string_view option(std::string_view name) const {
        for (std::string_view each : index_.options)
            if (each.substr(0, each.find('=')) == name) return each.substr(name.size() + 1);
        return {};
    }

    /// Returns the index's gin_pending_list_limit in bytes, or else the session's.
    double pending_limit() const {
        const std::string_view own = option("gin_pending_list_limit");
        if (own.empty()) return static_cast<double>(context_.settings.pending_list_bytes);
        double kilobytes = 0;
        std::from_chars(own.begin(), own.end(), kilobytes);
        return kilobytes * 1024;
    }

    ExecContext& context_;
    const IndexDescriptor& index_;
    const RelationDescriptor& table_;
    RowTerms terms_;
    TailWriter tail_;
    const std::unique_ptr<PostingObserver> observer_;  // may be null
    TermList old_terms_, new_terms_;
    std::optional<std::size_t> loaded_rows_;  // during a load
    std::unique_ptr<RunBuilder> gathered_;
};

}  // namespace

std::unique_ptr<IndexWriter> make_inverted_writer(const IndexedTable& table,
                                                  const IndexDescriptor& index) {
    return make_observed_writer(table, index, nullptr);
}

std::unique_ptr<IndexWriter> make_observed_writer(const IndexedTable& table,
                                                  const IndexDescriptor& index,
                                                  std::unique_ptr<PostingObserver> observer) {
    return std::make_unique<InvertedWriter>(table, index, std::move(observer));
}

}  // namespace aerolith
