#pragma once

#include <list>

#include "executor/context.h"
#include "executor/inverted/numbered_rows.h"
#include "executor/inverted/posting_keys.h"
#include "executor/inverted/row_cursor.h"
#include "planner/physical/row_search.h"

namespace aerolith {

/// The keys of the rows that a bitmap scan's index search matches, for the current parameter values. If the keys would
/// have to be sorted in more than work_mem, the result degrades to all rows of the table.
class IndexSearchResult {
  public:
    /// An additional index term that narrows a search.
    struct ExtraTerm {
        std::string term;
        std::string implied;  ///< every row that has `term` also has this term
    };

    static Result<std::unique_ptr<IndexSearchResult>> open(const PhysicalScan& scan,
                                                           ExecContext& context);
    /// Returns the subset of the rows that also have the terms `more`. This object must outlive the result. REQUIRES:
    /// the search consists of inverted-index terms only.
    Result<std::unique_ptr<IndexSearchResult>> narrowed(std::span<const ExtraTerm> more);
    /// Returns the inverted index if narrowed() is cheap, otherwise nullptr.
    /// REQUIRES: the search consists of inverted-index terms only.
    const PostingParts* index_to_narrow() const;

    static constexpr Timestamp kAlways{UINT64_MAX};

    /// Returns true if the search does not restrict the rows, so the whole table must be scanned.
    bool are_all() const { return are_all_; }
    /// Returns a timestamp such that matched rows last written at or before it need no recheck of the index conditions.
    /// Returns nullopt if every row must be rechecked.
    std::optional<Timestamp> exact_through() const { return exact_through_; }
    /// Returns true if rechecking the index conditions is expensive.
    bool is_costly() const { return is_costly_; }

    /// Returns the next keys in `span`, at most `most`. They are valid until the next call.
    /// REQUIRES: !are_all(), and `span` is the span of the previous call or comes after it.
    Result<std::span<const std::string_view>> read(const KeySpan& span, std::size_t most);

    /// Implement IndexKind::search for ordered and for inverted indexes.
    static Result<RowCursorPtr> open_range(const RowSearch& search, IndexSearchResult& result);
    static Result<RowCursorPtr> open_terms(const RowSearch& search, IndexSearchResult& result);
    /// Returns the rows of the entries in `spans`, for an index with IndexKind::encode_entry. A null `index` stands
    /// for the table's own key.
    Result<RowCursorPtr> open_entries(const IndexDescriptor* index, std::vector<KeySpan> spans);
    ExecContext& context() const { return context_; }

  private:
    IndexSearchResult(const PhysicalScan& scan, ExecContext& context);
    Result<RowCursorPtr> open_part(const RowSearch& search);

    struct Terms {
        TermQuery query;
        PostingParts index;
    };
    const PhysicalScan& scan_;
    ExecContext& context_;
    RowKeys keys_;
    std::size_t room_;
    std::list<Terms> terms_;  // referenced by the cursors
    PostingListCache kept_;   // posting lists cached for narrowed()
    RowCursorPtr rows_;       // null when exhausted
    bool are_all_ = false, is_costly_ = false;
    std::optional<Timestamp> exact_through_;
    std::string position_;
};

}  // namespace aerolith
