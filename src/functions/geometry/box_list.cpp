#include "functions/families.h"
#include "functions/geometry/measures.h"
#include "functions/geometry/over_shapes.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

double box_width(const Box& box) {
    return box.high.x - box.low.x;
}
double box_height(const Box& box) {
    return box.high.y - box.low.y;
}
double box_area(const Box& box) {
    return box_width(box) * box_height(box);
}
Point box_center(const Box& box) {
    return middle(box.high, box.low);
}
LineSegment diagonal(const Box& box) {
    return {box.high, box.low};
}
Box box_of_point(Point point) {
    return {point, point};
}
Box box_around_both(const Box& a, const Box& b) {
    return box_around({a.high, a.low, b.high, b.low});
}

bool is_point_in_box(Point point, const Box& box) {
    return box.high.x >= point.x && box.low.x <= point.x && box.high.y >= point.y &&
           box.low.y <= point.y;
}
bool contains_box(const Box& a, const Box& b) {
    return is_at_most(b.high.x, a.high.x) && is_at_most(a.low.x, b.low.x) &&
           is_at_most(b.high.y, a.high.y) && is_at_most(a.low.y, b.low.y);
}
bool do_boxes_overlap(const Box& a, const Box& b) {
    return is_at_most(a.low.x, b.high.x) && is_at_most(b.low.x, a.high.x) &&
           is_at_most(a.low.y, b.high.y) && is_at_most(b.low.y, a.high.y);
}
std::optional<Box> common_part(const Box& a, const Box& b) {
    if (!do_boxes_overlap(a, b)) return std::nullopt;
    // If the coordinates are 0 and -0, the result takes the second box's value.
    return Box{{std::min(b.high.x, a.high.x), std::min(b.high.y, a.high.y)},
               {std::max(b.low.x, a.low.x), std::max(b.low.y, a.low.y)}};
}
double distance_of_boxes(const Box& a, const Box& b) {
    return distance(box_center(a), box_center(b));
}

bool same_box(const Box& a, const Box& b) {
    return are_close(a.high, b.high) && are_close(a.low, b.low);
}
// The other comparison operators compare areas.
bool equal_boxes(const Box& a, const Box& b) {
    return are_close(box_area(a), box_area(b));
}
bool smaller_box(const Box& a, const Box& b) {
    return is_less(box_area(a), box_area(b));
}
bool box_at_most(const Box& a, const Box& b) {
    return is_at_most(box_area(a), box_area(b));
}
Box move_box(const Box& box, Point by) {
    return {add_points(box.high, by), add_points(box.low, by)};
}
Box move_box_back(const Box& box, Point by) {
    return {subtract_points(box.high, by), subtract_points(box.low, by)};
}
Result<Box> stretch_box(const Box& box, Point by) {
    return Box::of(TRY(multiply_points(box.high, by)), TRY(multiply_points(box.low, by)));
}
Result<Box> shrink_box(const Box& box, Point by) {
    return Box::of(TRY(divide_points(box.high, by)), TRY(divide_points(box.low, by)));
}

constexpr FunctionSpec kBoxFunctions[] = {
    function(975, "area(box) -> double precision", kOverShapes<box_area>, "Area of a box.",
             {"SELECT area(box '(2,2),(0,0)')", "4"}),
    function(976, "width(box) -> double precision", kOverShapes<box_width>,
             "Horizontal size of a box.", {"SELECT width(box '(1,2),(0,0)')", "1"}),
    function(977, "height(box) -> double precision", kOverShapes<box_height>,
             "Vertical size of a box.", {"SELECT height(box '(1,2),(0,0)')", "2"}),
    function(1542, "center(box) -> point", kOverShapes<box_center>, "Center point of a box.",
             {"SELECT center(box '(1,2),(0,0)')", "(0.5,1)"}),
    function(981, "diagonal(box) -> lseg", kOverShapes<diagonal>,
             "Diagonal of a box as a line segment, starting at the upper right corner.",
             {"SELECT diagonal(box '(1,2),(0,0)')", "[(1,2),(0,0)]"}),
    function(1421, "box(point, point) -> box", kOverShapes<Box::of>,
             "Creates a box from two opposite corners.",
             {"SELECT box(point(0, 1), point(1, 0))", "(1,1),(0,0)"}),
    function(4067, "bound_box(box, box) -> box", kOverShapes<box_around_both>,
             "Smallest box that contains two boxes.",
             {"SELECT bound_box(box '(1,1),(0,0)', box '(4,4),(3,3)')", "(4,4),(0,0)"}),
    internal(4091, "box(point) -> box", kOverShapes<box_of_point>),
    internal(138, "box_center(box) -> point", kOverShapes<box_center>),
    internal(1534, "point(box) -> point", kOverShapes<box_center>),
    internal(1541, "lseg(box) -> lseg", kOverShapes<diagonal>),
    internal(136, "on_pb(point, box) -> boolean", kOverShapes<is_point_in_box>),
    internal(193, "box_contain_pt(box, point) -> boolean", kOverShapes<swapped<is_point_in_box>>),
    internal(187, "box_contain(box, box) -> boolean", kOverShapes<contains_box>),
    internal(192, "box_contained(box, box) -> boolean", kOverShapes<swapped<contains_box>>),
    internal(125, "box_overlap(box, box) -> boolean", kOverShapes<do_boxes_overlap>),
    internal(980, "box_intersect(box, box) -> box", kOverShapes<common_part>),
    internal(978, "box_distance(box, box) -> double precision", kOverShapes<distance_of_boxes>),
    internal(186, "box_same(box, box) -> boolean", kOverShapes<same_box>),
    internal(128, "box_eq(box, box) -> boolean", kOverShapes<equal_boxes>),
    internal(129, "box_lt(box, box) -> boolean", kOverShapes<smaller_box>),
    internal(127, "box_gt(box, box) -> boolean", kOverShapes<swapped<smaller_box>>),
    internal(130, "box_le(box, box) -> boolean", kOverShapes<box_at_most>),
    internal(126, "box_ge(box, box) -> boolean", kOverShapes<swapped<box_at_most>>),
    internal(1422, "box_add(box, point) -> box", kOverShapes<move_box>),
    internal(1423, "box_sub(box, point) -> box", kOverShapes<move_box_back>),
    internal(1424, "box_mul(box, point) -> box", kOverShapes<stretch_box>),
    internal(1425, "box_div(box, point) -> box", kOverShapes<shrink_box>),
};

}  // namespace

std::span<const FunctionSpec> box_functions() {
    return kBoxFunctions;
}

}  // namespace aerolith
