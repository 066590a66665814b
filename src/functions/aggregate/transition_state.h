#pragma once

#include <array>

#include "types/array/array.h"
#include "types/datetime/interval.h"
#include "types/type_info.h"

// The states of PostgreSQL's transition functions. `State` is a std::array of double, std::int64_t or Interval.
namespace aerolith {

/// Reads a state from an SQL array. Fails with 22023 if the array has another shape.
template <class State>
Result<State> load_transition_state(std::string_view bytes) {
    const ArrayView array(bytes);
    State state{};
    std::size_t loaded = 0;
    // PostgreSQL's interval functions report NULL separately, and accept any dimensions.
    constexpr bool kIsInterval = std::is_same_v<typename State::value_type, Interval>;
    for (ArrayView::Cursor at = array.elements(); kIsInterval && at.next();)
        if (at.is_null())
            return Error(SqlState::kNullValueNotAllowed,
                         "null array element not allowed in this context");
    if ((kIsInterval || array.dimension_count() == 1) && array.size() == state.size())
        for (ArrayView::Cursor at = array.elements(); at.next() && !at.is_null();)
            state[loaded++] = at.datum().as<typename State::value_type>();
    if (loaded == state.size()) return state;
    return error(SqlState::kInvalidParameterValue, "expected {}-element {} array", state.size(),
                 array.element_info().name);
}

/// Appends a state to `out` as an SQL array.
template <class State>
Status store_transition_state(const State& state, std::string& out) {
    ArrayBuilder array(std::is_same_v<typename State::value_type, double>     ? type_oid::kFloat8
                       : std::is_same_v<typename State::value_type, Interval> ? type_oid::kInterval
                                                                              : type_oid::kInt8);
    for (const auto& number : state) array.add(Datum::of(number));
    array.finish(out);
    return {};
}

}  // namespace aerolith
