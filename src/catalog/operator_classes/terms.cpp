#include "catalog/operator_classes/terms.h"

#include <algorithm>

namespace aerolith {

std::vector<std::string_view> TermList::sorted() const {
    std::vector<std::string_view> terms;
    terms.reserve(size());
    for (std::size_t at = 0; at < size(); ++at) terms.push_back((*this)[at]);
    std::ranges::sort(terms);
    terms.erase(std::unique(terms.begin(), terms.end()), terms.end());
    return terms;
}

void TermQuery::join(Kind how, TermQuery other) {
    const bool are_exact = is_exact && other.is_exact;
    const Kind opposite = how == Kind::kAnd ? Kind::kOr : Kind::kAnd;
    auto is_empty = [](const TermQuery& query, Kind of) {
        return query.kind == of && query.parts.empty();
    };
    if (is_empty(other, opposite) || is_empty(*this, how)) {
        *this = std::move(other);
    } else if (!is_empty(*this, opposite) && !is_empty(other, how)) {
        if (kind != how) {
            TermQuery first = std::exchange(*this, {how});
            parts.push_back(std::move(first));
        }
        if (other.kind == how)
            std::ranges::move(other.parts, std::back_inserter(parts));
        else
            parts.push_back(std::move(other));
    }
    is_exact = are_exact;
}

void TermQuery::set_column(std::size_t column) {
    if (kind == Kind::kTerm || kind == Kind::kPrefix) term.insert(0, 1, static_cast<char>(column));
    for (TermQuery& part : parts) part.set_column(column);
}

}  // namespace aerolith
