#include "ddl/indexes/table_terms.h"

#include "executor/inverted/row_terms.h"

namespace aerolith {
namespace {

class TermGatherer final : public IndexRowConsumer {
  public:
    TermGatherer(const IndexedTable& table, const IndexDescriptor& index, RunBuilder& run)
        : terms_(table, index), run_(run) {}

    Status add(const IndexedRow& row) override {
        TRY(terms_.read(row, list_));
        return run_.add(list_, posted_row(row.key));
    }
    void end_part() override { run_.end_piece(); }

  private:
    RowTerms terms_;
    TermList list_;
    RunBuilder& run_;
};

}  // namespace

Result<std::unique_ptr<RunBuilder>> gather_terms(const RelationPtr& table,
                                                 const IndexDescriptor& index,
                                                 const Snapshot& snapshot,
                                                 StatementContext& context, Job& job,
                                                 const std::optional<KeySpan>& only) {
    std::deque<RunBuilder> runs;
    const auto overflow = std::make_shared<SortedBatches>(context.transaction().spill_space(),
                                                          context.cancel_token());
    const KeySpan span = only.value_or(KeySpan::of_prefix(index_prefix(table->storage)));
    TRY(gather_rows(table, index, span, snapshot, context, job,
                    [&](const IndexedTable& indexed, std::size_t threads) {
                        runs.emplace_back(RunBuilder::memory_of(context.eval(), threads), overflow,
                                          threads);
                        return std::make_unique<TermGatherer>(indexed, index, runs.back());
                    }));
    auto all = std::make_unique<RunBuilder>(0, overflow);
    for (RunBuilder& run : runs) all->add(std::move(run));
    return all;
}

}  // namespace aerolith
