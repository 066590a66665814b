#include "executor/inverted/inverted_scan.h"

#include "executor/expression/evaluator.h"
#include "executor/inverted/named_rows.h"
#include "executor/operators/lookup_ahead.h"
#include "executor/rows/table_format.h"
#include "planner/physical/term_search.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

Result<TermQuery> query_of_operand(const TermCondition& condition, const Value& operand) {
    if (operand.is_null()) return TermQuery::no_rows();
    if (!condition.any) return condition.op->query(operand.as<std::string_view>());
    TermQuery query = TermQuery::no_rows();
    const ArrayView operands(operand.as<std::string_view>());
    for (ArrayView::Cursor one = operands.elements(); one.next();)
        if (!one.is_null())
            query.allow(TRY(condition.op->query(one.datum().as<std::string_view>())));
    return query;
}

/// With the parameters of the moment.
Result<TermQuery> term_query_of(const TermCondition& condition, ExecContext& context) {
    if (condition.op) {
        const Value operand = TRY(evaluate_scalar(*condition.operand, context));
        TermQuery query = TRY(query_of_operand(condition, operand));
        query.set_column(condition.column);
        return query;
    }
    TermQuery query = condition.any ? TermQuery::no_rows() : TermQuery::all_rows();
    query.is_exact = condition.is_whole;
    for (const TermCondition& part : condition.parts) {
        TermQuery of_part = TRY(term_query_of(part, context));
        condition.any ? query.allow(std::move(of_part)) : query.require(std::move(of_part));
    }
    return query;
}

class InvertedScan final : public Operator {
  public:
    InvertedScan(const PhysicalScan& node, ExecContext& context)
        : node_(node),
          format_(table_format(node.table)),
          filter_(node.filter, context),
          other_conditions_(node.search->other_conditions, context),
          context_(context) {}

    Status run(PushTarget& target) override {
        Transaction& transaction = context_.transaction;
        TermQuery query = TRY(term_query_of(node_.search->condition, context_));
        const PostingParts index =
            TRY(PostingParts::read(node_.index->storage, transaction, context_.snapshot));
        std::unique_ptr<ScanCursor> rows;
        if (RowCursorPtr names = TRY(open_row_cursor(query, index, context_)))
            rows = std::make_unique<NamedRows>(*node_.table, std::move(names), context_);
        else
            rows = TRY(transaction.scan(context_.snapshot,
                                        KeySpan::of_prefix(index_prefix(node_.table->storage))));
        // The first batch is small: most scans that stop early stop there.
        for (std::size_t wanted = 64;; wanted = std::min(kVectorSize, wanted * 8)) {
            TRY(context_.eval.check_interrupts());
            TRY(rows->next(batch_, wanted));
            if (batch_.empty() || !TRY(push_batch(query, index, target))) return {};
        }
    }

  private:
    /// false: the target wants no more.
    Result<bool> push_batch(const TermQuery& query, const PostingParts& index, PushTarget& target) {
        Chunk chunk;
        TRY(format_->decode(batch_.keys(), batch_.values(), batch_.size(), node_.output,
                            node_.types, chunk));
        if (query.is_exact && !index.exact_through) return other_conditions_.push(chunk, target);
        constexpr std::size_t kManyTerms = 64;
        const bool is_costly = node_.search->is_costly || query.parts.size() > kManyTerms;
        if (!query.is_exact || !is_costly || may_be_away(*node_.table))
            return filter_.push(chunk, target);
        // Rows that have not been written since the runs were need not be asked again.
        const Timestamp through = std::min(*index.exact_through, context_.snapshot.timestamp);
        std::vector<bool> is_sure;
        for (std::size_t i = 0; i < batch_.size(); ++i) {
            const LatestVersion latest = TRY(context_.transaction.latest(batch_.key(i), row_));
            is_sure.push_back(latest.source == LatestVersion::Source::kCommitted &&
                              latest.commit <= through);
        }
        for (std::uint32_t at = 0; at < is_sure.size();) {
            const bool are_sure = is_sure[at];
            auto alike = std::make_shared<Selection>();
            while (at < is_sure.size() && is_sure[at] == are_sure) alike->push_back(at++);
            Chunk some = chunk;
            some.select(alike);
            if (!TRY((are_sure ? other_conditions_ : filter_).push(some, target))) return false;
        }
        return true;
    }

    const PhysicalScan& node_;
    TableFormatPtr format_;
    Predicate filter_, other_conditions_;
    ExecContext& context_;
    KeyValueBatch batch_;
    RowBuffer row_;
};

}  // namespace

OperatorPtr make_inverted_scan(const PhysicalScan& node, ExecContext& context) {
    return std::make_unique<InvertedScan>(node, context);
}

}  // namespace aerolith
