#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "session/session.h"
#include "wire/auth/name_pattern.h"
#include "wire/auth/oauth_options.h"

namespace aerolith {

/// The interface through which the protocol server uses the database. Its methods are called on fibers of the I/O
/// threads.
class WireBackend {
  public:
    virtual ~WireBackend() = default;
    /// Returns the stored password of the role `asked.user` (SCRAM-SHA-256$... or md5...; empty if unset or expired),
    /// or `nullopt` if there is no such role.
    virtual Result<std::optional<std::string>> password_verifier(const SessionOptions& asked) = 0;
    /// Returns the memberships of the role `asked.user`, after this node has applied all committed role changes.
    virtual Result<MembershipTest> memberships(const SessionOptions& asked) = 0;
    /// Returns a validator that may outlive the backend.
    virtual OAuthValidator oauth_validator() = 0;
    /// Returns the setting krb_server_keyfile. An empty string selects the system's keytab.
    virtual std::string kerberos_key_file() = 0;
    /// Starts a session for an authenticated client.
    virtual Result<std::unique_ptr<Session>> start_session(SessionOptions options,
                                                           FiberExecutor& executor) = 0;
    /// Returns a cancel key of 32 bytes, which replaces Session::cancel_key() until the pointer is released. Returns
    /// nullptr if the backend has only short keys.
    virtual std::shared_ptr<const std::string> issue_long_cancel_key(std::int32_t /*process_id*/) {
        return nullptr;
    }
    /// Handles a CancelRequest. May park the fiber.
    virtual void cancel(std::int32_t process_id, std::string_view cancel_key) = 0;
    /// Receives each rejection and accepted password before the client does, and returns the outcome to report.
    virtual Status admit(const SessionOptions&, Status authenticated) { return authenticated; }
    /// Returns the error with which a session that is between transactions ends while the server is draining, or
    /// success if it may stay.
    virtual Status check_may_stay(std::int32_t /*process_id*/) { return {}; }
};

}  // namespace aerolith
