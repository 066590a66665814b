#pragma once

#include "common/result.h"

// Errors within this extension are exceptions, because nearly every step of a recursive algorithm on shapes can fail.
// caught() converts them at each entry point, so none leaves the extension.
namespace aerolith::postgis {

struct Failure {
    Error error;
};

[[noreturn]] inline void fail(Error error) {
    throw Failure{std::move(error)};
}

/// Fails with XX000, which PostGIS uses for nearly all invalid input, and its clients therefore expect.
template <class... Args>
[[noreturn]] void fail(fmt::format_string<Args...> format, Args&&... args) {
    fail(error(SqlState::kInternalError, format, std::forward<Args>(args)...));
}

/// Fails with 22023.
template <class... Args>
[[noreturn]] void fail_parameter(fmt::format_string<Args...> format, Args&&... args) {
    fail(error(SqlState::kInvalidParameterValue, format, std::forward<Args>(args)...));
}

/// Returns the value of `result`, or fails with its error.
template <class T>
T must(Result<T> result) {
    if (!result.ok()) fail(result.take_error());
    return detail::take_value(result);
}

/// Returns the result of `body`, or the error with which it has failed.
template <class Body>
auto caught(Body&& body) -> Result<decltype(body())> {
    try {
        if constexpr (std::is_void_v<decltype(body())>) {
            body();
            return {};
        } else {
            return body();
        }
    } catch (Failure& failure) {
        return std::move(failure.error);
    }
}

}  // namespace aerolith::postgis
