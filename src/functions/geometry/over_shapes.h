#pragma once

#include "functions/vectorise.h"
#include "types/geometry/shapes.h"

namespace aerolith {

/// kOverShapes<fn> builds a kernel from a plain function over geometric values and numbers. It decodes the geometric
/// arguments and encodes a geometric result, which may be wrapped in std::optional or Result.
namespace detail {

template <class T>
constexpr bool kIsShape = std::is_class_v<T>&& requires(const T& shape, std::string& out) {
    store_shape<T>(shape, out);
}
&&!std::is_same_v<T, std::string_view>;
template <class T>
constexpr bool kIsShape<std::optional<T>> = kIsShape<T>;
template <class T>
constexpr bool kIsShape<Result<T>> = kIsShape<T>;

template <class T>
using Stored = std::conditional_t<kIsShape<T>, std::string_view, T>;

template <class T>
T given(Stored<T> stored) {
    if constexpr (kIsShape<T>)
        return load_shape<T>(stored);
    else
        return stored;
}

template <class T>
void write_shape(const T& shape, std::string& out) {
    store_shape(shape, out);
}
template <class T>
bool write_shape(const std::optional<T>& shape, std::string& out) {
    if (shape) store_shape(*shape, out);
    return shape.has_value();
}
template <class T>
Status write_shape(Result<T>&& shape, std::string& out) {
    if (!shape.ok()) return shape.take_error();
    store_shape(*shape, out);
    return {};
}

template <auto fn>
struct OverShapes;
template <class R, class... Args, R (*fn)(Args...)>
struct OverShapes<fn> {
    static constexpr bool kReturnsShape = kIsShape<R>;
    static R compute(Stored<std::remove_cvref_t<Args>>... args) {
        return fn(given<std::remove_cvref_t<Args>>(args)...);
    }
    static auto write(Stored<std::remove_cvref_t<Args>>... args, std::string& out) {
        return write_shape(fn(given<std::remove_cvref_t<Args>>(args)...), out);
    }
    static constexpr ScalarKernel kernel() {
        if constexpr (kReturnsShape)
            return vectorise<write>;
        else
            return vectorise<compute>;
    }
};

}  // namespace detail

template <auto fn>
constexpr ScalarKernel kOverShapes = detail::OverShapes<fn>::kernel();

}  // namespace aerolith
