#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "runtime/wait.h"

namespace aerolith {

/// Runs the blocking calls that logins make to one kind of external service, each on a new thread. Unlike with
/// run_blocking(), the caller can give up at once, because libraries such as PAM cannot be interrupted. Thread-safe.
/// An object must live until the process ends.
class LoginCalls {
  public:
    explicit constexpr LoginCalls(const char* service) : service_(service) {}

    /// Returns the Status or Result of `call`, and parks the fiber meanwhile. Fails with 57014 as soon as `cancel` is
    /// cancelled. `call` then continues, so it must own everything that it uses. Fails with 53300 while too many such
    /// abandoned calls are still running.
    template <class Call>
    std::invoke_result_t<Call> run(CancelToken& cancel, Call call) {
        const auto outcome = std::make_shared<std::optional<std::invoke_result_t<Call>>>();
        TRY(start_and_wait(cancel,
                           [outcome, call = std::move(call)] { outcome->emplace(call()); }));
        return std::move(**outcome);
    }

  private:
    Status start_and_wait(CancelToken& cancel, std::function<void()> call);

    const char* service_;
    std::atomic<int> abandoned_{0};
};

/// Returns the error of a login that has exceeded the authentication timeout.
Error login_timeout_error();
/// Returns whether an error of LoginCalls::run() is its own rather than that of the call.
inline bool is_unfinished_call(const Error& failure) {
    return failure.state() == SqlState::kQueryCanceled ||
           failure.state() == SqlState::kTooManyConnections;
}

}  // namespace aerolith
