// Terms of arrays:
//   size (u8, 1 to 64) key form    an element
//   FF hash (u64)                  a longer one
//   00                             there is no element, or all are NULL
#include "catalog/operator_classes/operator_class.h"
#include "catalog/operator_classes/term_hash.h"
#include "common/bytes.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

constexpr std::string_view kNoElements("\0", 1);
constexpr char kHashedElement = '\xff';

/// Calls `each` with the term of every non-NULL element, and returns the number of calls.
template <class Each>
std::size_t each_element_term(const ArrayView& array, Each each) {
    constexpr std::size_t kLongest = 64;
    std::size_t count = 0;
    std::string term;
    for (ArrayView::Cursor element = array.elements(); element.next();) {
        if (element.is_null()) continue;
        term.assign(1, '\0');
        array.element_info().encode_key(element.datum(), term);
        if (const std::size_t size = term.size() - 1; size >= 1 && size <= kLongest) {
            term[0] = static_cast<char>(size);
        } else {
            const std::uint64_t hash = term_hash(term, 0);
            term = kHashedElement;
            append_big(term, hash);
        }
        each(term);
        ++count;
    }
    return count;
}

Status array_terms(std::string_view value, TermList& out) {
    if (each_element_term(ArrayView(value), [&](std::string_view term) { out.add(term); }) == 0)
        out.add(kNoElements);
    return {};
}

TermQuery has_element_term(const std::string& term) {
    return TermQuery::of(term, term[0] != kHashedElement);
}

Result<TermQuery> array_overlaps(std::string_view operand) {
    TermQuery query = TermQuery::no_rows();
    each_element_term(ArrayView(operand),
                      [&](const std::string& term) { query.allow(has_element_term(term)); });
    return query;
}

TermQuery has_all_elements(const ArrayView& array) {
    TermQuery query = TermQuery::all_rows();
    query.is_exact = true;
    const std::size_t count = each_element_term(
        array, [&](const std::string& term) { query.require(has_element_term(term)); });
    query.is_exact &= count > 0 && count == array.size();
    return query;
}

Result<TermQuery> array_contains(std::string_view operand) {
    return has_all_elements(ArrayView(operand));
}

Result<TermQuery> array_is_contained(std::string_view operand) {
    TermQuery query = TRY(array_overlaps(operand));
    query.allow(TermQuery::of(std::string(kNoElements)));
    return query;
}

Result<TermQuery> array_equals(std::string_view operand) {
    TermQuery query = has_all_elements(ArrayView(operand));
    query.is_exact = false;
    return query.is_all_rows() ? TermQuery::of(std::string(kNoElements)) : query;
}

constexpr TermOperator kArrayOperators[] = {
    {2750, 0, array_overlaps},     {2750, 1, array_overlaps},      // &&
    {2751, 0, array_contains},     {2751, 1, array_is_contained},  // @>
    {2752, 0, array_is_contained}, {2752, 1, array_contains},      // <@
    {1070, 0, array_equals},       {1070, 1, array_equals},        // =
};

}  // namespace

const OperatorClass kArrayOps{"array_ops", 10064,       type_oid::kAnyArray,
                              true,        array_terms, kArrayOperators};

}  // namespace aerolith
