#pragma once

#include "catalog/native_code.h"
#include "functions/aggregate/aggregate_state.h"

namespace aerolith {

/// The callbacks of a native aggregate. State is as for kAggregateCode, with fields() and with
///   Status add(std::span<const Vector> arguments, std::size_t row, Arena&)   any argument may be NULL
template <class State>
constexpr AggregateSpec kNativeAggregateCode =
    mergeable_code<State>([](EvalContext&, std::span<const Vector> arguments, std::size_t count,
                             std::byte* const* states, Arena& arena) -> Status {
        for (std::size_t row = 0; row < count; ++row)
            TRY(state_in<State>(states[row]).add(arguments, row, arena));
        return {};
    });

template <class State>
NativeFunction native_aggregate(std::string declaration) {
    return {.declaration = std::move(declaration), .aggregate = &kNativeAggregateCode<State>};
}

}  // namespace aerolith
