#include "executor/joins/spatial_index.h"

#include <bit>
#include <numeric>

#include "catalog/spatial/spatial_class.h"
#include "common/stop_point.h"

namespace aerolith {
namespace {

constexpr std::size_t kLeafRows = 8;

/// Preserves order within a class: only IPv6 addresses and the end of an axis need more than 64 bits, and IPv4 addresses
/// are far below them.
std::uint64_t narrow_coordinate(Coordinate coordinate) {
    return static_cast<std::uint64_t>(coordinate >> 64 ? coordinate >> 64 : coordinate);
}

JoinBounds::Box box_of(const Extent& extent) {
    return {{narrow_coordinate(extent.low[0]), narrow_coordinate(extent.low[1])},
            {narrow_coordinate(extent.high[0]), narrow_coordinate(extent.high[1])}};
}

std::uint64_t centre_of(const JoinBounds::Box& box, std::size_t axis) {
    return box.low[axis] / 2 + box.high[axis] / 2;
}

void extend(JoinBounds::Box& box, const JoinBounds::Box& other) {
    for (std::size_t axis = 0; axis < 2; ++axis) {
        box.low[axis] = std::min(box.low[axis], other.low[axis]);
        box.high[axis] = std::max(box.high[axis], other.high[axis]);
    }
}

}  // namespace

BoundsEvaluator::BoundsEvaluator(const PhysicalHashJoin& join, std::size_t side,
                                 ExecContext& context)
    : join_(join), side_(side), is_operand_(join.spatial->is_operand_left == (side == 0)) {
    const SpatialCondition& spatial = *join.spatial;
    const std::vector<ExprPtr>& arguments = join.conditions[spatial.condition]->children;
    argument_ =
        make_evaluator(*arguments[is_operand_ ? spatial.operand : 1 - spatial.operand], context);
    if (is_operand_ && spatial.has_radius) radius_ = make_evaluator(*arguments[2], context);
}

Status BoundsEvaluator::evaluate(const Chunk& rows, std::vector<JoinBounds>& bounds) const {
    // The arguments refer to the slots of both sides.
    Chunk pairs = rows;
    std::vector<Vector> absent;
    for (const Type& type : join_.child(1 - side_).types)
        absent.push_back(Vector::constant(Value::null(type)));
    pairs.columns.insert(side_ == 0 ? pairs.columns.end() : pairs.columns.begin(), absent.begin(),
                         absent.end());
    const Vector shapes = TRY(argument_->evaluate(pairs));
    const Vector radii = radius_ ? TRY(radius_->evaluate(pairs))
                                 : Vector::constant(Value::of<double>({type_oid::kFloat8}, 0));

    const SpatialCondition& spatial = *join_.spatial;
    const std::vector<ExprPtr>& arguments = join_.conditions[spatial.condition]->children;
    const Oid type = arguments[1 - spatial.operand]->type.oid;
    const ExtentReader read =
        is_operand_ ? ExtentReader(arguments[spatial.operand]->type.oid, type) : ExtentReader(type);
    bounds.assign(rows.size, {});
    for (std::size_t row = 0; row < rows.size; ++row) {
        if (shapes.is_null(row) || radii.is_null(row)) continue;
        const Extent extent = read(shapes.at(row));
        if (is_operand_) {
            const SpatialQuery query =
                spatial_query(spatial.test, widened(extent, radii.at(row).as<double>()));
            if (query.window) bounds[row].box = box_of(*query.window);
            bounds[row].matches_empty = query.includes_empty;
        } else {
            if (!extent.is_empty) bounds[row].box = box_of(extent);
            bounds[row].matches_empty = extent.is_empty;
        }
    }
    return {};
}

void SpatialIndex::add(const JoinBounds& bounds, std::uint32_t row) {
    if (bounds.box) entries_.push_back({*bounds.box, row});
    if (bounds.matches_empty) matching_empty_.push_back(row);
}

void SpatialIndex::seal() {
    if (entries_.empty()) return;
    nodes_.resize(2 * std::bit_ceil((entries_.size() + kLeafRows - 1) / kLeafRows));
    build(0, 0, entries_.size());
}

void SpatialIndex::build(std::size_t node, std::size_t begin, std::size_t end) {
    const std::span entries = std::span(entries_).subspan(begin, end - begin);
    JoinBounds::Box centres{{UINT64_MAX, UINT64_MAX}, {0, 0}};
    nodes_[node] = centres;
    for (const Entry& entry : entries) {
        const std::array centre{centre_of(entry.box, 0), centre_of(entry.box, 1)};
        extend(centres, {centre, centre});
        extend(nodes_[node], entry.box);
    }
    if (entries.size() <= kLeafRows) return;
    stop_point();
    const std::size_t axis = centres.high[1] - centres.low[1] > centres.high[0] - centres.low[0];
    const std::size_t middle = std::midpoint(begin, end);
    WorkCounter work;
    std::ranges::nth_element(entries, entries.begin() + static_cast<std::ptrdiff_t>(middle - begin),
                             work.counting(std::less()),
                             [axis](const Entry& entry) { return centre_of(entry.box, axis); });
    build(2 * node + 1, begin, middle);
    build(2 * node + 2, middle, end);
}

void SpatialIndex::search(const JoinBounds& bounds, std::vector<std::uint32_t>& rows) const {
    rows.clear();
    if (bounds.box && !entries_.empty()) search(*bounds.box, 0, 0, entries_.size(), rows);
    // A value with this mark has no box, so the tree has not returned these rows.
    if (bounds.matches_empty)
        rows.insert(rows.end(), matching_empty_.begin(), matching_empty_.end());
}

void SpatialIndex::search(const JoinBounds::Box& box, std::size_t node, std::size_t begin,
                          std::size_t end, std::vector<std::uint32_t>& rows) const {
    if (end - begin <= kLeafRows) {
        for (std::size_t i = begin; i < end; ++i)
            if (entries_[i].box.overlaps(box)) rows.push_back(entries_[i].row);
        return;
    }
    const std::size_t middle = std::midpoint(begin, end);
    if (nodes_[2 * node + 1].overlaps(box)) search(box, 2 * node + 1, begin, middle, rows);
    if (nodes_[2 * node + 2].overlaps(box)) search(box, 2 * node + 2, middle, end, rows);
}

}  // namespace aerolith
