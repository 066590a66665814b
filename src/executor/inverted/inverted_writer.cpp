#include "executor/inverted/inverted_writer.h"

#include <charconv>

#include "executor/inverted/posting_keys.h"
#include "executor/inverted/row_terms.h"
#include "executor/inverted/run_builder.h"
#include "executor/operators/lookup_ahead.h"
#include "planner/physical/division.h"

namespace aerolith {
namespace {

class InvertedWriter final : public IndexWriter {
  public:
    InvertedWriter(const IndexedTable& table, const IndexDescriptor& index)
        : context_(table.context),
          index_(index),
          is_away_(may_be_away(table.format.table())),
          terms_(table, index),
          tail_(index.storage, table.context.transaction) {}

    Status change(const IndexedRow* before, const IndexedRow* after) override {
        if (loaded_rows_ && ++*loaded_rows_ > kRowsBeforeGathering) return gather(*after);
        const bool stays = before && after && before->key == after->key;
        if (stays && terms_.are_alike(*before, *after)) return {};
        const Terms had = TRY(sorted_terms(before, old_terms_));
        const Terms has = TRY(sorted_terms(after, new_terms_));
        // What is only in a run is not erased. To look costs less than to erase, but at another
        // node; and a row with one posting in the tail mostly has all there.
        bool erases_all = is_away_;
        for (std::string_view term : had) {
            if (stays && std::ranges::binary_search(has, term)) continue;
            erases_all = erases_all || TRY(tail_.has(term, posted_row(before->key)));
            if (erases_all) TRY(tail_.erase(term, posted_row(before->key)));
        }
        for (std::string_view term : has) {
            if (!stays || !std::ranges::binary_search(had, term))
                TRY(tail_.add(term, posted_row(after->key)));
        }
        return {};
    }

    void begin_load() override { loaded_rows_ = 0; }

    Status end_load() override {
        loaded_rows_.reset();
        const std::unique_ptr<RunBuilder> gathered = std::move(gathered_);
        if (!gathered) return {};
        constexpr double kBytesInTail = 64;
        if (static_cast<double>(gathered->postings()) * kBytesInTail <= pending_limit())
            return gathered->write_tail(index_.storage, context_.transaction);
        return gathered->write_run(index_.storage, context_.snapshot.timestamp, context_);
    }

  private:
    using Terms = std::vector<std::string_view>;
    static constexpr std::size_t kRowsBeforeGathering = 16;

    Result<Terms> sorted_terms(const IndexedRow* row, TermList& list) {
        if (!row) return Terms();
        TRY(terms_.read(*row, list));
        return list.sorted();
    }

    Status gather(const IndexedRow& row) {
        if (!gathered_)
            gathered_ = std::make_unique<RunBuilder>(RunBuilder::memory_of(context_.eval));
        TRY(terms_.read(row, new_terms_));
        gathered_->add(new_terms_, posted_row(row.key));
        return {};
    }

    /// In bytes: the index's own, else the session's.
    double pending_limit() const {
        constexpr std::string_view kName = "gin_pending_list_limit";
        for (std::string_view option : index_.options) {
            if (!option.starts_with(kName)) continue;
            double kilobytes = 0;
            std::from_chars(option.begin() + kName.size() + 1, option.end(), kilobytes);
            return kilobytes * 1024;
        }
        return number_setting(context_.eval, kName);
    }

    ExecContext& context_;
    const IndexDescriptor& index_;
    const bool is_away_;
    RowTerms terms_;
    TailWriter tail_;
    TermList old_terms_, new_terms_;
    std::optional<std::size_t> loaded_rows_;  // during a load
    std::unique_ptr<RunBuilder> gathered_;
};

}  // namespace

std::unique_ptr<IndexWriter> make_inverted_writer(const IndexedTable& table,
                                                  const IndexDescriptor& index) {
    return std::make_unique<InvertedWriter>(table, index);
}

}  // namespace aerolith
