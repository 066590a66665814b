#include "catalog/operator_classes/common_terms.h"

#include "common/stop_point.h"

namespace aerolith {

void TermCounter::add(std::string_view value, double share) {
    constexpr std::size_t kMaxCounted = 200'000;
    stop_point();
    terms_.clear();
    // Ignore errors: missing some terms of a malformed value only makes the estimate less accurate.
    (void)class_.terms(value, terms_);
    min_share_ = std::min(min_share_, share);
    for (std::string_view term : terms_.sorted()) {
        if (const auto known = counts_.find(std::string(term)); known != counts_.end())
            known->second = {known->second.share + share, true};
        else if (counts_.size() < kMaxCounted)
            counts_.emplace(term, Count{share});
    }
}

CommonTerms TermCounter::finish(std::size_t most) {
    // As in PostgreSQL, a term that barely occurs in the sample is assumed to be rare.
    CommonTerms common{{}, 0.0001f};
    for (const auto& [term, count] : counts_)
        if (count.is_repeated || count.share > 2 * min_share_)
            common.shares.emplace_back(term, static_cast<float>(count.share));
    std::ranges::sort(common.shares, [](const auto& left, const auto& right) {
        return std::tie(right.second, left.first) < std::tie(left.second, right.first);
    });
    if (common.shares.size() > most) {
        common.other_term_frequency = common.shares[most].second / 2;
        common.shares.resize(most);
    }
    std::ranges::sort(common.shares);
    return common;
}

double term_query_fraction(const CommonTerms& terms, const TermQuery& query) {
    const bool needs_all = query.kind == TermQuery::Kind::kAnd;
    double share = needs_all ? 1 : 0;
    for (const TermQuery& part : query.parts) {
        const double of_part = term_query_fraction(terms, part);
        share = needs_all ? share * of_part : share + (1 - share) * of_part;
    }
    if (needs_all || query.kind == TermQuery::Kind::kOr) return share;
    for (auto at = std::ranges::lower_bound(terms.shares, std::pair(query.term, 0.f));
         at != terms.shares.end() && at->first.starts_with(query.term); ++at)
        share += (1 - share) * std::min(at->second, 1.f);
    return share > 0 ? share : terms.other_term_frequency;
}

}  // namespace aerolith
