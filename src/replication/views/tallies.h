#pragma once

#include <map>

#include "planner/incremental/incremental_query.h"
#include "types/numeric/numeric.h"

namespace aerolith {

/// The number and the exact sum of some values. Either can be negative while changes are being applied.
struct Tally {
    std::int64_t count = 0;
    Numeric total;
};

/// The state of count, sum or avg for one group. Values are tallied by class (the scale of a numeric, the magnitude of a
/// float, NaN, an infinity), so that a removed value leaves no trace in the result.
class Tallies {
  public:
    /// Adds a non-NULL value if `weight` is 1, and removes it if `weight` is -1.
    Status add(IncrementalAggregate::Kind kind, const Vector& column, std::size_t row, int weight);
    Status merge(const Tallies& other);
    /// Returns the aggregate's result. Fails with 22003 or 22008 if it overflows.
    Result<Value> result(const IncrementalAggregate& aggregate, EvalContext& eval) const;

    /// Returns the stored form, which decode() reads.
    std::string encode() const;
    static Result<Tallies> decode(std::string_view bytes);

  private:
    Status add_to(std::int32_t value_class, std::int64_t count, const Numeric& amount);
    Status add_float(double value, int weight);
    /// Returns NaN or an infinity if the input has one, and otherwise 0.
    double special() const;
    Result<Value> float_result(Type type, std::int64_t divisor) const;
    Result<Value> interval_result(bool is_average, EvalContext& eval) const;

    std::map<std::int32_t, Tally> classes_;
};

}  // namespace aerolith
