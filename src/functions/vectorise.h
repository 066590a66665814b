#pragma once

#include <optional>
#include <tuple>
#include <type_traits>

#include "common/stop_point.h"
#include "functions/function.h"

namespace aerolith {

/// vectorise<&fn> builds a strict ScalarKernel from a plain function over C++ values (bool, std::int32_t, double,
/// std::string_view, Uuid, Interval and so on):
///   - a first parameter EvalContext& is filled in;
///   - a last parameter std::string& receives the result's bytes, and the function then returns
///     void, or bool where false means NULL; other functions return their value, or std::optional
///     of it;
///   - every return type may be wrapped in Result (Status for void);
///   - a returned std::string_view must point into an argument or into constant data: it is not
///     copied.
namespace detail {

template <class T>
struct Unwrapped {
    using Type = T;
    static constexpr bool kFails = false;
};
template <class T>
struct Unwrapped<Result<T>> {
    using Type = T;
    static constexpr bool kFails = true;
};

template <class T>
struct IsOptional : std::false_type {};
template <class T>
struct IsOptional<std::optional<T>> : std::true_type {};

template <class F>
struct Plain;
template <class R, class... Args>
struct Plain<R (*)(Args...)> {
    using Pointer = R (*)(Args...);
    using Parameters = std::tuple<Args...>;
    using Declared = R;
    using Return = typename Unwrapped<R>::Type;
    static constexpr bool kFails = Unwrapped<R>::kFails;
    template <std::size_t i>
    static constexpr auto parameter() {
        if constexpr (i < sizeof...(Args))
            return std::type_identity<std::tuple_element_t<i, Parameters>>{};
        else
            return std::type_identity<void>{};
    }
    static constexpr bool kWantsContext =
        std::is_same_v<typename decltype(parameter<0>())::type, EvalContext&>;
    static constexpr bool kWrites =
        sizeof...(Args) > 0 &&
        std::is_same_v<typename decltype(parameter<sizeof...(Args) - 1>())::type, std::string&>;
    static constexpr std::size_t kArguments = sizeof...(Args) - kWantsContext - kWrites;
    template <std::size_t i>
    using Argument = std::remove_cvref_t<std::tuple_element_t<i + kWantsContext, Parameters>>;
};

/// After producing a value of at least this many bytes, a kernel calls check_vector_memory().
inline constexpr std::size_t kLargeValue = 64 * 1024;
/// Limit on the variable-length data in a result vector of more than one row.
inline constexpr std::size_t kMaxBytes = 16u << 20;
/// Fails with 53200 if `vector` holds more than kMaxBytes of variable-length data and `rows` is at least 2. The caller
/// may then retry with fewer rows per batch.
Status check_vector_memory(Vector& vector, std::size_t rows);

/// Sets to NULL every row of `out` in which any argument is NULL. Returns false if no argument contains a NULL.
bool propagate_nulls(std::span<const Vector> arguments, std::size_t count, Vector& out);

template <class P, std::size_t... i>
[[gnu::always_inline]] inline auto call(typename P::Pointer fn, EvalContext& context,
                                        const VectorView* views, std::size_t row,
                                        std::string& bytes, std::index_sequence<i...>) {
    (void)views;
    (void)row;
    (void)bytes;
    (void)context;
    if constexpr (P::kWantsContext && P::kWrites)
        return fn(context, views[i].get<typename P::template Argument<i>>(row)..., bytes);
    else if constexpr (P::kWantsContext)
        return fn(context, views[i].get<typename P::template Argument<i>>(row)...);
    else if constexpr (P::kWrites)
        return fn(views[i].get<typename P::template Argument<i>>(row)..., bytes);
    else
        return fn(views[i].get<typename P::template Argument<i>>(row)...);
}

template <class T>
[[gnu::always_inline]] inline std::size_t variable_bytes(const VectorView& view, std::size_t row) {
    if constexpr (std::is_same_v<T, std::string_view>) return view.get<T>(row).size();
    return 0;
}

/// Counts the variable-length arguments of a row as work, because a long constant is read again for every row.
template <class P, std::size_t... i>
[[gnu::always_inline]] inline void count_arguments([[maybe_unused]] const VectorView* views,
                                                   [[maybe_unused]] std::size_t row,
                                                   [[maybe_unused]] WorkCounter& work,
                                                   std::index_sequence<i...>) {
    if constexpr ((std::is_same_v<typename P::template Argument<i>, std::string_view> || ...))
        work.add((variable_bytes<typename P::template Argument<i>>(views[i], row) + ...));
}

template <class P>
constexpr auto result_slot() {
    using R = typename P::Return;
    if constexpr (P::kWrites || std::is_void_v<R>)
        return std::type_identity<std::string_view>{};
    else if constexpr (IsOptional<R>::value)
        return std::type_identity<typename R::value_type>{};
    else
        return std::type_identity<R>{};
}

/// Calls `fn`, whose signature `P` describes, for each row without a NULL argument. `fn` is a function pointer, or a
/// std::integral_constant of one.
template <class P, class Function>
Status for_rows(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                Vector& out, Function fn) {
    using Slot = typename decltype(result_slot<P>())::type;
    VectorView views[P::kArguments + 1];
    for (std::size_t i = 0; i < P::kArguments; ++i) views[i] = arguments[i].view();
    bool has_nulls = propagate_nulls(arguments, count, out);
    if constexpr (std::is_same_v<Slot, std::string_view> && !P::kWrites) {
        for (const Vector& argument : arguments) out.keep_alive(argument);
    }
    Slot* slots = out.data<Slot>();
    std::string bytes;
    WorkCounter work;
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && out.is_null(row)) continue;
        count_arguments<P>(views, row, work, std::make_index_sequence<P::kArguments>());
        bytes.clear();
        auto invoke = [&] {
            return call<P>(fn, context, views, row, bytes,
                           std::make_index_sequence<P::kArguments>());
        };
        auto store = [&](auto&& result) {
            using R = std::remove_cvref_t<decltype(result)>;
            if constexpr (P::kWrites) {
                if (result)
                    slots[row] = out.copy_bytes(bytes);
                else
                    out.set_null(row);
            } else if constexpr (IsOptional<R>::value) {
                if (result)
                    slots[row] = *result;
                else
                    out.set_null(row);
            } else {
                slots[row] = result;
            }
        };
        if constexpr (P::kFails) {
            auto result = invoke();
            if (!result.ok()) [[unlikely]]
                return result.take_error();
            if constexpr (std::is_void_v<typename P::Return>)
                store(true);
            else
                store(std::move(result).value());
        } else if constexpr (std::is_void_v<typename P::Return>) {
            invoke();
            store(true);
        } else {
            store(invoke());
        }
        if constexpr (P::kWrites) {
            if (bytes.size() >= kLargeValue) [[unlikely]]
                TRY(check_vector_memory(out, count));
        }
    }
    return {};
}

}  // namespace detail

template <auto fn>
Status vectorise(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                 Vector& out) {
    using P = detail::Plain<decltype(fn)>;
    // An indirect call costs little beside writing bytes, so such functions share one loop for each signature.
    if constexpr (P::kWrites)
        return detail::for_rows<P>(context, arguments, count, out, fn);
    else
        return detail::for_rows<P>(context, arguments, count, out,
                                   std::integral_constant<decltype(fn), fn>());
}

/// Calls `fn`, a plain function of two arguments, with its arguments exchanged. This yields the commutator of an
/// operator.
template <auto fn, class P = detail::Plain<decltype(fn)>>
typename P::Declared swapped(const typename P::template Argument<1>& second,
                             const typename P::template Argument<0>& first) {
    return fn(first, second);
}

/// Implements unary plus, and casts between types with the same representation.
template <class T>
T unchanged(T value) {
    return value;
}

namespace detail {

/// Computes slots[row] = f(left[row], right[row]). Each combination of flat and constant operands has its own loop so
/// that the compiler can vectorize it. Always inlined, so that the compiler can prove that the captures of `f` do not
/// alias the results.
template <class L, class R, class Slot, class F>
[[gnu::always_inline]] inline void for_two(const Vector& left, const Vector& right,
                                           std::size_t count, Slot* slots, F&& f) {
    VectorView l = left.view(), r = right.view();
    const L* ls = static_cast<const L*>(l.data);
    const R* rs = static_cast<const R*>(r.data);
    if (left.is_flat() && right.is_flat()) {
        for (std::size_t row = 0; row < count; ++row) slots[row] = f(ls[row], rs[row]);
    } else if (left.is_flat() && right.is_constant()) {
        const R constant = rs[0];
        for (std::size_t row = 0; row < count; ++row) slots[row] = f(ls[row], constant);
    } else if (left.is_constant() && right.is_flat()) {
        const L constant = ls[0];
        for (std::size_t row = 0; row < count; ++row) slots[row] = f(constant, rs[row]);
    } else {
        for (std::size_t row = 0; row < count; ++row) slots[row] = f(l.get<L>(row), r.get<R>(row));
    }
}

}  // namespace detail

/// The type used to read a slot of type T. A NULL row may hold arbitrary bytes, which are a valid number but not a
/// valid bool.
template <class T>
using StoredAs = std::conditional_t<std::is_same_v<T, bool>, std::uint8_t, T>;

/// Builds a kernel from `fn`, a function of two numbers that cannot fail. NULL rows are computed too, which is cheaper
/// than skipping them.
template <auto fn>
Status vectorise_pure(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    using P = detail::Plain<decltype(fn)>;
    static_assert(P::kArguments == 2);
    using L = StoredAs<typename P::template Argument<0>>;
    using R = StoredAs<typename P::template Argument<1>>;
    detail::propagate_nulls(arguments, count, out);
    detail::for_two<L, R>(arguments[0], arguments[1], count, out.data<typename P::Return>(),
                          [](L left, R right) { return fn(left, right); });
    return {};
}

/// Kernel for a function of two integers that reports failure through a sign bit: `R fn(L, R, R& failed)` ORs a
/// negative number into `failed`. The flag is accumulated over the batch without branching. Only if it is set does a
/// second pass check whether a non-NULL row failed, in which case the kernel returns the error from `fail()`.
template <auto fn, auto fail>
Status vectorise_checked(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                         Vector& out) {
    using P = detail::Plain<decltype(fn)>;
    using L = typename P::template Argument<0>;
    using R = typename P::template Argument<1>;
    bool has_nulls = detail::propagate_nulls(arguments, count, out);
    typename P::Return failed = 0;
    detail::for_two<L, R>(arguments[0], arguments[1], count, out.data<typename P::Return>(),
                          [&](L left, R right) { return fn(left, right, failed); });
    if (failed >= 0) [[likely]]
        return {};
    if (!has_nulls) return fail();
    VectorView l = arguments[0].view(), r = arguments[1].view();
    for (std::size_t row = 0; row < count; ++row) {
        typename P::Return row_failed = 0;
        fn(l.get<L>(row), r.get<R>(row), row_failed);
        if (row_failed < 0 && !out.is_null(row)) return fail();
    }
    return {};
}

}  // namespace aerolith
