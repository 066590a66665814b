#include "planner/bind/query/gap_rows.h"

#include <cmath>

#include "catalog/routine.h"
#include "catalog/time_partitions.h"
#include "functions/datetime/time_bucket.h"
#include "functions/datetime/zone_arithmetic.h"
#include "types/datetime/calendar.h"

namespace aerolith {
namespace {

/// Returns the microseconds of a date or a timestamp, and an integer unchanged.
std::int64_t axis_position(const Value& value) {
    const std::int64_t time = time_of(value);
    if (value.type().oid != type_oid::kDate) return time;
    return static_cast<std::int64_t>(
        std::clamp<__int128>(__int128{time} * kMicrosPerDay, INT64_MIN, INT64_MAX));
}

class GapRows final : public SetSource {
  public:
    static Result<std::unique_ptr<SetSource>> open(EvalContext& context,
                                                   std::span<const Value> arguments) {
        const Value &width = arguments[0], &zone = arguments[1], &own = arguments[4],
                    &next = arguments[5];
        if (width.is_null()) return invalid("bucket_width cannot be NULL");
        auto rows = std::make_unique<GapRows>();
        const bool is_integer = width.type().oid != type_oid::kInterval;
        std::optional<Zone> local;
        if (!zone.is_null()) local = TRY(named_zone(zone.as<std::string_view>(), context.format()));
        rows->buckets_ =
            TRY(is_integer ? TimeBuckets::of_integer(time_of(width))
                           : TimeBuckets::of_interval(width.as<Interval>(), {}, local));
        std::int64_t start = INT64_MIN;
        for (auto bound = arguments.subspan(6); !bound.empty(); bound = bound.subspan(2)) {
            using Kind = OperatorSpec::Kind;
            if (bound[1].is_null()) return invalid("start and finish cannot be NULL");
            const auto kind = static_cast<Kind>(bound[0].as<std::int32_t>());
            std::int64_t time = axis_position(bound[1]);
            if (!is_integer && is_infinite_timestamp(time))
                return invalid("start and finish must be finite");
            if ((kind == Kind::kGreater || kind == Kind::kLessEqual) && time < INT64_MAX)
                time += own.type().oid == type_oid::kDate ? kMicrosPerDay : 1;
            if (kind == Kind::kGreater || kind == Kind::kGreaterEqual)
                start = std::max(start, time);
            else
                rows->finish_ = std::min(rows->finish_, time);
        }
        rows->at_ = TRY(rows->buckets_.start_of(start));
        rows->own_ = own;
        rows->has_own_ = !arguments[2].is_null();
        // A NULL bucket sorts last.
        rows->own_at_ = own.is_null() ? INT64_MAX : axis_position(own);
        if (!arguments[3].is_null()) rows->skip_to_own();
        if (!next.is_null()) rows->finish_ = std::min(rows->finish_, axis_position(next));
        // The previous group has filled up to the end.
        if (own.is_null() && !arguments[3].is_null()) rows->at_ = INT64_MAX;
        return std::unique_ptr<SetSource>(std::move(rows));
    }

    Status next(EvalContext& context, Chunk& out) override {
        TRY(context.check_interrupts());
        const Type type = own_.type();
        out = {{Vector(type), Vector({type_oid::kInt4})}, 0};
        const auto add = [&](const Value& bucket, GapPlace place) {
            out.columns[0].set_value(out.size, bucket);
            out.columns[1].set(out.size++, Datum::of(static_cast<std::int32_t>(place)));
        };
        while (out.size < kVectorSize && (has_own_ || at_ < finish_)) {
            if (has_own_ && at_ >= std::min(own_at_, finish_)) {
                add(own_, GapPlace::kGroup);
                has_own_ = false;
                is_after_ = true;
                if (at_ <= own_at_) at_ = own_at_ == INT64_MAX ? own_at_ : buckets_.next(own_at_);
                continue;
            }
            add(time_value(type, type.oid == type_oid::kDate ? floor_div(at_, kMicrosPerDay) : at_),
                is_after_ ? GapPlace::kAfter : GapPlace::kBefore);
            at_ = buckets_.next(at_);
        }
        return {};
    }

  private:
    static Error invalid(std::string_view reason) {
        return error(SqlState::kInvalidParameterValue, "invalid time_bucket_gapfill argument: {}",
                     reason);
    }
    void skip_to_own() { at_ = std::max(at_, own_at_); }

    TimeBuckets buckets_;
    Value own_;
    bool has_own_ = false, is_after_ = false;
    std::int64_t own_at_ = 0, at_ = 0, finish_ = INT64_MAX;
};

Status interpolate_rows(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                        Vector& out) {
    const Oid type = out.type().oid;
    const auto number = [&](const Value& value) -> long double {
        if (type == type_oid::kFloat4) return value.as<float>();
        return type == type_oid::kFloat8 ? value.as<double>()
                                         : static_cast<long double>(time_of(value));
    };
    for (std::size_t row = 0; row < count; ++row) {
        if (std::ranges::any_of(arguments, [&](const Vector& each) { return each.is_null(row); })) {
            out.set_null(row);
            continue;
        }
        const auto time = [&](std::size_t i) {
            return static_cast<long double>(time_of(arguments[i].value(row)));
        };
        const long double first = number(arguments[0].value(row)),
                          second = number(arguments[1].value(row));
        const long double value =
            (first * (time(3) - time(4)) + second * (time(4) - time(2))) / (time(3) - time(2));
        out.set_value(row, type == type_oid::kFloat4
                               ? Value::of(out.type(), static_cast<float>(value))
                           : type == type_oid::kFloat8
                               ? Value::of(out.type(), static_cast<double>(value))
                               : time_value(out.type(), static_cast<__int128>(std::round(value))));
    }
    return {};
}

/// A routine without native code keeps its calls in the session, so no other node has to know it.
std::shared_ptr<Routine> gap_routine(std::string name, bool returns_set) {
    FunctionDescriptor function;
    function.name = std::move(name);
    function.volatility = 's';
    function.returns_set = returns_set;
    return std::make_shared<Routine>(std::move(function));
}

}  // namespace

const SetFunction& gap_rows_function() {
    static const auto routine = [] {
        auto made = gap_routine("fill_gaps", true);
        made->set_spec.open = GapRows::open;
        return made;
    }();
    return routine->set;
}

const ScalarFunction& interpolate_function() {
    static const auto routine = [] {
        auto made = gap_routine("interpolate", false);
        made->spec.kernel = interpolate_rows;
        return made;
    }();
    return routine->scalar;
}

}  // namespace aerolith
