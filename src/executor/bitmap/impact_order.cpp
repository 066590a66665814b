#include "executor/bitmap/impact_order.h"

#include <set>

#include "catalog/operator_classes/tsvector_ops.h"
#include "executor/inverted/posting_reader.h"
#include "executor/operators/sort.h"

namespace aerolith {
namespace {

/// Beyond these limits it is cheaper to rank all rows.
constexpr std::size_t kMaxLexemes = 6, kMaxStages = 4096, kMaxStagesRead = 512;
constexpr std::uint64_t kMaxRanksKept = 10'000;

/// Returns the impact bytes that the lexeme has in any row, plus that of the lowest impact.
Result<std::set<std::uint8_t>> impacts_under(const std::string& prefix, const PostingParts& index,
                                             ExecContext& context) {
    std::set<std::uint8_t> impacts{fts::Impact().byte()};
    for (const PostingPart& part : index.parts) {
        PostingReader postings(part, prefix, context);
        for (bool found = TRY(postings.next()); found; found = TRY(postings.next_term()))
            impacts.insert(static_cast<std::uint8_t>(postings.term().back()));
    }
    return impacts;
}

}  // namespace

ImpactOrder::ImpactOrder(const RankedSearch& ranked, ExecContext& context, PushTarget& target)
    : ranked_(ranked),
      context_(context),
      target_(target),
      rank_(make_evaluator(*ranked.rank, context)),
      room_(context.settings.work_mem_bytes) {}

Result<std::unique_ptr<ImpactOrder>> ImpactOrder::open(const BitmapSearch& search,
                                                       const PostingParts& index,
                                                       ExecContext& context, PushTarget& target) {
    const RankedSearch& ranked = *search.ranked;
    std::unique_ptr<ImpactOrder> order(new ImpactOrder(ranked, context, target));
    order->max_rows_ = TRY(row_bound(*ranked.sort, context));
    const Value query = TRY(evaluate_scalar(*ranked.rank->children[1], context));
    if (query.is_null() || order->max_rows_ == 0 || order->max_rows_ > kMaxRanksKept ||
        !TRY(order->make_stages(TRY(fts::TsQuery::decode(query.as<std::string_view>())), index)))
        order.reset();
    return order;
}

Result<bool> ImpactOrder::make_stages(const fts::TsQuery& query, const PostingParts& index) {
    const std::vector<const fts::QueryNode*> lexemes = query.lexemes();
    if (lexemes.size() > kMaxLexemes ||
        std::ranges::any_of(query.nodes, &fts::QueryNode::is_prefix))
        return false;
    stages_.emplace_back();
    for (const fts::QueryNode* lexeme : lexemes) {
        const auto column = static_cast<char>(ranked_.column);
        terms_.push_back({column + impact_prefix(lexeme->text), column + lexeme->text + '\0'});
        const auto impacts = TRY(impacts_under(terms_.back().term, index, context_));
        if (stages_.size() * impacts.size() > kMaxStages) return false;
        for (const Stage& stage : std::exchange(stages_, {}))
            for (std::uint8_t byte : impacts)
                stages_.emplace_back(stage).impacts.emplace_back(byte);
    }
    if (stages_.size() == 1) return false;
    for (Stage& stage : stages_)
        stage.rank_upper_bound = fts::rank_upper_bound(query, stage.impacts);
    std::ranges::reverse(stages_);
    std::ranges::stable_sort(stages_.begin(), stages_.end() - 1, std::greater(),
                             &Stage::rank_upper_bound);
    return true;
}

bool ImpactOrder::is_out_of_reach(double rank) const {
    return highest_.size() == max_rows_ && rank < highest_.top();
}

std::optional<std::vector<IndexSearchResult::ExtraTerm>> ImpactOrder::next_stage() {
    if (is_full() || next_ + 1 == stages_.size() || next_ == kMaxStagesRead || !wants_others())
        return std::nullopt;
    const Stage& stage = stages_[next_++];
    // The rank of a single occurrence of a single lexeme depends only on its weight, and no other set of positions
    // ranks within this tolerance of it.
    constexpr double kNearly = 1 - 1e-4;
    const bool are_tied = terms_.size() == 1 && stage.impacts[0].positions() == 1;
    tied_rank_ = are_tied && ranked_.first_wins_tie
                     ? std::optional(stage.rank_upper_bound * kNearly)
                     : std::nullopt;
    unbeaten_ = 0;
    std::vector<IndexSearchResult::ExtraTerm> terms;
    for (std::size_t i = 0; i < terms_.size(); ++i)
        if (const fts::Impact impact = stage.impacts[i]; !impact.is_least())
            terms.emplace_back(terms_[i]).term += static_cast<char>(impact.byte());
    return terms;
}

std::span<const std::string_view> ImpactOrder::unseen(std::span<const std::string_view> keys,
                                                      bool notes) {
    unseen_.clear();
    for (std::string_view key : keys) {
        if (seen_.contains(key)) continue;
        unseen_.push_back(key);
        if (!notes) continue;
        seen_.insert(arena_.copy(key));
        room_ -= std::min(room_, key.size() + 2 * sizeof(std::string_view));
    }
    return unseen_;
}

Result<bool> ImpactOrder::push(Chunk& chunk) {
    const Vector ranks = TRY(rank_->evaluate(chunk));
    for (std::size_t row = 0; row < chunk.size; ++row) {
        const auto rank = ranks.at(row).as<float>();
        unbeaten_ += tied_rank_ && rank >= *tied_rank_;
        if (is_out_of_reach(rank)) continue;
        highest_.push(rank);
        if (highest_.size() > max_rows_) highest_.pop();
    }
    return target_.push(chunk);
}

}  // namespace aerolith
