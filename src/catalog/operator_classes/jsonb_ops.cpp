// jsonb_path_ops has one term per scalar. jsonb_ops also has one per top-level key, for the ? operators.
#include "catalog/operator_classes/json_terms.h"
#include "catalog/operator_classes/operator_class.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

void add_scalar_terms(JsonbView value, JsonPathHash place, TermList& out) {
    if (value.is_scalar()) return out.add(json_scalar_term(place, value.kind(), value.text()));
    for (std::size_t at = 0; at < value.size(); ++at) {
        if (value.is_array())
            add_scalar_terms(value.item(at), place, out);
        else
            add_scalar_terms(value.member(at), json_child_path_hash(place, value.key(at)), out);
    }
}

Status jsonb_scalar_terms(std::string_view value, TermList& out) {
    add_scalar_terms(JsonbView(value), kJsonRoot, out);
    return {};
}

void add_key_terms(JsonbView value, TermList& out) {
    for (std::size_t at = 0; value.is_object() && at < value.size(); ++at)
        out.add(json_key_term(value.key(at)));
}

Status jsonb_all_terms(std::string_view value, TermList& out) {
    add_key_terms(JsonbView(value), out);
    return jsonb_scalar_terms(value, out);
}

/// A key usually occurs in most documents, so keys are searched only if the operand has no scalar.
template <bool with_keys>
Result<TermQuery> contains_document(std::string_view operand) {
    TermList terms;
    TRY(jsonb_scalar_terms(operand, terms));
    if (with_keys && terms.size() == 0) add_key_terms(JsonbView(operand), terms);
    TermQuery query = TermQuery::all_rows();
    for (std::string_view term : terms.sorted())
        query.require(TermQuery::of(std::string(term.substr(1))));
    return query;
}

/// The ? operator also matches a top-level string or a string element of a top-level array.
Result<TermQuery> has_outer_key(std::string_view key) {
    TermQuery query = TermQuery::of(std::string(json_key_term(key)));
    query.allow(has_json_scalar(kJsonRoot, JsonKind::kString, key));
    return query;
}

template <bool all>
Result<TermQuery> has_outer_keys(std::string_view operand) {
    TermQuery query = all ? TermQuery::all_rows() : TermQuery::no_rows();
    const ArrayView keys(operand);
    for (ArrayView::Cursor key = keys.elements(); key.next();) {
        if (key.is_null()) continue;
        TermQuery one = TRY(has_outer_key(key.datum().as<std::string_view>()));
        all ? query.require(std::move(one)) : query.allow(std::move(one));
    }
    return query;
}

constexpr TermOperator kJsonbOperators[] = {
    {3246, 0, contains_document<true>},  // @>
    {3250, 1, contains_document<true>},  // <@
    {3247, 0, has_outer_key},            // ?
    {3248, 0, has_outer_keys<false>},    // ?|
    {3249, 0, has_outer_keys<true>},     // ?&
    {4012, 0, json_path_exists_terms},   // @?
    {4013, 0, json_path_match_terms},    // @@
};
constexpr TermOperator kJsonbPathOperators[] = {
    {3246, 0, contains_document<false>},
    {3250, 1, contains_document<false>},
    {4012, 0, json_path_exists_terms},
    {4013, 0, json_path_match_terms},
};

}  // namespace

const OperatorClass kJsonbOps{"jsonb_ops", 10090,           type_oid::kJsonb,
                              true,        jsonb_all_terms, kJsonbOperators};
const OperatorClass kJsonbPathOps{
    "jsonb_path_ops", 10091, type_oid::kJsonb, false, jsonb_scalar_terms, kJsonbPathOperators};

}  // namespace aerolith
