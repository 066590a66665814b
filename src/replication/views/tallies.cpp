#include "replication/views/tallies.h"

#include <cfloat>
#include <cmath>

#include "functions/registry.h"
#include "storage/encoding/stored_fields.h"
#include "types/datetime/interval_infinity.h"
#include "types/numeric/numeric_math.h"

namespace aerolith {
namespace {

// Classes are stored, and must not change.
constexpr std::int32_t kNanClass = -1, kInfinityClass = -2, kMinusInfinityClass = -3;
constexpr std::int32_t kMicrosClass = 0, kDaysClass = 1, kMonthsClass = 2;
/// The floats of class c are counted in units of 2^(c * kFloatClassBits - kFloatClassBias).
constexpr int kFloatClassBits = 32, kFloatClassBias = 1152;

std::int32_t non_finite_class(bool is_nan, bool is_negative) {
    return is_nan ? kNanClass : is_negative ? kMinusInfinityClass : kInfinityClass;
}

struct StoredTally {
    std::int32_t value_class = 0;
    std::int64_t count = 0;
    std::string total = {};

    void fields(auto& archive) { archive(value_class, count, total); }
};

}  // namespace

Status Tallies::add_to(std::int32_t value_class, std::int64_t count, const Numeric& amount) {
    Tally& tally = classes_[value_class];
    tally.count += count;
    tally.total = TRY(add_numerics(tally.total, amount));
    if (tally.count == 0 && tally.total.is_zero()) classes_.erase(value_class);
    return {};
}

Status Tallies::add_float(double value, int weight) {
    constexpr int kDigits = std::numeric_limits<double>::digits;
    if (!std::isfinite(value))
        return add_to(non_finite_class(std::isnan(value), value < 0), weight, {});
    int exponent = 0;
    const auto mantissa =
        static_cast<std::int64_t>(std::ldexp(std::frexp(value, &exponent), kDigits));
    const int bit = exponent - kDigits + kFloatClassBias;
    Numeric amount = Numeric::of(mantissa * weight);
    amount.small <<= bit % kFloatClassBits;
    return add_to(bit / kFloatClassBits, weight, amount);
}

Status Tallies::add(IncrementalAggregate::Kind kind, const Vector& column, std::size_t row,
                    int weight) {
    if (kind == IncrementalAggregate::Kind::kCount) return add_to(0, weight, {});
    const auto add_exact = [&](std::int32_t value_class, const Numeric& amount) {
        return add_to(value_class, weight, weight > 0 ? amount : negate_numeric(amount));
    };
    const Datum value = column.at(row);
    const Physical physical = column.physical();
    if (physical == physical_of<float>()) return add_float(value.as<float>(), weight);
    if (physical == physical_of<double>()) return add_float(value.as<double>(), weight);
    if (physical == physical_of<Interval>()) {
        const auto interval = value.as<Interval>();
        if (interval == infinite_interval(1) || interval == infinite_interval(-1))
            return add_to(non_finite_class(false, interval.months < 0), weight, {});
        TRY(add_exact(kMicrosClass, Numeric::of(interval.microseconds)));
        TRY(add_exact(kDaysClass, Numeric::of(interval.days)));
        return add_exact(kMonthsClass, Numeric::of(interval.months));
    }
    if (physical == Physical::kBytes) {
        const Numeric number = decode_numeric(value.as<std::string_view>());
        return number.finite() ? add_exact(number.scale, number)
                               : add_to(non_finite_class(number.nan, number.negative), weight, {});
    }
    return add_exact(0, Numeric::of(widened_integer(value, physical)));
}

Status Tallies::merge(const Tallies& other) {
    for (const auto& [value_class, tally] : other.classes_)
        TRY(add_to(value_class, tally.count, tally.total));
    return {};
}

double Tallies::special() const {
    if (classes_.contains(kNanClass)) return std::nan("");
    return (classes_.contains(kInfinityClass) ? HUGE_VAL : 0) -
           (classes_.contains(kMinusInfinityClass) ? HUGE_VAL : 0);
}

Result<Value> Tallies::float_result(Type type, std::int64_t divisor) const {
    long double sum = special();
    const bool is_finite = sum == 0;
    if (is_finite) {
        BigInteger exact;
        for (const auto& [value_class, tally] : classes_)
            exact += tally.total.signed_value() * (BigInteger(1) << value_class * kFloatClassBits);
        sum = std::ldexp(exact.convert_to<long double>(), -kFloatClassBias);
    }
    const bool is_real = type.oid == type_oid::kFloat4;
    if (is_finite && std::abs(sum) > (is_real ? double{FLT_MAX} : DBL_MAX))
        return Error(SqlState::kNumericValueOutOfRange, "value out of range: overflow");
    return is_real ? Value::of(type, static_cast<float>(sum))
                   : Value::of(type, static_cast<double>(sum) / static_cast<double>(divisor));
}

Result<Value> Tallies::interval_result(bool is_average, EvalContext& eval) const {
    constexpr Oid kIntervalDivide = 1326;
    const auto overflow = [] {
        return Error(SqlState::kDatetimeFieldOverflow, "interval out of range");
    };
    if (std::isnan(special())) return overflow();
    if (special() != 0)
        return Value::of({type_oid::kInterval}, infinite_interval(special() > 0 ? 1 : -1));
    std::int64_t fields[3] = {};
    for (const auto& [field, tally] : classes_) {
        const std::optional<std::int64_t> total = numeric_to_int64(tally.total);
        if (!total || (field != kMicrosClass && !std::in_range<std::int32_t>(*total)))
            return overflow();
        fields[field] = *total;
    }
    const Value sum =
        Value::of({type_oid::kInterval},
                  Interval{fields[kMicrosClass], static_cast<std::int32_t>(fields[kDaysClass]),
                           static_cast<std::int32_t>(fields[kMonthsClass])});
    if (!is_average) return sum;
    const auto count = static_cast<double>(classes_.begin()->second.count);
    const Vector arguments[] = {Vector::constant(sum),
                                Vector::constant(Value::of({type_oid::kFloat8}, count))};
    Vector quotient(sum.type(), 1);
    TRY(call_function(*Registry::instance().scalar(kIntervalDivide), eval, arguments, 1, quotient));
    return quotient.value(0);
}

Result<Value> Tallies::result(const IncrementalAggregate& aggregate, EvalContext& eval) const {
    const Type type = aggregate.result;
    const bool is_average = aggregate.kind == IncrementalAggregate::Kind::kAverage;
    std::int64_t count = 0;
    for (const auto& [value_class, tally] : classes_) count += tally.count;
    if (aggregate.kind == IncrementalAggregate::Kind::kCount) return Value::int8(count);
    if (count == 0) return Value::null(type);
    if (type.oid == type_oid::kInterval) return interval_result(is_average, eval);
    if (type.oid == type_oid::kFloat4 || type.oid == type_oid::kFloat8)
        return float_result(type, is_average ? count : 1);
    Numeric sum;
    if (const double other = special(); other != 0)
        sum = std::isnan(other) ? Numeric::not_a_number() : Numeric::infinity(other < 0);
    for (const auto& [value_class, tally] : classes_) sum = TRY(add_numerics(sum, tally.total));
    if (type.oid != type_oid::kNumeric) {
        if (const std::optional<std::int64_t> whole = numeric_to_int64(sum))
            return Value::of(type, *whole);
        return Error(SqlState::kNumericValueOutOfRange, "bigint out of range");
    }
    if (is_average) sum = TRY(divide_numerics(sum, Numeric::of(count)));
    std::string bytes;
    encode_numeric(sum, bytes);
    return Value::of<std::string_view>(type, bytes);
}

std::string Tallies::encode() const {
    std::vector<StoredTally> stored;
    for (const auto& [value_class, tally] : classes_) {
        stored.push_back({value_class, tally.count});
        encode_numeric(tally.total, stored.back().total);
    }
    return encode_stored_fields(stored);
}

Result<Tallies> Tallies::decode(std::string_view bytes) {
    Tallies tallies;
    for (const StoredTally& stored : TRY(decode_stored_fields<std::vector<StoredTally>>(bytes)))
        tallies.classes_[stored.value_class] = {stored.count, decode_numeric(stored.total)};
    return tallies;
}

}  // namespace aerolith
