#include "executor/bitmap/index_search_result.h"

#include "catalog/index_methods.h"
#include "common/short_bytes.h"
#include "executor/expression/evaluator.h"
#include "executor/inverted/row_terms.h"
#include "executor/inverted/term_rows.h"
#include "executor/operators/key_range.h"
#include "executor/rows/entry_rows.h"
#include "executor/rows/stale_entries.h"
#include "executor/rows/table_format.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

Result<TermQuery> query_of_operand(const TermCondition& condition, const Value& operand,
                                   EvalContext& eval) {
    const auto query_of = [&, op = *condition.op](Oid type, Datum value) -> Result<TermQuery> {
        std::string key;
        if (op.query)
            return op.query(
                term_input(op.comparison != OperatorSpec::Kind::kOther, type, value, key));
        return op.query_at(value.as<std::string_view>(),
                           std::stod(TRY(eval.setting(op.threshold, false))));
    };
    if (operand.is_null()) return TermQuery::no_rows();
    if (!condition.any) return query_of(operand.type().oid, operand.datum());
    TermQuery query = TermQuery::no_rows();
    const ArrayView operands(operand.as<std::string_view>());
    for (ArrayView::Cursor one = operands.elements(); one.next();)
        if (!one.is_null()) query.allow(TRY(query_of(operands.element_type(), one.datum())));
    return query;
}

/// Builds the query from the current parameter values.
Result<TermQuery> term_query_of(const TermCondition& condition, ExecContext& context) {
    if (condition.op) {
        const Value operand = TRY(evaluate_scalar(*condition.operand, context));
        TermQuery query = TRY(query_of_operand(condition, operand, context.eval));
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

/// Simplifies `query` for rows that are known to have `term`.
TermQuery given_term(TermQuery query, const std::string& term) {
    if (query.kind == TermQuery::Kind::kTerm)
        return query.term == term ? TermQuery::all_rows() : query;
    const bool needs_all = query.kind == TermQuery::Kind::kAnd;
    TermQuery rest = needs_all ? TermQuery::all_rows() : TermQuery::no_rows();
    for (TermQuery& part : query.parts) {
        TermQuery left = given_term(std::move(part), term);
        needs_all ? rest.require(std::move(left)) : rest.allow(std::move(left));
    }
    return rest;
}

}  // namespace

IndexSearchResult::IndexSearchResult(const PhysicalScan& scan, ExecContext& context)
    : scan_(scan),
      context_(context),
      keys_(index_prefix(scan.table->storage)),
      room_(context.settings.work_mem_bytes),
      kept_{context.settings.hash_mem_bytes} {}

Result<std::unique_ptr<IndexSearchResult>> IndexSearchResult::open(const PhysicalScan& scan,
                                                                   ExecContext& context) {
    constexpr std::size_t kManyTerms = 64;
    std::unique_ptr<IndexSearchResult> rows(new IndexSearchResult(scan, context));
    rows->rows_ = TRY(rows->open_part(scan.search->rows));
    rows->are_all_ = !rows->rows_;
    if (scan.search->rows.kind != RowSearch::Kind::kTerms) return rows;
    const auto& [query, index] = rows->terms_.front();
    const Timestamp without_runs =
        may_have_reused_keys(*scan.table, context) ? context.snapshot.timestamp : kAlways;
    // If the terms of a row can change, the index can still have those of a deleted row with its key.
    if (query.is_exact && !keys_may_change(*scan.search->rows.index))
        rows->exact_through_ = index.exact_through.value_or(without_runs);
    rows->is_costly_ = scan.search->is_costly || query.parts.size() > kManyTerms;
    return rows;
}

Result<std::unique_ptr<IndexSearchResult>> IndexSearchResult::narrowed(
    std::span<const ExtraTerm> more) {
    std::unique_ptr<IndexSearchResult> rows(new IndexSearchResult(scan_, context_));
    TermQuery query = TermQuery::all_rows(), rest = terms_.front().query;
    for (const ExtraTerm& further : more) {
        query.require(TermQuery::of(further.term));
        rest = given_term(std::move(rest), further.implied);
    }
    query.require(std::move(rest));
    Terms& terms = rows->terms_.emplace_back(std::move(query), terms_.front().index);
    rows->rows_ =
        TRY(open_term_rows(terms.query, terms.index, *scan_.table, rows->room_, context_, &kept_));
    rows->exact_through_ = exact_through_;
    rows->is_costly_ = is_costly_;
    return rows;
}

const PostingParts* IndexSearchResult::index_to_narrow() const {
    return are_all_ || needs_row_keys(terms_.front().query) ? nullptr : &terms_.front().index;
}

Result<RowCursorPtr> IndexSearchResult::open_part(const RowSearch& search) {
    if (search.parts.empty())
        return (search.index ? kind_of(*search.index).search : open_range)(search, *this);
    std::vector<RowCursorPtr> parts;
    for (const RowSearch& part : search.parts) {
        parts.push_back(TRY(open_part(part)));
        if (search.kind == RowSearch::Kind::kAny && !parts.back()) break;
    }
    return search.kind == RowSearch::Kind::kAll ? intersect_cursors(std::move(parts))
                                                : union_cursors(std::move(parts));
}

Result<RowCursorPtr> IndexSearchResult::open_terms(const RowSearch& search,
                                                   IndexSearchResult& result) {
    ExecContext& context = result.context_;
    TermQuery query = TRY(term_query_of(search.terms, context));
    PostingParts index = TRY(PostingParts::read(search.index->storage, context));
    Terms& terms = result.terms_.emplace_back(std::move(query), std::move(index));
    return open_term_rows(terms.query, terms.index, *result.scan_.table, result.room_, context);
}

Result<RowCursorPtr> IndexSearchResult::open_range(const RowSearch& search,
                                                   IndexSearchResult& result) {
    return result.open_entries(search.index, TRY(key_spans(*search.range, result.context_)));
}

Result<RowCursorPtr> IndexSearchResult::open_entries(const IndexDescriptor* index,
                                                     std::vector<KeySpan> spans) {
    const TableFormatPtr format = table_format(scan_.table);
    auto rows = std::make_unique<SortedRowBuffer>();
    std::size_t left = room_;
    KeyValueBatch batch;
    EntryRows entry_rows(*format, context_);
    std::vector<std::string> keys;
    for (auto span = spans.begin(); span != spans.end(); ++span) {
        const auto entries =
            TRY(context_.scan(*span, {.next_spans = {span + 1, spans.end()}, .reads_all = true}));
        do {
            TRY(context_.eval.check_interrupts());
            TRY(entries->next(batch, kVectorSize));
            keys.clear();
            for (std::size_t i = 0; i < batch.size(); ++i) {
                if (index)
                    TRY(entry_rows.append(batch.key(i), batch.value(i), keys));
                else
                    keys.emplace_back(batch.key(i));
            }
            for (const std::string& key : keys)
                if (!rows->add(posted_row(key), left)) return RowCursorPtr();
        } while (!batch.empty());
    }
    room_ = left;
    return RowCursorPtr(std::move(rows));
}

Result<std::span<const std::string_view>> IndexSearchResult::read(const KeySpan& span,
                                                                  std::size_t most) {
    // The end key of the whole table has a different prefix and excludes no row.
    const std::optional<std::string_view> end =
        span.end.starts_with(keys_.prefix()) ? std::optional(posted_row(span.end)) : std::nullopt;
    if (position_ < posted_row(span.start)) position_ = posted_row(span.start);
    keys_.clear();
    if (rows_ && !TRY(rows_->read(position_, end, most, keys_))) rows_.reset();
    return keys_.keys();
}

}  // namespace aerolith
