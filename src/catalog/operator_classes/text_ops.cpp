// A string has a single term: its hash (u64).
#include "catalog/operator_classes/operator_class.h"
#include "catalog/operator_classes/term_hash.h"
#include "common/bytes.h"

namespace aerolith {
namespace {

std::string term_of_text(std::string_view text) {
    std::string term;
    append_big(term, term_hash(text, 0));
    return term;
}

Status text_terms(std::string_view value, TermList& out) {
    out.add(term_of_text(value));
    return {};
}

Result<TermQuery> text_equals(std::string_view operand) {
    return TermQuery::of(term_of_text(operand), false);
}

constexpr TermOperator kTextOperators[] = {{98, 0, text_equals}, {98, 1, text_equals}};

}  // namespace

const OperatorClass kTextOps{"text_ops", 15403,          type_oid::kText, true,
                             text_terms, kTextOperators, "btree_gin"};

}  // namespace aerolith
