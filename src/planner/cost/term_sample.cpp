#include "planner/cost/term_sample.h"

#include <numeric>

#include "common/stop_point.h"

namespace aerolith {
namespace {

bool has_terms(const TermList& terms, const TermQuery& query) {
    auto has = [&](const TermQuery& part) { return has_terms(terms, part); };
    if (query.kind == TermQuery::Kind::kAnd) return std::ranges::all_of(query.parts, has);
    if (query.kind == TermQuery::Kind::kOr) return std::ranges::any_of(query.parts, has);
    stop_point();
    for (std::size_t i = 0; i < terms.size(); ++i)
        if (terms[i].starts_with(query.term)) return true;
    return false;
}

}  // namespace

/// Every third of many does: this is paid for each plan.
void TermSample::add(const std::vector<Value>& values, const std::vector<double>& shares) {
    constexpr std::size_t kMost = 34;
    const std::size_t step = (values.size() + kMost - 1) / kMost;
    for (std::size_t i = 0; i < values.size(); ++i) {
        // Of a value that cannot be taken apart some terms are missing, which is a poorer guess.
        if (i % step == 0)
            (void)class_.terms(values[i].as<std::string_view>(), values_.emplace_back().terms);
        values_.back().share += shares[i];
    }
}

std::optional<double> TermSample::share(Oid op, std::size_t side, const Value& operand) {
    const auto served = std::ranges::find_if(class_.operators, [&](const TermOperator& candidate) {
        return candidate.oid == op && candidate.side == side;
    });
    if (served == class_.operators.end() || operand.is_null()) return std::nullopt;
    Result<TermQuery> query = served->query(operand.as<std::string_view>());
    if (!query.ok() || query->is_all_rows()) return std::nullopt;
    query->set_column(0);
    if (values_.empty()) {
        const std::vector<double>& common = statistics_.common_frequencies;
        const std::size_t others = statistics_.histogram.size();
        const double rest =
            1 - statistics_.null_fraction - std::accumulate(common.begin(), common.end(), 0.0);
        add(statistics_.common_values, common);
        add(statistics_.histogram,
            std::vector<double>(others, rest / std::max(1.0, static_cast<double>(others))));
    }
    if (values_.empty()) return std::nullopt;
    // What none of them has is taken to be rare, as PostgreSQL does.
    double share = 0.0001;
    for (const Sampled& value : values_)
        if (has_terms(value.terms, *query)) share += value.share;
    return std::clamp(share, 0.0, 1.0);
}

}  // namespace aerolith
