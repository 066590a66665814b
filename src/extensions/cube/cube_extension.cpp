#include <cmath>

#include "extensions/cube/cube.h"
#include "types/array/array.h"

namespace aerolith {
namespace cube {
namespace {

template <class T>
Result<std::vector<T>> numbers_of(std::string_view array,
                                  const char* if_too_long = "array is too long") {
    if (ArrayView(array).size() > kMaxDimensions) return too_many_dimensions(if_too_long);
    std::vector<T> numbers;
    for (auto element = ArrayView(array).elements(); element.next();) {
        if (element.is_null())
            return Error(SqlState::kArraySubscriptError,
                         "cannot work with arrays containing NULLs");
        numbers.push_back(element.datum().as<T>());
    }
    return numbers;
}

Status from_corners(std::string_view first, std::string_view second, std::string& out) {
    Cube cube;
    cube.first = TRY(numbers_of<double>(first, "can't extend cube"));
    if (ArrayView(second).size() != cube.size())
        return Error(SqlState::kArraySubscriptError, "UR and LL arrays must be of same length");
    cube.second = TRY(numbers_of<double>(second));
    return cube.store(out);
}

Status from_point(std::string_view point, std::string& out) {
    Cube cube;
    cube.first = cube.second = TRY(numbers_of<double>(point));
    return cube.store(out);
}

Status with_interval(std::string_view value, double first, double second, std::string& out) {
    Cube cube(value);
    cube.add(first, second);
    return cube.store(out);
}
Status with_number(std::string_view value, double number, std::string& out) {
    return with_interval(value, number, number, out);
}
Status from_interval(double first, double second, std::string& out) {
    return with_interval({}, first, second, out);
}
Status from_number(double number, std::string& out) {
    return with_interval({}, number, number, out);
}

Status subset(std::string_view value, std::string_view dimensions, std::string& out) {
    const Cube cube(value);
    Cube result;
    for (std::int32_t number : TRY(numbers_of<std::int32_t>(dimensions))) {
        const std::size_t at = static_cast<std::size_t>(number) - 1;
        if (at >= cube.size()) return Error(SqlState::kArraySubscriptError, "Index out of bounds");
        result.add(cube.first[at], cube.second[at]);
    }
    return result.store(out);
}

/// As in PostgreSQL, the dimensions that only the left cube has are ignored.
bool contains(std::string_view left, std::string_view right) {
    const Cube a(left), b(right);
    for (std::size_t i = 0; i < b.size(); ++i)
        if (a.low(i) > b.low(i) || a.high(i) < b.high(i)) return false;
    return true;
}

/// Where the cubes are disjoint, the first corner of the intersection is above the second.
Cube intersection(const Cube& a, const Cube& b) {
    Cube result;
    for (std::size_t i = 0; i < std::max(a.size(), b.size()); ++i)
        result.add(std::max(a.low(i), b.low(i)), std::min(a.high(i), b.high(i)));
    return result;
}

Status intersect(std::string_view left, std::string_view right, std::string& out) {
    return intersection(Cube(left), Cube(right)).store(out);
}

Status unite(std::string_view left, std::string_view right, std::string& out) {
    const Cube a(left), b(right);
    Cube result;
    for (std::size_t i = 0; i < std::max(a.size(), b.size()); ++i)
        result.add(std::min(a.low(i), b.low(i)), std::max(a.high(i), b.high(i)));
    return result.store(out);
}

enum class Metric : std::uint8_t { kEuclidean, kTaxicab, kChebyshev };

template <Metric metric>
double distance(std::string_view left, std::string_view right) {
    const Cube common = intersection(Cube(left), Cube(right));
    double total = 0;
    for (std::size_t i = 0; i < common.size(); ++i) {
        const double gap = std::max(0.0, common.first[i] - common.second[i]);
        if (metric == Metric::kChebyshev)
            total = std::max(total, gap);
        else
            total += metric == Metric::kEuclidean ? gap * gap : gap;
    }
    return metric == Metric::kEuclidean ? std::sqrt(total) : total;
}

bool overlap(std::string_view left, std::string_view right) {
    return distance<Metric::kChebyshev>(left, right) == 0;
}

double volume(std::string_view value) {
    const Cube cube(value);
    if (cube.is_point()) return 0;
    double product = 1;
    for (std::size_t i = 0; i < cube.size(); ++i) product *= cube.high(i) - cube.low(i);
    return product;
}

std::int32_t dimensions(std::string_view value) {
    return static_cast<std::int32_t>(Cube(value).size());
}
bool is_point(std::string_view value) {
    return Cube(value).is_point();
}
double lower(std::string_view value, std::int32_t number) {
    return Cube(value).low(static_cast<std::size_t>(number) - 1);
}
double upper(std::string_view value, std::int32_t number) {
    return Cube(value).high(static_cast<std::size_t>(number) - 1);
}

Result<double> coordinate(std::string_view value, std::int32_t number) {
    const Cube cube(value);
    const std::size_t at = static_cast<std::size_t>(number) - 1;
    if (at >= 2 * cube.size())
        return error(SqlState::kArraySubscriptError, "cube index {} is out of bounds", number);
    return at < cube.size() ? cube.first[at] : cube.second[at - cube.size()];
}

/// Numbers the lower and upper bound of each dimension in turn. A negative number negates the result.
Result<double> bound(std::string_view value, std::int32_t number) {
    if (number == 0) return Error(SqlState::kArraySubscriptError, "zero cube index is not defined");
    const auto at = static_cast<std::size_t>(std::abs(std::int64_t{number})) - 1;
    const double result = at % 2 == 0 ? Cube(value).low(at / 2) : Cube(value).high(at / 2);
    return number < 0 ? -result : result;
}

Status enlarge(std::string_view value, double radius, std::int32_t dimensions, std::string& out) {
    const Cube cube(value);
    const std::size_t wanted =
        radius > 0 && dimensions > 0 ? static_cast<std::size_t>(dimensions) : 0;
    Cube result;
    for (std::size_t i = 0; i < std::clamp(wanted, cube.size(), kMaxDimensions); ++i) {
        double low = cube.low(i) - radius, high = cube.high(i) + radius;
        if (low > high) low = high = (low + high) / 2;
        result.add(low, high);
    }
    return result.store(out);
}

}  // namespace
}  // namespace cube

BuiltInExtension cube_extension() {
    using namespace cube;
    BuiltInExtension extension{"cube", "1.5", extension_comment::cube};
    extension.types = {{"cube", describe_cube}};
    extension.functions = {
        {"cube(float8[], float8[]) -> cube", vectorise<from_corners>},
        {"cube(float8[]) -> cube", vectorise<from_point>},
        {"cube(float8) -> cube", vectorise<from_number>},
        {"cube(float8, float8) -> cube", vectorise<from_interval>},
        {"cube(cube, float8) -> cube", vectorise<with_number>},
        {"cube(cube, float8, float8) -> cube", vectorise<with_interval>},
        {"cube_contains(cube, cube) -> bool", vectorise<contains>, {{"@>", "<@"}}},
        {"cube_contained(cube, cube) -> bool", commuted<vectorise<contains>>, {{"<@", "@>"}}},
        {"cube_overlap(cube, cube) -> bool", vectorise<overlap>, {{"&&", "&&"}}},
        {"cube_union(cube, cube) -> cube", vectorise<unite>},
        {"cube_inter(cube, cube) -> cube", vectorise<intersect>},
        {"cube_size(cube) -> float8", vectorise<volume>},
        {"cube_subset(cube, int4[]) -> cube", vectorise<subset>},
        {"cube_distance(cube, cube) -> float8",
         vectorise<distance<Metric::kEuclidean>>,
         {{"<->", "<->"}}},
        {"distance_taxicab(cube, cube) -> float8",
         vectorise<distance<Metric::kTaxicab>>,
         {{"<#>", "<#>"}}},
        {"distance_chebyshev(cube, cube) -> float8",
         vectorise<distance<Metric::kChebyshev>>,
         {{"<=>", "<=>"}}},
        {"cube_dim(cube) -> int4", vectorise<dimensions>},
        {"cube_ll_coord(cube, int4) -> float8", vectorise<lower>},
        {"cube_ur_coord(cube, int4) -> float8", vectorise<upper>},
        {"cube_coord(cube, int4) -> float8", vectorise<coordinate>, {{"->"}}},
        {"cube_coord_llur(cube, int4) -> float8", vectorise<bound>, {{"~>"}}},
        {"cube_is_point(cube) -> bool", vectorise<is_point>},
        {"cube_enlarge(cube, float8, int4) -> cube", vectorise<enlarge>},
        {"cube_send(cube) -> bytea", send_kernel},
    };
    add_comparisons(extension, "cube");
    extension.operator_classes = {ordered_class("cube_ops", "btree", "cube"),
                                  ordered_class("gist_cube_ops", "gist", "cube")};
    return extension;
}

}  // namespace aerolith
