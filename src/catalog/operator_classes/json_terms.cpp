#include "catalog/operator_classes/json_terms.h"

#include "catalog/operator_classes/term_hash.h"

namespace aerolith {
namespace {

/// Strips trailing fractional zeros: 1.50 becomes 1.5, and 2.0 becomes 2.
std::string_view strip_trailing_zeros(std::string_view number) {
    if (number.find('.') == number.npos) return number;
    while (number.ends_with('0')) number.remove_suffix(1);
    if (number.ends_with('.')) number.remove_suffix(1);
    return number;
}

}  // namespace

JsonPathHash json_child_path_hash(JsonPathHash place, std::string_view key) {
    return term_hash(key, place + 1);
}

JsonTerm json_scalar_term(JsonPathHash place, JsonKind kind, std::string_view text) {
    const std::uint64_t value = term_hash(
        kind == JsonKind::kNumber ? strip_trailing_zeros(text) : text, static_cast<unsigned>(kind));
    JsonTerm term;
    store_little(term.bytes.data(), value);
    store_little(term.bytes.data() + 4, static_cast<std::uint32_t>(term_hash(term, place)));
    return term;
}

JsonTerm json_key_term(std::string_view key) {
    JsonTerm term;
    store_little(term.bytes.data(), term_hash(key, static_cast<unsigned>(JsonKind::kObject)));
    return term;
}

TermQuery has_json_scalar(std::optional<JsonPathHash> place, JsonKind kind, std::string_view text) {
    std::string term(json_scalar_term(place.value_or(kJsonRoot), kind, text));
    if (place) return TermQuery::of(std::move(term));
    return {TermQuery::Kind::kPrefix, term.substr(0, 4)};
}

}  // namespace aerolith
