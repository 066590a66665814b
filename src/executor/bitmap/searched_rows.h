#pragma once

#include <list>

#include "executor/bitmap/row_cursor.h"
#include "executor/context.h"
#include "executor/inverted/numbered_rows.h"
#include "executor/inverted/posting_keys.h"
#include "planner/physical/row_search.h"

namespace aerolith {

/// The keys of the rows that a search names, with the parameters of the moment. What would have to
/// be sorted in more than work_mem names all rows instead.
class SearchedRows {
  public:
    struct FurtherTerm {
        std::string term;
        std::string implied;  ///< whichever row has the first has this one
    };

    static Result<std::unique_ptr<SearchedRows>> open(const PhysicalScan& scan,
                                                      ExecContext& context);
    /// Of a search by terms alone: those of its rows that have some more. This outlives them.
    Result<std::unique_ptr<SearchedRows>> narrowed(std::span<const FurtherTerm> more);
    /// Of such a search, if narrowed() costs little; else null.
    const PostingParts* index_to_narrow() const;

    static constexpr Timestamp kAlways{UINT64_MAX};

    bool are_all() const { return are_all_; }
    /// Rows that it names and that were last written up to then meet the conditions; nothing: all
    /// have to be asked again.
    std::optional<Timestamp> exact_through() const { return exact_through_; }
    bool is_costly() const { return is_costly_; }

    /// The next ones in the span, at most so many; they stay until the next call.
    /// REQUIRES: !are_all(); the span is the one of the last call, or lies behind that.
    Result<std::span<const std::string_view>> read(const KeySpan& span, std::size_t most);

  private:
    SearchedRows(const PhysicalScan& scan, ExecContext& context);
    Result<RowCursorPtr> open_part(const RowSearch& search);
    Result<RowCursorPtr> open_range(const PhysicalScan& range);

    struct Terms {
        TermQuery query;
        PostingParts index;
    };
    const PhysicalScan& scan_;
    ExecContext& context_;
    RowKeys keys_;
    std::size_t room_;
    std::list<Terms> terms_;  // that cursors read
    KeptTerms kept_;          // for narrowed()
    RowCursorPtr rows_;       // null at their end
    bool are_all_ = false, is_costly_ = false;
    std::optional<Timestamp> exact_through_;
    std::string position_;
};

}  // namespace aerolith
