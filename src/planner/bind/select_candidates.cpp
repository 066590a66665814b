// Chooses among overloads (PostgreSQL manual, 10.2 and 10.3).
#include "planner/bind/coerce.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

void keep_best(std::vector<CandidateSignature>& candidates,
               const std::function<std::size_t(const CandidateSignature&)>& score) {
    std::size_t best = 0;
    for (const auto& candidate : candidates) best = std::max(best, score(candidate));
    std::erase_if(candidates,
                  [&](const CandidateSignature& candidate) { return score(candidate) < best; });
}

/// The type category that the candidates imply for an unknown argument; `category` is 0 if they conflict.
struct CategoryChoice {
    char category = 0;
    bool preferred_exists = false;
};

CategoryChoice choose_category(const std::vector<CandidateSignature>& candidates,
                               std::size_t position) {
    CategoryChoice choice;
    bool conflict = false;
    for (const auto& candidate : candidates) {
        const TypeInfo& info = type_info(candidate.arguments[position]);
        if (choice.category == 0) {
            choice = {info.category, info.preferred};
        } else if (info.category == choice.category) {
            choice.preferred_exists = choice.preferred_exists || info.preferred;
        } else if (info.category == 'S') {
            choice = {'S', info.preferred};
            conflict = false;
        } else if (choice.category != 'S') {
            conflict = true;
        }
    }
    if (conflict) choice.category = 0;
    return choice;
}

}  // namespace

std::vector<CandidateSignature> select_candidates(std::vector<CandidateSignature> candidates,
                                                  std::span<const Oid> arguments,
                                                  const Coercer& coercer) {
    std::erase_if(candidates, [&](const CandidateSignature& candidate) {
        for (std::size_t i = 0; i < arguments.size(); ++i) {
            if (!coercer.can_coerce(arguments[i], candidate.arguments[i], CastContext::kImplicit))
                return true;
        }
        return false;
    });
    if (candidates.size() <= 1) return candidates;
    auto is_known = [&](std::size_t i) { return arguments[i] != type_oid::kUnknown; };
    keep_best(candidates, [&](const CandidateSignature& candidate) {
        std::size_t exact = 0;
        for (std::size_t i = 0; i < arguments.size(); ++i)
            exact += is_known(i) && candidate.arguments[i] == arguments[i];
        return exact;
    });
    if (candidates.size() == 1) return candidates;
    keep_best(candidates, [&](const CandidateSignature& candidate) {
        std::size_t score = 0;
        for (std::size_t i = 0; i < arguments.size(); ++i) {
            if (!is_known(i)) continue;
            const TypeInfo& declared = type_info(candidate.arguments[i]);
            score += candidate.arguments[i] == arguments[i] ||
                     (declared.preferred && declared.category == type_info(arguments[i]).category);
        }
        return score;
    });
    if (candidates.size() == 1) return candidates;
    bool all_resolved = true;
    std::vector<CategoryChoice> choices(arguments.size());
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        if (is_known(i)) continue;
        choices[i] = choose_category(candidates, i);
        all_resolved = all_resolved && choices[i].category != 0;
    }
    if (all_resolved) {
        std::vector<CandidateSignature> matching;
        for (const auto& candidate : candidates) {
            bool fits = true;
            for (std::size_t i = 0; i < arguments.size(); ++i) {
                if (is_known(i)) continue;
                const TypeInfo& info = type_info(candidate.arguments[i]);
                fits = fits && info.category == choices[i].category &&
                       (!choices[i].preferred_exists || info.preferred);
            }
            if (fits) matching.push_back(candidate);
        }
        if (!matching.empty()) candidates = std::move(matching);
    }
    if (candidates.size() <= 1) return candidates;
    // If all known arguments have the same type, assume that the unknown ones have it too.
    Oid known = kInvalidOid;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        if (!is_known(i)) continue;
        if (known != kInvalidOid && known != arguments[i]) return candidates;
        known = arguments[i];
    }
    if (known == kInvalidOid) return candidates;
    std::vector<CandidateSignature> same;
    for (const auto& candidate : candidates) {
        bool fits = true;
        for (std::size_t i = 0; i < arguments.size(); ++i)
            fits =
                fits && coercer.can_coerce(known, candidate.arguments[i], CastContext::kImplicit);
        std::vector<Oid> declared = candidate.arguments;
        Oid truth = type_oid::kBool;
        const std::vector<Oid> all_known(arguments.size(), known);
        if (fits && resolve_polymorphic(declared, truth, all_known)) same.push_back(candidate);
    }
    return same.size() == 1 ? same : candidates;
}

}  // namespace aerolith
