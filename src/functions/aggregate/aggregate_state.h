#pragma once

#include <new>

#include "functions/aggregate/state_codec.h"
#include "functions/function.h"

namespace aerolith {

/// The callbacks of an aggregate, generated from a state type by kAggregateCode<State>. State must be trivially
/// copyable and provide:
///   void|Status add(const VectorView* arguments, std::size_t row, Arena&)   no argument is NULL
///   void|Status merge(const State& other, Arena&)
///   void|Status finish(Vector& out, std::size_t row) const
/// The initial state is State{}. A state that provides `void fields(auto& archive)` can be sent to other nodes. An
/// aggregate of one argument may provide these fast paths, which return false if they do not apply (add_all() is called
/// only for a vector without NULLs):
/// bool add_all(const Vector&, std::size_t count, Arena&)
/// static bool add_each(const Vector&, std::size_t count, Arena&, auto state_of_row)
/// An aggregate that ignores the values of its arguments may provide this, to add `count` rows without NULLs:
/// void add_count(std::size_t count)
using AggregateCode = AggregateSpec;

/// Returns the State in the bytes of a transition state.
template <class State>
State& state_in(std::byte* state) {
    return *std::launder(reinterpret_cast<State*>(state));
}
template <class State>
const State& state_in(const std::byte* state) {
    return *std::launder(reinterpret_cast<const State*>(state));
}

/// Returns the callbacks of an aggregate whose initial state is State{} and whose states cannot be combined.
template <class State>
constexpr AggregateCode sequential_code(decltype(AggregateSpec::update) update,
                                        decltype(AggregateSpec::finish) finish) {
    return {.state_size = sizeof(State),
            .initialise = [](std::byte* state) { new (state) State{}; },
            .update = update,
            .finish = finish};
}

namespace detail {

inline constexpr std::size_t kMaxAggregateArguments = 4;

template <class State>
struct AggregateFunctions {
    static_assert(std::is_trivially_copyable_v<State> && std::is_trivially_destructible_v<State>);

    static State& at(std::byte* state) { return state_in<State>(state); }
    static const State& at(const std::byte* state) { return state_in<State>(state); }

    static Status update(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                         std::byte* const* states, Arena& arena) {
        return add_rows(arguments, count, arena,
                        [states](std::size_t row) -> State& { return at(states[row]); });
    }
    static Status update_one(std::span<const Vector> arguments, std::size_t count, std::byte* state,
                             Arena& arena) {
        if constexpr (requires { at(state).add_all(arguments[0], count, arena); }) {
            if (count <= kVectorSize && !arguments[0].has_nulls() &&
                at(state).add_all(arguments[0], count, arena))
                return {};
        }
        if constexpr (requires { at(state).add_count(count); }) {
            if (std::ranges::none_of(arguments, &Vector::has_nulls)) {
                at(state).add_count(count);
                return {};
            }
        }
        State local = at(state);  // a local copy can be kept in registers
        TRY(add_rows(arguments, count, arena, [&](std::size_t) -> State& { return local; }));
        at(state) = local;
        return {};
    }
    [[gnu::always_inline]] static Status add_rows(std::span<const Vector> arguments,
                                                  std::size_t count, Arena& arena, auto state_of) {
        if constexpr (requires { State::add_each(arguments[0], count, arena, state_of); }) {
            if (State::add_each(arguments[0], count, arena, state_of)) return {};
        }
        VectorView views[kMaxAggregateArguments];
        bool any_nulls = false;
        for (std::size_t i = 0; i < arguments.size(); ++i) {
            views[i] = arguments[i].view();
            any_nulls |= views[i].nulls != nullptr;
        }
        for (std::size_t row = 0; row < count; ++row) {
            if (any_nulls && is_null(views, arguments.size(), row)) continue;
            if constexpr (std::is_void_v<decltype(state_of(row).add(views, row, arena))>)
                state_of(row).add(views, row, arena);
            else
                TRY(state_of(row).add(views, row, arena));
        }
        return {};
    }
    static bool is_null(const VectorView* views, std::size_t count, std::size_t row) {
        for (std::size_t i = 0; i < count; ++i)
            if (views[i].is_null(row)) return true;
        return false;
    }
    static Status combine(EvalContext&, const std::byte* from, std::byte* into, Arena& arena) {
        if constexpr (std::is_void_v<decltype(at(into).merge(at(from), arena))>)
            at(into).merge(at(from), arena);
        else
            TRY(at(into).merge(at(from), arena));
        return {};
    }
    static Status finish(EvalContext&, const std::byte* state, Vector& out, std::size_t row) {
        if constexpr (std::is_void_v<decltype(at(state).finish(out, row))>)
            at(state).finish(out, row);
        else
            TRY(at(state).finish(out, row));
        return {};
    }

    static void encode(const std::byte* state, std::string& out) {
        StateWriter writer(out);
        writer(at(state));
    }

    static Status decode(std::string_view in, std::byte* state, Arena& arena) {
        StateReader reader(in, arena);
        reader(at(state));
        return reader.finish();
    }

    static constexpr AggregateCode code() {
        AggregateCode all = sequential_code<State>(update, finish);
        all.update_one = update_one;
        all.combine = combine;
        // A State without fields() cannot be sent to another node.
        if constexpr (requires(State state, StateWriter writer) { state.fields(writer); }) {
            all.encode = encode;
            all.decode = decode;
        }
        return all;
    }
};

}  // namespace detail

template <class State>
constexpr AggregateCode kAggregateCode = detail::AggregateFunctions<State>::code();

/// Like kAggregateCode, for a State that has no add(). `update` handles NULL arguments itself.
template <class State>
constexpr AggregateCode mergeable_code(decltype(AggregateSpec::update) update) {
    using Functions = detail::AggregateFunctions<State>;
    AggregateCode code = sequential_code<State>(update, Functions::finish);
    code.skips_nulls = false;
    code.combine = Functions::combine;
    code.encode = Functions::encode;
    code.decode = Functions::decode;
    return code;
}

/// Defines an aggregate that skips rows with a NULL argument.
constexpr AggregateSpec aggregate(Oid oid, std::string_view signature, const AggregateCode& code,
                                  std::string_view summary, FunctionSpec::Example example = {}) {
    AggregateSpec spec = code;
    spec.oid = oid;
    spec.signature = signature;
    spec.summary = summary;
    spec.example = example;
    return spec;
}

/// Marks `spec` as not strict: its `update` handles NULL arguments itself.
constexpr AggregateSpec non_strict_aggregate(AggregateSpec spec) {
    spec.skips_nulls = false;
    return spec;
}

}  // namespace aerolith
