#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/range/bound_order.h"
#include "types/range/multirange.h"

namespace aerolith {
namespace {

/// Range constructor. A NULL bound means that the range is unbounded on that side.
Status construct_range(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                       Vector& out) {
    const RangeTypeInfo& facts = *find_range_type(out.type().oid);
    for (std::size_t row = 0; row < count; ++row) {
        std::string_view ends = "[)";
        if (arguments.size() > 2) {
            if (arguments[2].is_null(row))
                return Error(SqlState::kDataException,
                             "range constructor flags argument must not be null");
            ends = arguments[2].at(row).as<std::string_view>();
        }
        const bool is_known = ends.size() == 2 && (ends[0] == '[' || ends[0] == '(') &&
                              (ends[1] == ']' || ends[1] == ')');
        if (!is_known)
            return Error(SqlState::kSyntaxError, "invalid range bound flags")
                .hint("Valid values are \"[]\", \"[)\", \"(]\", and \"()\".");
        auto bound = [&](std::size_t at, char inclusive) {
            RangeBound bound{.is_lower = at == 0, .is_infinite = arguments[at].is_null(row)};
            if (bound.is_infinite) return bound;
            bound.is_inclusive = ends[at] == inclusive;
            bound.value = arguments[at].at(row);
            return bound;
        };
        std::string stored;
        store_range(TRY(make_range(facts, bound(0, '['), bound(1, ']'))), stored);
        out.set(row, Datum::of(std::string_view(stored)));
    }
    return {};
}

/// Returns the smallest range that contains all of `ranges`.
Range span_of(const Multirange& ranges) {
    if (ranges.ranges.empty()) return {.facts = ranges.facts};
    return {ranges.facts, false, ranges.ranges.front().lower, ranges.ranges.back().upper};
}
Range span_of(std::string_view stored) {
    return span_of(ranges_of(stored));
}

template <bool lower>
Status end_value(EvalContext&, std::span<const Vector> arguments, std::size_t count, Vector& out) {
    for (std::size_t row = 0; row < count; ++row) {
        if (arguments[0].is_null(row)) {
            out.set_null(row);
            continue;
        }
        const Range range = span_of(arguments[0].at(row).as<std::string_view>());
        const RangeBound& bound = lower ? range.lower : range.upper;
        if (range.is_empty || bound.is_infinite)
            out.set_null(row);
        else
            out.set(row, bound.value);
    }
    return {};
}

bool is_empty(std::string_view value) {
    return span_of(value).is_empty;
}
template <bool lower>
bool is_inclusive(std::string_view value) {
    const Range range = span_of(value);
    return !range.is_empty && (lower ? range.lower : range.upper).is_inclusive;
}
template <bool lower>
bool is_infinite(std::string_view value) {
    const Range range = span_of(value);
    return !range.is_empty && (lower ? range.lower : range.upper).is_infinite;
}

bool has_value(const Multirange& ranges, Datum value) {
    Range point{.facts = ranges.facts, .is_empty = false};
    for (RangeBound* bound : {&point.lower, &point.upper})
        *bound = {bound->is_lower, false, true, value};
    return std::ranges::any_of(ranges.ranges,
                               [&](const Range& range) { return contains_range(range, point); });
}
/// `at` is the index of the element argument; the other argument is the range or multirange.
template <std::size_t at>
Status contains_value(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    const bool has_nulls = detail::propagate_nulls(arguments, count, out);
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && out.is_null(row)) continue;
        const std::string_view ranges = arguments[1 - at].at(row).as<std::string_view>();
        out.data<bool>()[row] = has_value(ranges_of(ranges), arguments[at].at(row));
    }
    return {};
}

bool contains_ranges(std::string_view left, std::string_view right) {
    return subtract_ranges(ranges_of(right), ranges_of(left)).ranges.empty();
}
bool do_ranges_meet(std::string_view left, std::string_view right) {
    return !multirange_intersection(ranges_of(left), ranges_of(right)).ranges.empty();
}

// All of these are false if either range is empty.
template <auto is>
bool compare_spans(std::string_view left, std::string_view right) {
    const Range a = span_of(left), b = span_of(right);
    return !a.is_empty && !b.is_empty && is(a, b);
}
constexpr auto kBefore = [](const Range& a, const Range& b) {
    return BoundOrder(*a.facts).compare(a.upper, b.lower) < 0;
};
constexpr auto kAfter = [](const Range& a, const Range& b) { return kBefore(b, a); };
constexpr auto kNotRight = [](const Range& a, const Range& b) {
    return BoundOrder(*a.facts).compare(a.upper, b.upper) <= 0;
};
constexpr auto kNotLeft = [](const Range& a, const Range& b) {
    return BoundOrder(*a.facts).compare(a.lower, b.lower) >= 0;
};

Status union_ranges(std::string_view left, std::string_view right, std::string& out) {
    const Range a = load_range(left), b = load_range(right);
    const bool is_one =
        a.is_empty || b.is_empty || do_ranges_overlap(a, b) || are_ranges_adjacent(a, b);
    if (!is_one)
        return Error(SqlState::kDataException, "result of range union would not be contiguous");
    store_range(enclosing_range(a, b), out);
    return {};
}
void merge_ranges(std::string_view left, std::string_view right, std::string& out) {
    store_range(enclosing_range(load_range(left), load_range(right)), out);
}
void merge_multirange(std::string_view value, std::string& out) {
    store_range(span_of(value), out);
}
void intersect_ranges(std::string_view left, std::string_view right, std::string& out) {
    store_range(range_intersection(load_range(left), load_range(right)), out);
}
Status subtract_range(std::string_view left, std::string_view right, std::string& out) {
    const Multirange rest = subtract_ranges(ranges_of(left), ranges_of(right));
    if (rest.ranges.size() > 1)
        return Error(SqlState::kDataException,
                     "result of range difference would not be contiguous");
    store_range(span_of(rest), out);
    return {};
}

void union_multiranges(std::string_view left, std::string_view right, std::string& out) {
    Multirange all = load_multirange(left), more = load_multirange(right);
    all.ranges.insert(all.ranges.end(), more.ranges.begin(), more.ranges.end());
    store_multirange(make_multirange(*all.facts, std::move(all.ranges)), out);
}
void intersect_multiranges(std::string_view left, std::string_view right, std::string& out) {
    store_multirange(multirange_intersection(load_multirange(left), load_multirange(right)), out);
}
void subtract_multiranges(std::string_view left, std::string_view right, std::string& out) {
    store_multirange(subtract_ranges(load_multirange(left), load_multirange(right)), out);
}
void to_multirange(std::string_view range, std::string& out) {
    store_multirange(ranges_of(range), out);
}
Status gather_ranges(std::string_view given, std::string& out) {
    const ArrayView array(given);
    if (array.dimension_count() > 1)
        return Error(SqlState::kCardinalityViolation,
                     "multiranges cannot be constructed from multidimensional arrays");
    std::vector<Range> ranges;
    ArrayView::Cursor cursor = array.elements();
    while (cursor.next()) {
        if (cursor.is_null())
            return Error(SqlState::kNullValueNotAllowed,
                         "multirange values cannot contain null members");
        ranges.push_back(load_range(cursor.datum().as<std::string_view>()));
    }
    store_multirange(make_multirange(*find_range_type(array.element_type()), std::move(ranges)),
                     out);
    return {};
}
Status no_ranges(EvalContext&, std::span<const Vector>, std::size_t count, Vector& out) {
    std::string stored;
    store_multirange({find_range_type(out.type().oid), {}}, stored);
    for (std::size_t row = 0; row < count; ++row) out.set(row, Datum::of(std::string_view(stored)));
    return {};
}

constexpr std::string_view kHalfOpenRange =
    "Creates a range that includes the lower bound and excludes the upper bound.";
constexpr std::string_view kFlaggedRange =
    "Creates a range whose bounds are inclusive or exclusive as given by '[]', '[)', '(]' or '()'.";

constexpr FunctionSpec kRangeFunctions[] = {
    on_null(function(3840, "int4range(integer, integer) -> int4range", construct_range,
                     kHalfOpenRange, {"SELECT int4range(1, 5)", "[1,5)"})),
    on_null(function(3841, "int4range(integer, integer, text) -> int4range", construct_range,
                     kFlaggedRange, {"SELECT int4range(1, 5, '[]')", "[1,6)"})),
    on_null(
        function(3844, "numrange(numeric, numeric) -> numrange", construct_range, kHalfOpenRange)),
    on_null(function(3845, "numrange(numeric, numeric, text) -> numrange", construct_range,
                     kFlaggedRange)),
    on_null(function(3933,
                     "tsrange(timestamp without time zone, timestamp without time zone) -> tsrange",
                     construct_range, kHalfOpenRange)),
    on_null(function(
        3934, "tsrange(timestamp without time zone, timestamp without time zone, text) -> tsrange",
        construct_range, kFlaggedRange)),
    on_null(function(3937,
                     "tstzrange(timestamp with time zone, timestamp with time zone) -> tstzrange",
                     construct_range, kHalfOpenRange)),
    on_null(function(
        3938, "tstzrange(timestamp with time zone, timestamp with time zone, text) -> tstzrange",
        construct_range, kFlaggedRange)),
    on_null(function(3941, "daterange(date, date) -> daterange", construct_range, kHalfOpenRange)),
    on_null(
        function(3942, "daterange(date, date, text) -> daterange", construct_range, kFlaggedRange)),
    on_null(
        function(3945, "int8range(bigint, bigint) -> int8range", construct_range, kHalfOpenRange)),
    on_null(function(3946, "int8range(bigint, bigint, text) -> int8range", construct_range,
                     kFlaggedRange)),
    on_null(function(3848, "lower(anyrange) -> anyelement", end_value<true>,
                     "Lower bound of a range, or null if the range is empty or has no lower bound.",
                     {"SELECT lower(numrange(1.1, 2.2))", "1.1"})),
    on_null(function(3849, "upper(anyrange) -> anyelement", end_value<false>,
                     "Upper bound of a range, or null if the range is empty or has no upper bound.",
                     {"SELECT upper(numrange(1.1, 2.2))", "2.2"})),
    function(3850, "isempty(anyrange) -> boolean", vectorise<is_empty>,
             "Tests whether a range is empty.", {"SELECT isempty(numrange(1.1, 2.2))", "f"}),
    function(3851, "lower_inc(anyrange) -> boolean", vectorise<is_inclusive<true>>,
             "Tests whether the lower bound of a range is inclusive.",
             {"SELECT lower_inc(numrange(1.1, 2.2))", "t"}),
    function(3852, "upper_inc(anyrange) -> boolean", vectorise<is_inclusive<false>>,
             "Tests whether the upper bound of a range is inclusive.",
             {"SELECT upper_inc(numrange(1.1, 2.2))", "f"}),
    function(3853, "lower_inf(anyrange) -> boolean", vectorise<is_infinite<true>>,
             "Tests whether a range has no lower bound.",
             {"SELECT lower_inf('(,)'::daterange)", "t"}),
    function(3854, "upper_inf(anyrange) -> boolean", vectorise<is_infinite<false>>,
             "Tests whether a range has no upper bound.",
             {"SELECT upper_inf('(,)'::daterange)", "t"}),
    function(4057, "range_merge(anyrange, anyrange) -> anyrange", vectorise<merge_ranges>,
             "Smallest range that contains both given ranges.",
             {"SELECT range_merge('[1,2)'::int4range, '[3,4)'::int4range)", "[1,4)"}),
    internal(3857, "range_overlaps(anyrange, anyrange) -> boolean", vectorise<do_ranges_meet>),
    internal(3858, "range_contains_elem(anyrange, anyelement) -> boolean", contains_value<1>),
    internal(3860, "elem_contained_by_range(anyelement, anyrange) -> boolean", contains_value<0>),
    internal(3859, "range_contains(anyrange, anyrange) -> boolean", vectorise<contains_ranges>),
    internal(3861, "range_contained_by(anyrange, anyrange) -> boolean",
             vectorise<swapped<contains_ranges>>),
    internal(3862, "range_adjacent(anyrange, anyrange) -> boolean",
             vectorise<compare_spans<are_ranges_adjacent>>),
    internal(3863, "range_before(anyrange, anyrange) -> boolean",
             vectorise<compare_spans<kBefore>>),
    internal(3864, "range_after(anyrange, anyrange) -> boolean", vectorise<compare_spans<kAfter>>),
    internal(3865, "range_overleft(anyrange, anyrange) -> boolean",
             vectorise<compare_spans<kNotRight>>),
    internal(3866, "range_overright(anyrange, anyrange) -> boolean",
             vectorise<compare_spans<kNotLeft>>),
    internal(3867, "range_union(anyrange, anyrange) -> anyrange", vectorise<union_ranges>),
    internal(3868, "range_intersect(anyrange, anyrange) -> anyrange", vectorise<intersect_ranges>),
    internal(3869, "range_minus(anyrange, anyrange) -> anyrange", vectorise<subtract_range>),
    on_null(function(4235, "lower(anymultirange) -> anyelement", end_value<true>,
                     "Lower bound of a multirange, or null if it is empty or has no lower bound.",
                     {"SELECT lower('{[1,3),[5,7)}'::int4multirange)", "1"})),
    on_null(function(4236, "upper(anymultirange) -> anyelement", end_value<false>,
                     "Upper bound of a multirange, or null if it is empty or has no upper bound.",
                     {"SELECT upper('{[1,3),[5,7)}'::int4multirange)", "7"})),
    function(4237, "isempty(anymultirange) -> boolean", vectorise<is_empty>,
             "Tests whether a multirange is empty.", {"SELECT isempty('{}'::int4multirange)", "t"}),
    function(4238, "lower_inc(anymultirange) -> boolean", vectorise<is_inclusive<true>>,
             "Tests whether the lower bound of a multirange is inclusive."),
    function(4239, "upper_inc(anymultirange) -> boolean", vectorise<is_inclusive<false>>,
             "Tests whether the upper bound of a multirange is inclusive."),
    function(4240, "lower_inf(anymultirange) -> boolean", vectorise<is_infinite<true>>,
             "Tests whether a multirange has no lower bound."),
    function(4241, "upper_inf(anymultirange) -> boolean", vectorise<is_infinite<false>>,
             "Tests whether a multirange has no upper bound."),
    function(4228, "range_merge(anymultirange) -> anyrange", vectorise<merge_multirange>,
             "Smallest range that contains an entire multirange.",
             {"SELECT range_merge('{[1,2), [3,4)}'::int4multirange)", "[1,4)"}),
    function(4298, "multirange(anyrange) -> anymultirange", vectorise<to_multirange>,
             "Creates a multirange from one range.",
             {"SELECT multirange('[1,2)'::int4range)", "{[1,2)}"}),
    function(4280, "int4multirange() -> int4multirange", no_ranges, "Creates an empty multirange."),
    function(4283, "nummultirange() -> nummultirange", no_ranges, "Creates an empty multirange."),
    function(4286, "tsmultirange() -> tsmultirange", no_ranges, "Creates an empty multirange."),
    function(4289, "tstzmultirange() -> tstzmultirange", no_ranges, "Creates an empty multirange."),
    function(4292, "datemultirange() -> datemultirange", no_ranges, "Creates an empty multirange."),
    function(4295, "int8multirange() -> int8multirange", no_ranges, "Creates an empty multirange."),
    function(4282, "int4multirange(variadic int4range[]) -> int4multirange",
             vectorise<gather_ranges>, "Creates a multirange from the given ranges.",
             {"SELECT int4multirange('[1,3)', '[2,5)', '[7,8)')", "{[1,5),[7,8)}"}),
    function(4285, "nummultirange(variadic numrange[]) -> nummultirange", vectorise<gather_ranges>,
             "Creates a multirange from the given ranges."),
    function(4288, "tsmultirange(variadic tsrange[]) -> tsmultirange", vectorise<gather_ranges>,
             "Creates a multirange from the given ranges."),
    function(4291, "tstzmultirange(variadic tstzrange[]) -> tstzmultirange",
             vectorise<gather_ranges>, "Creates a multirange from the given ranges."),
    function(4294, "datemultirange(variadic daterange[]) -> datemultirange",
             vectorise<gather_ranges>, "Creates a multirange from the given ranges."),
    function(4297, "int8multirange(variadic int8range[]) -> int8multirange",
             vectorise<gather_ranges>, "Creates a multirange from the given ranges."),
    internal(4281, "int4multirange(int4range) -> int4multirange", vectorise<to_multirange>),
    internal(4284, "nummultirange(numrange) -> nummultirange", vectorise<to_multirange>),
    internal(4287, "tsmultirange(tsrange) -> tsmultirange", vectorise<to_multirange>),
    internal(4290, "tstzmultirange(tstzrange) -> tstzmultirange", vectorise<to_multirange>),
    internal(4293, "datemultirange(daterange) -> datemultirange", vectorise<to_multirange>),
    internal(4296, "int8multirange(int8range) -> int8multirange", vectorise<to_multirange>),
    internal(4246, "range_overlaps_multirange(anyrange, anymultirange) -> boolean",
             vectorise<do_ranges_meet>),
    internal(4247, "multirange_overlaps_range(anymultirange, anyrange) -> boolean",
             vectorise<do_ranges_meet>),
    internal(4248, "multirange_overlaps_multirange(anymultirange, anymultirange) -> boolean",
             vectorise<do_ranges_meet>),
    internal(4249, "multirange_contains_elem(anymultirange, anyelement) -> boolean",
             contains_value<1>),
    internal(4252, "elem_contained_by_multirange(anyelement, anymultirange) -> boolean",
             contains_value<0>),
    internal(4250, "multirange_contains_range(anymultirange, anyrange) -> boolean",
             vectorise<contains_ranges>),
    internal(4251, "multirange_contains_multirange(anymultirange, anymultirange) -> boolean",
             vectorise<contains_ranges>),
    internal(4541, "range_contains_multirange(anyrange, anymultirange) -> boolean",
             vectorise<contains_ranges>),
    internal(4253, "range_contained_by_multirange(anyrange, anymultirange) -> boolean",
             vectorise<swapped<contains_ranges>>),
    internal(4254, "multirange_contained_by_multirange(anymultirange, anymultirange) -> boolean",
             vectorise<swapped<contains_ranges>>),
    internal(4542, "multirange_contained_by_range(anymultirange, anyrange) -> boolean",
             vectorise<swapped<contains_ranges>>),
    internal(4255, "range_adjacent_multirange(anyrange, anymultirange) -> boolean",
             vectorise<compare_spans<are_ranges_adjacent>>),
    internal(4256, "multirange_adjacent_multirange(anymultirange, anymultirange) -> boolean",
             vectorise<compare_spans<are_ranges_adjacent>>),
    internal(4257, "multirange_adjacent_range(anymultirange, anyrange) -> boolean",
             vectorise<compare_spans<are_ranges_adjacent>>),
    internal(4258, "range_before_multirange(anyrange, anymultirange) -> boolean",
             vectorise<compare_spans<kBefore>>),
    internal(4259, "multirange_before_range(anymultirange, anyrange) -> boolean",
             vectorise<compare_spans<kBefore>>),
    internal(4260, "multirange_before_multirange(anymultirange, anymultirange) -> boolean",
             vectorise<compare_spans<kBefore>>),
    internal(4261, "range_after_multirange(anyrange, anymultirange) -> boolean",
             vectorise<compare_spans<kAfter>>),
    internal(4262, "multirange_after_range(anymultirange, anyrange) -> boolean",
             vectorise<compare_spans<kAfter>>),
    internal(4263, "multirange_after_multirange(anymultirange, anymultirange) -> boolean",
             vectorise<compare_spans<kAfter>>),
    internal(4264, "range_overleft_multirange(anyrange, anymultirange) -> boolean",
             vectorise<compare_spans<kNotRight>>),
    internal(4265, "multirange_overleft_range(anymultirange, anyrange) -> boolean",
             vectorise<compare_spans<kNotRight>>),
    internal(4266, "multirange_overleft_multirange(anymultirange, anymultirange) -> boolean",
             vectorise<compare_spans<kNotRight>>),
    internal(4267, "range_overright_multirange(anyrange, anymultirange) -> boolean",
             vectorise<compare_spans<kNotLeft>>),
    internal(4268, "multirange_overright_range(anymultirange, anyrange) -> boolean",
             vectorise<compare_spans<kNotLeft>>),
    internal(4269, "multirange_overright_multirange(anymultirange, anymultirange) -> boolean",
             vectorise<compare_spans<kNotLeft>>),
    internal(3914, "int4range_canonical(int4range) -> int4range",
             vectorise<unchanged<std::string_view>>),
    internal(3915, "daterange_canonical(daterange) -> daterange",
             vectorise<unchanged<std::string_view>>),
    internal(3928, "int8range_canonical(int8range) -> int8range",
             vectorise<unchanged<std::string_view>>),
    internal(4270, "multirange_union(anymultirange, anymultirange) -> anymultirange",
             vectorise<union_multiranges>),
    internal(4271, "multirange_minus(anymultirange, anymultirange) -> anymultirange",
             vectorise<subtract_multiranges>),
    internal(4272, "multirange_intersect(anymultirange, anymultirange) -> anymultirange",
             vectorise<intersect_multiranges>),
    internal(4401, "range_intersect_agg_transfn(anyrange, anyrange) -> anyrange",
             vectorise<intersect_ranges>),
    internal(4388,
             "multirange_intersect_agg_transfn(anymultirange, anymultirange) -> anymultirange",
             vectorise<intersect_multiranges>),
};

}  // namespace

std::span<const FunctionSpec> range_functions() {
    return kRangeFunctions;
}

}  // namespace aerolith
