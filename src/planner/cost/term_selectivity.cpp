#include "planner/cost/term_selectivity.h"

#include <numeric>

#include "catalog/operator_classes/common_terms.h"

namespace aerolith {

/// Derives term frequencies from the common values and the histogram. This runs for every plan, so it uses only about
/// every third value of a long list.
CommonTerms TermSelectivity::of_kept_values() const {
    constexpr std::size_t kMax = 34;
    TermCounter counter(class_);
    auto add = [&](const std::vector<Value>& values, const std::vector<double>& shares) {
        const std::size_t step = (values.size() + kMax - 1) / kMax;
        for (std::size_t i = 0; i < values.size(); i += step)
            counter.add(values[i].as<std::string_view>(),
                        std::accumulate(&shares[i],
                                        shares.data() + std::min(i + step, values.size()), 0.0));
    };
    const std::vector<double>& common = statistics_.common_frequencies;
    const std::size_t others = statistics_.histogram.size();
    const double rest =
        1 - statistics_.null_fraction - std::accumulate(common.begin(), common.end(), 0.0);
    add(statistics_.common_values, common);
    add(statistics_.histogram,
        std::vector<double>(others, rest / std::max(1.0, static_cast<double>(others))));
    return common.empty() && others == 0 ? CommonTerms() : counter.finish(SIZE_MAX);
}

std::optional<double> TermSelectivity::share(Oid op, std::size_t side, const Value& operand) {
    const auto served = std::ranges::find_if(class_.operators, [&](const TermOperator& candidate) {
        return candidate.oid == op && candidate.side == side;
    });
    if (served == class_.operators.end() || operand.is_null()) return std::nullopt;
    Result<TermQuery> query = served->query(operand.as<std::string_view>());
    if (!query.ok() || query->is_all_rows()) return std::nullopt;
    query->set_column(0);
    // The terms of jsonb_path_ops are among those of jsonb_ops.
    const bool are_counted = class_.extension.empty() && statistics_.terms.other_term_frequency > 0;
    if (!are_counted && !sampled_) sampled_ = of_kept_values();
    const CommonTerms& terms = are_counted ? statistics_.terms : *sampled_;
    if (terms.other_term_frequency == 0) return std::nullopt;
    return std::max(term_query_fraction(terms, *query), 1e-6);
}

}  // namespace aerolith
