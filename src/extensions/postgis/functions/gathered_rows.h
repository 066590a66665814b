#pragma once

#include "extensions/postgis/functions/call.h"
#include "functions/aggregate/aggregate_state.h"

namespace aerolith::postgis {

/// The state of an aggregate that computes its result from all its input: the values of the first argument, and the other
/// arguments of the first row. The first argument has a variable length.
struct GatheredRows {
    /// Ignores a NULL value, unless `keeps_nulls`.
    void add(std::span<const Vector> arguments, std::size_t row, bool keeps_nulls, Arena& arena);
    void merge(const GatheredRows& other, Arena& arena);
    void fields(auto& archive) {
        archive.bytes(values_, size_);
        archive.bytes(parameters_, parameters_size_);
    }

    /// Returns the values. A NULL is an empty string.
    std::vector<std::string_view> values() const;
    std::vector<Geometry> geometries() const;
    /// Returns an argument after the first, counted from 0, or nullopt if it is NULL or absent.
    template <class T>
    std::optional<T> parameter(std::size_t index) const {
        const std::optional<Datum> value = parameter_datum(index);
        return value ? std::optional(value->as<T>()) : std::nullopt;
    }

  private:
    void append(std::string_view bytes, Arena& arena);
    std::optional<Datum> parameter_datum(std::size_t index) const;

    const char *values_ = nullptr,
               *parameters_ = nullptr;  // `size u32 | bytes` for each value; a record
    std::uint32_t size_ = 0, capacity_ = 0, parameters_size_ = 0;
};

namespace binding {

template <auto function>
struct GatheringState : GatheredRows {
    Status finish(Vector& out, std::size_t row) const {
        return caught([&] { function(*this, out, row); });
    }
};

Status gather(EvalContext&, std::span<const Vector> arguments, std::size_t count,
              std::byte* const* states, Arena& arena);

template <auto function, bool is_ordered>
constexpr AggregateSpec kGatheringCode = [] {
    AggregateSpec code = mergeable_code<GatheringState<function>>(gather);
    if (is_ordered) code.combine = nullptr, code.encode = nullptr, code.decode = nullptr;
    return code;
}();

}  // namespace binding

/// Defines an aggregate. `function` takes the GatheredRows, and a vector and a row for the result. If `is_ordered`, it
/// receives the values in their input order, and the aggregate does not run in parallel.
template <auto function, bool is_ordered>
constexpr Definition gathering(std::string_view declaration) {
    return {.declaration = declaration,
            .aggregate = &binding::kGatheringCode<function, is_ordered>};
}

}  // namespace aerolith::postgis
