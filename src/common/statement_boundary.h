#pragma once

#include <optional>
#include <utility>

#include "common/error.h"

namespace aerolith {

/// Thrown to abort a statement from code that cannot return an Error. Only guarded() catches it.
struct StatementFailure {
    Error error;
};

/// Returns whether an exception thrown by the caller would reach a guarded() without unwinding through a noexcept
/// function, a destructor, a `catch (...)`, vital code, or code without unwind tables. Walks the stack, which takes a
/// few microseconds.
///
/// Vital code is a critical section: interrupting it would leave shared state inconsistent. It comprises the folders
/// that call aerolith_vital() in their CMakeLists.txt and any code that runs inside vital().
bool can_end_statement();

namespace detail {
// can_end_statement() finds guarded() and vital() calls on the stack by the addresses of these two functions.
std::optional<Error> run_guarded(void (*body)(void*), void* argument);
void run_vital(void (*body)(void*), void* argument);

template <class Body>
struct Call {
    using Outcome = decltype(std::declval<Body&>()());

    static void run(void* argument) {
        auto& self = *static_cast<Call*>(argument);
        self.outcome.emplace(self.body());
    }

    Body& body;
    std::optional<Outcome> outcome{};
};
}  // namespace detail

/// Runs `body`, which does work for a statement and returns a Status or Result. Converts a StatementFailure or standard
/// exception into the returned error, and sets `threw` to whether that happened.
template <class Body>
auto guarded(bool& threw, Body&& body) -> decltype(body()) {
    detail::Call<std::remove_reference_t<Body>> call{body};
    std::optional<Error> failure = detail::run_guarded(&call.run, &call);
    threw = failure.has_value();
    if (threw) return *std::move(failure);
    return *std::move(call.outcome);
}

/// Runs `body` as a critical section that modifies state shared between sessions. Inside it, a failed assertion aborts
/// the process, and cancellation of the statement is deferred until it returns. Exceptions thrown by `body` itself
/// propagate.
template <class Body>
auto vital(Body&& body) -> decltype(body()) {
    detail::Call<std::remove_reference_t<Body>> call{body};
    detail::run_vital(&call.run, &call);
    return *std::move(call.outcome);
}

}  // namespace aerolith
