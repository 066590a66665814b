#include "executor/bitmap/searched_rows.h"

#include "common/short_bytes.h"
#include "executor/expression/evaluator.h"
#include "executor/inverted/row_terms.h"
#include "executor/inverted/term_rows.h"
#include "executor/operators/key_range.h"
#include "executor/rows/entry_rows.h"
#include "executor/rows/table_format.h"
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

bool has_prefix(const TermQuery& query) {
    return query.kind == TermQuery::Kind::kPrefix || std::ranges::any_of(query.parts, has_prefix);
}

}  // namespace

SearchedRows::SearchedRows(const PhysicalScan& scan, ExecContext& context)
    : scan_(scan),
      context_(context),
      prefix_(index_prefix(scan.table->storage)),
      room_(context.work_mem_bytes) {}

Result<std::unique_ptr<SearchedRows>> SearchedRows::open(const PhysicalScan& scan,
                                                         ExecContext& context) {
    constexpr std::size_t kManyTerms = 64;
    std::unique_ptr<SearchedRows> rows(new SearchedRows(scan, context));
    rows->rows_ = TRY(rows->open_part(scan.search->rows));
    rows->are_all_ = !rows->rows_;
    if (scan.search->rows.kind != RowSearch::Kind::kTerms) return rows;
    const auto& [query, index] = rows->terms_.front();
    const Timestamp without_runs =
        may_have_reused_keys(*scan.table, context) ? context.snapshot.timestamp : kAlways;
    if (query.is_exact) rows->exact_through_ = index.exact_through.value_or(without_runs);
    rows->is_costly_ = scan.search->is_costly || query.parts.size() > kManyTerms;
    return rows;
}

Result<std::unique_ptr<SearchedRows>> SearchedRows::narrowed(TermQuery more) const {
    std::unique_ptr<SearchedRows> rows(new SearchedRows(scan_, context_));
    more.require(terms_.front().query);
    Terms& terms = rows->terms_.emplace_back(std::move(more), terms_.front().index);
    rows->rows_ = TRY(open_term_rows(terms.query, terms.index, rows->room_, context_));
    rows->exact_through_ = exact_through_;
    rows->is_costly_ = is_costly_;
    return rows;
}

const PostingParts* SearchedRows::index_to_narrow() const {
    return are_all_ || has_prefix(terms_.front().query) ? nullptr : &terms_.front().index;
}

Result<RowCursorPtr> SearchedRows::open_part(const RowSearch& search) {
    if (search.kind == RowSearch::Kind::kRange) return open_range(*search.range);
    if (search.kind == RowSearch::Kind::kTerms) {
        TermQuery query = TRY(term_query_of(search.terms, context_));
        PostingParts index =
            TRY(PostingParts::read(search.index->storage, context_.transaction, context_.snapshot));
        Terms& terms = terms_.emplace_back(std::move(query), std::move(index));
        return open_term_rows(terms.query, terms.index, room_, context_);
    }
    std::vector<RowCursorPtr> parts;
    for (const RowSearch& part : search.parts) {
        parts.push_back(TRY(open_part(part)));
        if (search.kind == RowSearch::Kind::kAny && !parts.back()) break;
    }
    return search.kind == RowSearch::Kind::kAll ? common_rows(std::move(parts))
                                                : united_rows(std::move(parts));
}

Result<RowCursorPtr> SearchedRows::open_range(const PhysicalScan& range) {
    const TableFormatPtr format = table_format(range.table);
    auto rows = std::make_unique<GatheredRows>();
    std::size_t left = room_;
    KeyValueBatch batch;
    EntryRows entry_rows(*format, context_);
    std::vector<std::string> keys;
    for (KeySpan& span : TRY(key_spans(range, context_))) {
        const auto entries = TRY(context_.transaction.scan(context_.snapshot, std::move(span)));
        do {
            TRY(context_.eval.check_interrupts());
            TRY(entries->next(batch, kVectorSize));
            keys.clear();
            for (std::size_t i = 0; i < batch.size(); ++i) {
                if (range.index)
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

Result<std::span<const std::string_view>> SearchedRows::read(const KeySpan& span,
                                                             std::size_t most) {
    // The end of the table has another prefix, and ends no row.
    const bool has_end = span.end.starts_with(prefix_);
    const std::string_view first = posted_row(span.start),
                           end = has_end ? posted_row(span.end) : "";
    if (position_ < first) position_ = first;
    bytes_.clear();
    ends_.clear();
    while (rows_ && ends_.size() < most) {
        if (!TRY(rows_->seek(position_))) {
            rows_.reset();
            break;
        }
        const std::string_view row = rows_->row();
        if (has_end && compare_short(row, end) >= 0) break;
        (bytes_ += prefix_) += row;
        ends_.push_back(bytes_.size());
        // The least above it.
        position_.resize(row.size() + 1);
        position_[row.copy(position_.data(), row.size())] = '\0';
    }
    keys_.clear();
    for (std::size_t begin = 0; std::size_t key_end : ends_)
        keys_.emplace_back(bytes_.data() + std::exchange(begin, key_end), bytes_.data() + key_end);
    return std::span<const std::string_view>(keys_);
}

}  // namespace aerolith
