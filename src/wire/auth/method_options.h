#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "common/result.h"

// What the authentication methods that consult an external service have in common.
namespace aerolith {

/// Stores `value` in the entry of `options` that is called `name`. Returns false if there is none.
inline bool set_named_option(
    std::string_view name, const std::string& value,
    std::initializer_list<std::pair<std::string_view, std::string*>> options) {
    for (const auto& [known, field] : options) {
        if (name != known) continue;
        *field = value;
        return true;
    }
    return false;
}

inline Error missing_method_option(std::string_view method, std::string_view name) {
    return error(SqlState::kConfigFileError,
                 "authentication method \"{}\" requires argument \"{}\" to be set", method, name);
}

inline Status check_flag_option(std::string_view name, std::string_view value) {
    if (value == "0" || value == "1") return {};
    return error(SqlState::kConfigFileError, "invalid {} value: \"{}\"", name, value);
}

inline Error empty_password_error() {
    return Error(SqlState::kInvalidPassword, "empty password returned by client");
}

/// Returns the client's error for a password that `service`, such as "LDAP", has not accepted. A `cause` with 08006
/// means that the service gave no verdict; the throttling of logins does not count such a failure.
inline Error external_rejection(std::string_view service, std::string_view user,
                                const Error& cause) {
    Error rejection = error(SqlState::kInvalidAuthorizationSpecification,
                            "{} authentication failed for user \"{}\"", service, user);
    if (cause.state() != SqlState::kConnectionFailure)
        return std::move(rejection).because(ErrorReason::kWrongCredential);
    return std::move(rejection).detail(
        fmt::format("The {} server could not check the password.", service));
}

}  // namespace aerolith
