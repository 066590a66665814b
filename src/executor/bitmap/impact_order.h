#pragma once

#include <boost/unordered/unordered_flat_set.hpp>
#include <queue>

#include "common/arena.h"
#include "executor/bitmap/searched_rows.h"
#include "executor/expression/evaluator.h"
#include "executor/inverted/posting_keys.h"
#include "functions/full_text/rank.h"
#include "planner/physical/row_search.h"

namespace aerolith {

/// Divides a ranked search into stages by the impacts that the query's lexemes have in the index.
/// The stage whose rows may rank highest comes first, and none comes whose rows cannot reach those
/// that are there: Fagin's threshold algorithm. The rows pass it on their way to the sort.
class ImpactOrder final : public PushTarget {
  public:
    /// Null: there is nothing to be gained.
    static Result<std::unique_ptr<ImpactOrder>> open(const BitmapSearch& search,
                                                     const PostingParts& index,
                                                     ExecContext& context, PushTarget& target);

    /// The terms that the rows of the next stage have besides; nothing: there is none.
    std::optional<std::vector<SearchedRows::FurtherTerm>> next_stage();
    /// After the last: whether any of the rows that were in no stage may be wanted.
    bool wants_others() const {
        return is_full() || !is_out_of_reach(stages_[next_].greatest_rank);
    }
    /// Whether the stage is to be broken off, as there is no room to note more rows.
    bool is_full() const { return room_ == 0; }
    /// Where so many may well be all that is wanted of the stage.
    std::optional<std::uint64_t> likely_enough() const {
        return tied_rank_ ? std::optional(most_) : std::nullopt;
    }
    /// Whether the rest of the stage would lose a tie to rows that have come.
    bool has_enough() const { return unbeaten_ >= most_; }
    /// Those that were not given before, until the next call. `notes`: they count as given.
    std::span<const std::string_view> unseen(std::span<const std::string_view> keys, bool notes);

    Result<bool> push(Chunk& chunk) override;
    std::uint64_t wanted() const override { return target_.wanted(); }

  private:
    struct Stage {
        std::vector<fts::Impact> impacts;  // by lexeme; the least stands for any
        double greatest_rank = 0;
    };
    ImpactOrder(const RankedSearch& ranked, ExecContext& context, PushTarget& target);
    Result<bool> make_stages(const fts::TsQuery& query, const PostingParts& index);
    bool is_out_of_reach(double rank) const;

    const RankedSearch& ranked_;
    ExecContext& context_;
    PushTarget& target_;
    const EvaluatorPtr rank_;
    std::uint64_t most_ = 0;
    std::vector<SearchedRows::FurtherTerm> terms_;  // of the lexemes, without the byte of an impact
    std::vector<Stage> stages_;  // the last is that of any impacts, and is not given out
    std::size_t next_ = 0;
    /// Of a stage whose rows all have one rank, a little below it; and how many have reached that.
    std::optional<double> tied_rank_;
    std::uint64_t unbeaten_ = 0;
    std::priority_queue<float, std::vector<float>, std::greater<>> highest_;
    Arena arena_{4096};
    boost::unordered_flat_set<std::string_view, std::hash<std::string_view>> seen_;
    std::size_t room_;
    std::vector<std::string_view> unseen_;
};

}  // namespace aerolith
