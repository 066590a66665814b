// The intarray extension (PostgreSQL manual, F.20): arrays of integers without NULLs, as lists and as sets.
#include <charconv>

#include "common/stop_point.h"
#include "extensions/support/boolean_query.h"
#include "extensions/support/query_types.h"
#include "types/array/array.h"
#include "types/type_parts.h"

namespace aerolith {
namespace intarray {
namespace {

using Integers = std::vector<std::int32_t>;

Result<Integers> list_of(std::string_view array) {
    Integers list;
    for (auto element = ArrayView(array).elements(); element.next();) {
        if (element.is_null())
            return Error(SqlState::kNullValueNotAllowed, "array must not contain nulls");
        list.push_back(element.datum().as<std::int32_t>());
    }
    return list;
}

Integers sorted(Integers list) {
    WorkCounter work;
    std::ranges::sort(list, work.counting(std::less()));
    return list;
}

Integers without_repeats(Integers list) {
    list.erase(std::unique(list.begin(), list.end()), list.end());
    return list;
}

Result<Integers> set_of(std::string_view array) {
    return without_repeats(sorted(TRY(list_of(array))));
}

/// Appends `list` as an array. It keeps the bounds of the array `shape`, as far as the number of elements permits.
Status store(const Integers& list, std::string& out, std::string_view shape = {}) {
    ArrayBuilder array(type_oid::kInt4);
    for (std::int32_t number : list) array.add(Datum::of(number));
    if (array.bytes() > kMaxArrayBytes) return array_too_large();
    if (shape.empty() || list.empty()) {
        array.finish(out);
        return {};
    }
    std::vector<ArrayDimension> dimensions = ArrayView(shape).dimensions();
    if (ArrayView(shape).size() != list.size()) {
        for (ArrayDimension& dimension : dimensions) dimension.size = 1;
        dimensions[0].size = static_cast<std::int32_t>(list.size());
    }
    array.finish(dimensions, out);
    return {};
}

Result<bool> contains(std::string_view left, std::string_view right) {
    const Integers all = TRY(set_of(left));
    return std::ranges::includes(all, TRY(set_of(right)));
}

Result<bool> overlap(std::string_view left, std::string_view right) {
    const Integers all = TRY(set_of(left));
    return std::ranges::any_of(TRY(list_of(right)), [&](std::int32_t number) {
        return std::ranges::binary_search(all, number);
    });
}

template <bool wanted>
Result<bool> have_same_elements(std::string_view left, std::string_view right) {
    const Integers all = sorted(TRY(list_of(left)));
    return (all == sorted(TRY(list_of(right)))) == wanted;
}

template <const auto& algorithm>
Status combine_sets(std::string_view left, std::string_view right, std::string& out) {
    const Integers first = TRY(set_of(left));
    Integers result;
    algorithm(first, TRY(set_of(right)), std::back_inserter(result));
    return store(result, out);
}

Status singleton(std::int32_t number, std::string& out) {
    return store({number}, out);
}

template <auto of_arrays>
Status with_element(std::string_view array, std::int32_t number, std::string& out) {
    std::string other;
    TRY(singleton(number, other));
    return of_arrays(array, other, out);
}

std::int32_t element_count(std::string_view array) {
    return static_cast<std::int32_t>(ArrayView(array).size());
}

template <bool descending>
Status sort_array(std::string_view array, std::string& out) {
    Integers list = sorted(TRY(list_of(array)));
    if (descending) std::ranges::reverse(list);
    return store(list, out, array);
}

Status sort_in_direction(std::string_view array, std::string_view direction, std::string& out) {
    if (element_count(array) < 2 || equals_ignoring_case(direction, "asc"))
        return sort_array<false>(array, out);
    if (equals_ignoring_case(direction, "desc")) return sort_array<true>(array, out);
    return Error(SqlState::kInvalidParameterValue, "second parameter must be \"ASC\" or \"DESC\"");
}

Status remove_repeats(std::string_view array, std::string& out) {
    return store(without_repeats(TRY(list_of(array))), out, array);
}

Result<std::int32_t> position_of(std::string_view array, std::int32_t number) {
    const Integers list = TRY(list_of(array));
    const auto found = std::ranges::find(list, number);
    return found == list.end() ? 0 : static_cast<std::int32_t>(found - list.begin() + 1);
}

/// A negative `start` counts from the end. A `length` that is not positive omits that many elements at the end.
Status subarray(std::string_view array, std::int32_t start, std::int32_t length, std::string& out) {
    const Integers list = TRY(list_of(array));
    const std::int64_t size = std::ssize(list),
                       first = start < 0 ? size + start : std::max(start - 1, 0);
    const std::int64_t from = std::clamp<std::int64_t>(first, 0, size);
    const std::int64_t to = std::clamp((length > 0 ? first : size) + length, from, size);
    return store(Integers(list.begin() + from, list.begin() + to), out);
}

Status suffix(std::string_view array, std::int32_t start, std::string& out) {
    return subarray(array, start, 0, out);
}

Status append(std::string_view left, std::string_view right, std::string& out) {
    Integers list = TRY(list_of(left));
    std::ranges::copy(TRY(list_of(right)), std::back_inserter(list));
    return store(list, out);
}

Status remove_element(std::string_view array, std::int32_t number, std::string& out) {
    Integers list = TRY(list_of(array));
    std::erase(list, number);
    return store(list, out, array);
}

/// Reads an operand of query_int. As in PostgreSQL, a leading zero makes it octal.
Result<std::string> read_integer(std::string_view& rest) {
    std::int32_t number = 0;
    const int base = rest.starts_with('0') || rest.starts_with("-0") ? 8 : 10;
    const auto [end, failure] =
        std::from_chars(rest.data(), rest.data() + rest.size(), number, base);
    if (failure != std::errc()) return Error(SqlState::kSyntaxError, "syntax error");
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
    return std::to_string(number);
}

/// A query_int value.
struct IntegerQuery : BooleanQuery {
    static Result<IntegerQuery> parse(std::string_view text) {
        return IntegerQuery{TRY(BooleanQuery::parse(text, read_integer))};
    }
};

Result<bool> satisfies(std::string_view array, const IntegerQuery& query) {
    const Integers all = TRY(set_of(array));
    return query.matches([&](const std::string& operand) {
        return std::ranges::binary_search(all, std::stoi(operand));
    });
}

// Index terms: 'e' and an element (i32), or this term for an empty array.
constexpr char kEmptyArray[] = "0";

TermQuery has_element(std::int32_t number) {
    std::string term = "e";
    append_big(term, number);
    return TermQuery::of(std::move(term), true);
}

Status element_terms(std::string_view array, TermList& out) {
    if (element_count(array) == 0) out.add(kEmptyArray);
    for (std::int32_t number : TRY(list_of(array))) out.add(has_element(number).term);
    return {};
}

/// PostgreSQL's limit for gist__int_ops is 2 * numranges - 1. The option is not stored, so this is its highest limit.
Status few_element_terms(std::string_view array, TermList& out) {
    constexpr std::size_t kMaxElements = 503;
    if (const std::size_t count = TRY(set_of(array)).size(); count > kMaxElements)
        return error(SqlState::kProgramLimitExceeded,
                     "input array is too big ({} maximum allowed, {} current), use "
                     "gist__intbig_ops opclass instead",
                     kMaxElements, count);
    return element_terms(array, out);
}

Result<TermQuery> has_any(std::string_view operand) {
    TermQuery query = TermQuery::no_rows();
    for (std::int32_t number : TRY(set_of(operand))) query.allow(has_element(number));
    return query;
}

Result<TermQuery> has_all(std::string_view operand) {
    TermQuery query = TermQuery::all_rows();
    for (std::int32_t number : TRY(set_of(operand))) query.require(has_element(number));
    return query;
}

Result<TermQuery> has_only(std::string_view operand) {
    TermQuery query = TRY(has_any(operand));
    query.allow(TermQuery::of(kEmptyArray));
    return query;
}

Result<TermQuery> has_operands(std::string_view text) {
    const IntegerQuery query = TRY(IntegerQuery::parse(text));
    return query.terms([](const std::string& operand) { return has_element(std::stoi(operand)); });
}

constexpr Oid kArrayEquality = 1070;
constexpr TermOperator kOperators[] = {
    {kArrayEquality, 0, has_all},
    {kArrayEquality, 1, has_all},
    {kInvalidOid, 0, has_any, "_int_overlap"},
    {kInvalidOid, 1, has_any, "_int_overlap"},
    {kInvalidOid, 0, has_all, "_int_contains"},
    {kInvalidOid, 1, has_only, "_int_contains"},
    {kInvalidOid, 0, has_only, "_int_contained"},
    {kInvalidOid, 1, has_all, "_int_contained"},
    {kInvalidOid, 0, has_operands, "boolop"},
    {kInvalidOid, 1, has_operands, "rboolop"},
};

}  // namespace
}  // namespace intarray

BuiltInExtension intarray_extension() {
    using namespace intarray;
    constexpr ScalarKernel kSatisfies = test_with_parsed<IntegerQuery, satisfies>,
                           kContains = vectorise<contains>;
    constexpr auto kUnion = combine_sets<std::ranges::set_union>;
    BuiltInExtension extension{"intarray", "1.5", extension_comment::intarray};
    extension.types = {{"query_int", describe_parsed_text<IntegerQuery>}};
    extension.functions = {
        {"boolop(int4[], query_int) -> bool", kSatisfies, {{"@@", "~~"}}},
        {"rboolop(query_int, int4[]) -> bool", commuted<kSatisfies>, {{"~~", "@@"}}},
        {"_int_contains(int4[], int4[]) -> bool", kContains, {{"@>", "<@"}}},
        {"_int_contained(int4[], int4[]) -> bool", commuted<kContains>, {{"<@", "@>"}}},
        {"_int_overlap(int4[], int4[]) -> bool", vectorise<overlap>, {{"&&", "&&"}}},
        {"_int_same(int4[], int4[]) -> bool", vectorise<have_same_elements<true>>},
        {"_int_different(int4[], int4[]) -> bool", vectorise<have_same_elements<false>>},
        {"_int_union(int4[], int4[]) -> int4[]", vectorise<kUnion>, {{"|", "|"}}},
        {"_int_inter(int4[], int4[]) -> int4[]",
         vectorise<combine_sets<std::ranges::set_intersection>>,
         {{"&", "&"}}},
        {"intset_subtract(int4[], int4[]) -> int4[]",
         vectorise<combine_sets<std::ranges::set_difference>>,
         {{"-"}}},
        {"intset_union_elem(int4[], int4) -> int4[]", vectorise<with_element<kUnion>>, {{"|"}}},
        {"intset(int4) -> int4[]", vectorise<singleton>},
        {"icount(int4[]) -> int4", vectorise<element_count>, {{"#"}}},
        {"sort(int4[], text) -> int4[]", vectorise<sort_in_direction>},
        {"sort(int4[]) -> int4[]", vectorise<sort_array<false>>},
        {"sort_asc(int4[]) -> int4[]", vectorise<sort_array<false>>},
        {"sort_desc(int4[]) -> int4[]", vectorise<sort_array<true>>},
        {"uniq(int4[]) -> int4[]", vectorise<remove_repeats>},
        {"idx(int4[], int4) -> int4", vectorise<position_of>, {{"#"}}},
        {"subarray(int4[], int4, int4) -> int4[]", vectorise<subarray>},
        {"subarray(int4[], int4) -> int4[]", vectorise<suffix>},
        {"intarray_push_elem(int4[], int4) -> int4[]", vectorise<with_element<append>>, {{"+"}}},
        {"intarray_push_array(int4[], int4[]) -> int4[]", vectorise<append>, {{"+", "+"}}},
        {"intarray_del_elem(int4[], int4) -> int4[]", vectorise<remove_element>, {{"-"}}},
    };
    for (std::string_view name : {"gist__int_ops", "gist__intbig_ops", "gin__int_ops"})
        extension.operator_classes.push_back(
            {.name = name,
             .type = type_oid::kInt4Array,
             .is_default = name == "gist__int_ops",
             .terms = name == "gist__int_ops" ? few_element_terms : element_terms,
             .operators = kOperators,
             .method = name.substr(0, name.find('_'))});
    return extension;
}

}  // namespace aerolith
