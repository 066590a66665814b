#pragma once

#include <new>
#include <optional>
#include <utility>
#include <variant>

#include "common/assert.h"
#include "common/error.h"

namespace aerolith {

/// Holds either a value or an Error. Exceptions do not cross layers; TRY propagates errors instead.
/// Implemented as a union because Result is instantiated for nearly every type, and each std::variant instantiation
/// costs milliseconds of compile time per file.
template <class T>
class [[nodiscard]] Result {
  public:
    using ValueType = T;

    Result(T value) : value_(std::move(value)), is_ok_(true) {}
    Result(Error error) : error_(std::move(error)), is_ok_(false) {}
    template <class U>
    requires(!std::is_same_v<std::remove_cvref_t<U>, T> && std::is_constructible_v<T, U&&> &&
             !std::is_same_v<std::remove_cvref_t<U>, Error> &&
             !std::is_same_v<std::remove_cvref_t<U>, Result>) Result(U&& value)
        : value_(std::forward<U>(value)), is_ok_(true) {}

    Result(Result&& other) noexcept(std::is_nothrow_move_constructible_v<T>)
        : is_ok_(other.is_ok_) {
        if (is_ok_)
            new (&value_) T(std::move(other.value_));
        else
            new (&error_) Error(std::move(other.error_));
    }
    Result& operator=(Result&& other) noexcept {
        if (this == &other) return *this;
        this->~Result();
        return *new (this) Result(std::move(other));
    }
    ~Result() {
        if (is_ok_)
            value_.~T();
        else
            error_.~Error();
    }

    bool ok() const { return is_ok_; }
    explicit operator bool() const { return ok(); }

    T& value() & {
        ASSERT(ok());
        return value_;
    }
    const T& value() const& {
        ASSERT(ok());
        return value_;
    }
    T&& value() && {
        ASSERT(ok());
        return std::move(value_);
    }
    T& operator*() & { return value(); }
    const T& operator*() const& { return value(); }
    T* operator->() { return &value(); }
    const T* operator->() const { return &value(); }

    Error& error() & {
        ASSERT(!ok());
        return error_;
    }
    const Error& error() const& {
        ASSERT(!ok());
        return error_;
    }
    Error take_error() {
        ASSERT(!ok());
        return std::move(error_);
    }

  private:
    union {
        T value_;
        Error error_;
    };
    bool is_ok_;
};

template <>
class [[nodiscard]] Result<void> {
  public:
    using ValueType = void;

    Result() = default;
    Result(Error error) : error_(std::move(error)), is_ok_(false) {}

    bool ok() const { return is_ok_; }
    explicit operator bool() const { return ok(); }
    void value() const { ASSERT(ok()); }

    Error& error() & {
        ASSERT(!ok());
        return error_;
    }
    const Error& error() const& {
        ASSERT(!ok());
        return error_;
    }
    Error take_error() {
        ASSERT(!ok());
        return std::move(error_);
    }

  private:
    Error error_;
    bool is_ok_ = true;
};

using Status = Result<void>;

namespace detail {
template <class T>
T take_value(Result<T>& result) {
    if constexpr (!std::is_void_v<T>) return std::move(result).value();
}
}  // namespace detail

}  // namespace aerolith

/// Evaluates a Result and yields its value, or returns its error from the enclosing function:
/// auto row = TRY(decode(bytes));
#define TRY(...)                                     \
    ({                                               \
        auto try_result_ = (__VA_ARGS__);            \
        if (!try_result_.ok()) [[unlikely]]          \
            return try_result_.take_error();         \
        ::aerolith::detail::take_value(try_result_); \
    })
