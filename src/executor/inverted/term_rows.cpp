#include "executor/inverted/term_rows.h"

#include "common/short_bytes.h"
#include "executor/inverted/numbered_rows.h"
#include "executor/inverted/posting_reader.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

/// The rows of one term in one index component.
class TermRows final : public RowCursor {
  public:
    TermRows(const PostingPart& part, std::string_view term, ExecContext& context)
        : reader_(part, term, context) {}

    Result<bool> seek(std::string_view row) override {
        if (!row_.empty() && compare_short(row_, row) >= 0) return true;
        Result<bool> found = reader_.next_from(row);
        row_ = reader_.row();
        return found;
    }

  private:
    PostingReader reader_;
};

struct CursorMaker {
    /// Collects the rows of all terms that start with `prefix`.
    Result<RowCursorPtr> gather(std::string_view prefix) {
        auto rows = std::make_unique<SortedRowBuffer>();
        std::size_t left = room;
        for (const PostingPart& part : index.parts) {
            for (PostingReader postings(part, prefix, context); TRY(postings.next());) {
                if (rows->add(postings.row(), left)) continue;
                is_whole = false;
                return RowCursorPtr();
            }
        }
        room = left;
        return RowCursorPtr(std::move(rows));
    }

    Result<RowCursorPtr> make(const TermQuery& query) {
        TRY(check_stack_depth());
        using Kind = TermQuery::Kind;
        if (query.kind == Kind::kPrefix) return gather(query.term);
        std::vector<RowCursorPtr> parts;
        if (query.kind == Kind::kTerm) {
            for (const PostingPart& part : index.parts)
                parts.push_back(std::make_unique<TermRows>(part, query.term, context));
        }
        for (const TermQuery& part : query.parts) parts.push_back(TRY(make(part)));
        if (query.kind == Kind::kAtLeast) return rows_of_at_least(query.minimum, std::move(parts));
        return query.kind == Kind::kAnd ? intersect_cursors(std::move(parts))
                                        : union_cursors(std::move(parts));
    }

    const PostingParts& index;
    std::size_t& room;
    ExecContext& context;
    bool is_whole = true;
};

}  // namespace

bool needs_row_keys(const TermQuery& query) {
    return query.kind == TermQuery::Kind::kPrefix || query.kind == TermQuery::Kind::kAtLeast ||
           std::ranges::any_of(query.parts, needs_row_keys);
}

Result<RowCursorPtr> open_term_rows(TermQuery& query, const PostingParts& index,
                                    const RelationDescriptor& table, std::size_t& room,
                                    ExecContext& context, PostingListCache* kept) {
    const std::size_t width = row_number_bytes(table);
    if (width > 0 && !query.is_all_rows() && !query.is_no_rows() && !needs_row_keys(query))
        return open_numbered_rows(query, index, width, kept, context);
    CursorMaker maker{index, room, context};
    RowCursorPtr rows = TRY(maker.make(query));
    query.is_exact &= maker.is_whole;
    return rows;
}

}  // namespace aerolith
