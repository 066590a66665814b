// Terms of a tsvector; no lexeme has the byte FF:
//   lexeme 00
//   FF lexeme 00 impact
#include "catalog/operator_classes/tsvector_ops.h"

#include "types/full_text/impact.h"
#include "types/full_text/languages.h"
#include "types/full_text/tsquery.h"
#include "types/full_text/tsvector.h"

namespace aerolith {
namespace {

Status tsvector_terms(std::string_view value, TermList& out) {
    fts::TsVector vector = TRY(fts::TsVector::decode(value));
    for (fts::Lexeme& lexeme : vector.lexemes) {
        if (const fts::Impact impact(lexeme); !impact.is_least())
            out.add(impact_prefix(lexeme.text) += static_cast<char>(impact.byte()));
        out.add(lexeme.text += '\0');
    }
    return {};
}

TermQuery lexemes_needed(const fts::QueryNode& node) {
    if (node.op == fts::Op::kNot) return TermQuery::all_rows();
    if (node.op == fts::Op::kLexeme) {
        if (node.is_prefix) return {TermQuery::Kind::kPrefix, node.text, {}, node.weights == 0};
        return TermQuery::of(node.text + '\0', node.weights == 0);
    }
    TermQuery query = lexemes_needed(node.left());
    if (node.op == fts::Op::kOr)
        query.allow(lexemes_needed(node.right()));
    else
        query.require(lexemes_needed(node.right()));
    query.is_exact &= node.op != fts::Op::kPhrase;
    return query;
}

Result<TermQuery> tsvector_matches(std::string_view operand) {
    const fts::TsQuery query = TRY(fts::TsQuery::decode(operand));
    return query.nodes.empty() ? TermQuery::no_rows() : lexemes_needed(query.nodes.back());
}

constexpr TermOperator kTsVectorOperators[] = {
    {3636, 0, tsvector_matches},  // @@
    {3637, 1, tsvector_matches},
    {3660, 0, tsvector_matches},  // @@@
    {3661, 1, tsvector_matches},
};

}  // namespace

const OperatorClass kTsVectorOps{"tsvector_ops", 10073,          fts::kTsVector,
                                 true,           tsvector_terms, kTsVectorOperators};

std::string impact_prefix(std::string_view lexeme) {
    return (std::string(1, '\xFF') += lexeme) += '\0';
}

}  // namespace aerolith
