// Terms of a text: its trigrams, in UTF-8.
#include "catalog/operator_classes/operator_class.h"
#include "functions/trigram/trigrams.h"

namespace aerolith {
namespace {

Status trigram_terms(std::string_view value, TermList& out) {
    each_trigram(value, [&](std::string_view trigram) { out.add(trigram); });
    return {};
}

template <auto each>
Result<TermQuery> has_trigrams(std::string_view operand) {
    // More of them would leave out hardly a row more.
    constexpr std::size_t kMost = 64;
    TermQuery query = TermQuery::all_rows();
    each(operand, [&](std::string_view trigram) {
        if (query.parts.size() < kMost) query.require(TermQuery::of(std::string(trigram)));
    });
    return query;
}

constexpr TermOperator kTrigramOperators[] = {
    {1209, 0, has_trigrams<each_pattern_trigram>},  // LIKE
    {1627, 0, has_trigrams<each_pattern_trigram>},  // ILIKE
    {98, 0, has_trigrams<each_trigram>},            // =
    {98, 1, has_trigrams<each_trigram>},
};

}  // namespace

const OperatorClass kTrigramOps{"gin_trgm_ops",    15401,    type_oid::kText, false, trigram_terms,
                                kTrigramOperators, "pg_trgm"};

}  // namespace aerolith
