#include "executor/operators/zone_bounds.h"

#include "executor/expression/evaluator.h"
#include "planner/logical/comparisons.h"
#include "types/array/array.h"
#include "types/datetime/calendar.h"

namespace aerolith {
namespace {

using IntegerRange = std::pair<std::int64_t, std::int64_t>;
constexpr IntegerRange kAnyInteger{INT64_MIN, INT64_MAX};

bool is_point_in_time(Oid type) {
    return type == type_oid::kDate || type == type_oid::kTimestamp ||
           type == type_oid::kTimestamptz;
}

/// Returns a range of stored values of type `column`, such that those below it are less than `value` and those above it
/// are greater.
IntegerRange range_around(Oid column, Oid type, Datum value) {
    const bool is_exact = compare_as_integers(column, type);
    if (!is_exact && !(is_point_in_time(column) && is_point_in_time(type))) return kAnyInteger;
    const std::int64_t integer = widened_integer(value, physical_of_type(type));
    if (is_exact) return {integer, integer};
    // The limit excludes infinities and prevents overflow.
    constexpr std::int64_t kMaxDays = 100'000'000;
    const std::int64_t day = type == type_oid::kDate ? integer : floor_div(integer, kMicrosPerDay);
    if (std::abs(day) > kMaxDays) return kAnyInteger;
    // The offset of a time zone is less than a week.
    const bool has_zone = column == type_oid::kTimestamptz || type == type_oid::kTimestamptz;
    const std::int64_t margin = has_zone ? 7 : 0,
                       unit = column == type_oid::kDate ? 1 : kMicrosPerDay;
    return {(day - margin) * unit, (day + margin + 1) * unit};
}

/// Like range_around(), for a value or for all elements of an array.
IntegerRange range_around(Oid column, const Value& value) {
    if (value.is_null()) return kAnyInteger;
    if (!type_info(value.type().oid).is_array())
        return range_around(column, value.type().oid, value.datum());
    IntegerRange all{INT64_MAX, INT64_MIN};
    const ArrayView array(value.as<std::string_view>());
    for (auto element = array.elements(); element.next();) {
        if (element.is_null()) continue;
        const auto [low, high] = range_around(column, array.element_type(), element.datum());
        all = {std::min(all.first, low), std::max(all.second, high)};
    }
    return all;
}

/// Returns the built-in operator of a comparison, or of `operator ANY (array)`, and otherwise null.
const OperatorSpec* built_in_comparison(const Expr& condition) {
    if (condition.kind == ExprKind::kAnyAll) {
        const auto& call = condition.get<AnyAllCall>();
        return call.all || call.comparison->routine ? nullptr : call.op;
    }
    if (condition.kind != ExprKind::kFunction || condition.children.size() != 2) return nullptr;
    return condition.call().function->routine ? nullptr : condition.call().op;
}

}  // namespace

ZoneBounds::ZoneBounds(const PhysicalScan& scan, std::span<const ExprPtr> conditions,
                       ColumnMask columns, ExecContext& context)
    : scan_(scan), context_(context) {
    // A volatile function must be called for the same rows as without zone maps.
    if (std::ranges::any_of(conditions, [](const ExprPtr& each) { return is_volatile(*each); }))
        return;
    for (const ExprPtr& condition : conditions) {
        const OperatorSpec* op = built_in_comparison(*condition);
        if (!op) continue;
        const Expr *operand = condition->children[0].get(), *value = condition->children[1].get();
        const bool is_mirrored = strip_relabels(*value).kind == ExprKind::kSlot;
        if (is_mirrored) std::swap(operand, value);
        const Expr& slot = strip_relabels(*operand);
        if (slot.kind != ExprKind::kSlot || scan.output[slot.column()] <= 0 ||
            !compare_as_integers(operand->type.oid, operand->type.oid) ||
            !is_same_for_all_rows(*value) || !can_reevaluate(condition->children))
            continue;
        const auto column = static_cast<std::size_t>(scan.output[slot.column()]) - 1;
        if (columns.has(column))
            bounds_.push_back(
                {column, operand->type.oid, is_mirrored ? mirrored(op->kind) : op->kind, value});
    }
}

ColumnMask ZoneBounds::columns() const {
    ColumnMask all;
    for (const Bound& bound : bounds_) all.add(ColumnMask::of(bound.column));
    return all;
}

void ZoneBounds::renew() {
    using enum OperatorSpec::Kind;
    for (auto& [column, type, kind, compared, low, high] : bounds_) {
        low = INT64_MIN, high = INT64_MAX;
        // The filter raises the error if a row reaches the condition.
        const Result<Value> value = evaluate_scalar(*compared, context_);
        if (!value.ok() || value->type().oid != compared->type.oid) continue;
        const IntegerRange range = range_around(type, *value);
        if (kind == kEqual || kind == kGreater || kind == kGreaterEqual) low = range.first;
        if (kind == kEqual || kind == kLess || kind == kLessEqual) high = range.second;
    }
}

bool ZoneBounds::admits(const SegmentBatch& batch) const {
    return std::ranges::all_of(bounds_, [&](const Bound& bound) {
        return batch.may_have(bound.column, bound.low, bound.high);
    });
}

Result<std::vector<KeySpan>> ZoneBounds::admitted_spans(SegmentPiece& piece) const {
    if (!piece.cursor) return std::vector{piece.span};
    std::vector<KeySpan> spans;
    SegmentBatch batch;
    KeyValueBatch keys;
    for (bool was_admitted = false, is_first = true;; is_first = false) {
        TRY(context_.eval.check_interrupts());
        TRY(piece.cursor->next(batch));
        if (batch.size() == 0) return spans;
        const bool is_admitted = admits(batch);
        if (!is_admitted) count_block(false, scan_, context_);
        if (is_admitted == std::exchange(was_admitted, is_admitted)) continue;
        batch.select({0});
        batch.keys(keys);
        if (is_admitted)
            spans.push_back(
                {is_first ? piece.span.start : std::string(keys.key(0)), piece.span.end});
        else
            spans.back().end = keys.key(0);
    }
}

void count_block(bool is_read, const PhysicalScan& scan, ExecContext& context) {
    if (!context.worker.statistics) return;
    PlanNodeStatistics& counted = (*context.worker.statistics)[&scan];
    ++(is_read ? counted.blocks_read : counted.blocks_skipped);
}

}  // namespace aerolith
