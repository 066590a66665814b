#pragma once

#include <boost/unordered/unordered_flat_set.hpp>
#include <queue>

#include "common/arena.h"
#include "executor/bitmap/index_search_result.h"
#include "executor/expression/evaluator.h"
#include "executor/inverted/posting_keys.h"
#include "functions/full_text/rank.h"
#include "planner/physical/row_search.h"

namespace aerolith {

/// Splits a ranked full-text search with a LIMIT into stages, one per combination of the impacts that the query's
/// lexemes have in the index. An impact (fts::Impact) is an upper bound on a lexeme's contribution to a row's rank.
/// Stages run in descending order of their highest possible rank, and stop once no remaining stage can reach the
/// current top N (Fagin's threshold algorithm). Rows pass through this object on their way to the sort, so that it can
/// track the top ranks.
class ImpactOrder final : public PushTarget {
  public:
    /// Returns nullptr if the search cannot be split into stages by rank, or if that would not pay off.
    static Result<std::unique_ptr<ImpactOrder>> open(const BitmapSearch& search,
                                                     const PostingParts& index,
                                                     ExecContext& context, PushTarget& target);

    /// Advances to the search stage with the next highest possible rank, and returns the additional index terms that
    /// its rows must have. Returns nullopt if no stage is left to run.
    std::optional<std::vector<IndexSearchResult::ExtraTerm>> next_stage();
    /// Returns true if rows outside the search stages run so far could still be in the top N. Call after the last
    /// stage.
    bool wants_others() const {
        return is_full() || !is_out_of_reach(stages_[next_].rank_upper_bound);
    }
    /// Returns true if the set of seen rows has used up work_mem. The current search stage must then be abandoned.
    bool is_full() const { return room_ == 0; }
    /// If all rows of the current search stage have the same rank, returns the number of rows that will probably
    /// satisfy the LIMIT. Returns nullopt otherwise.
    std::optional<std::uint64_t> likely_enough() const {
        return tied_rank_ ? std::optional(max_rows_) : std::nullopt;
    }
    /// Returns true if the remaining rows of the current search stage can at best tie with the top N rows already
    /// pushed, and need not be read.
    bool has_enough() const { return unbeaten_ >= max_rows_; }
    /// Returns the row keys among `keys` that have not been seen before, valid until the next call. If `notes` is true,
    /// marks them as seen.
    std::span<const std::string_view> unseen(std::span<const std::string_view> keys, bool notes);

    Result<bool> push(Chunk& chunk) override;
    std::uint64_t wanted() const override { return target_.wanted(); }

  private:
    struct Stage {
        std::vector<fts::Impact> impacts;  // per lexeme; the lowest impact matches any
        double rank_upper_bound = 0;
    };
    ImpactOrder(const RankedSearch& ranked, ExecContext& context, PushTarget& target);
    Result<bool> make_stages(const fts::TsQuery& query, const PostingParts& index);
    bool is_out_of_reach(double rank) const;

    const RankedSearch& ranked_;
    ExecContext& context_;
    PushTarget& target_;
    const EvaluatorPtr rank_;
    std::uint64_t max_rows_ = 0;
    std::vector<IndexSearchResult::ExtraTerm> terms_;  // per lexeme, without the impact byte
    std::vector<Stage> stages_;  // the last stage matches any impact and is never returned
    std::size_t next_ = 0;
    /// Set if all rows of the current search stage have the same rank, to a value slightly below that rank. `unbeaten_`
    /// counts the rows that have reached it.
    std::optional<double> tied_rank_;
    std::uint64_t unbeaten_ = 0;
    std::priority_queue<float, std::vector<float>, std::greater<>> highest_;
    Arena arena_{4096};
    boost::unordered_flat_set<std::string_view, std::hash<std::string_view>> seen_;
    std::size_t room_;
    std::vector<std::string_view> unseen_;
};

}  // namespace aerolith
