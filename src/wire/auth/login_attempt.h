#pragma once

#include "wire/auth/hba.h"
#include "wire/peer.h"
#include "wire/shared.h"

namespace aerolith {

/// The codes of the Authentication message.
enum class AuthenticationCode : std::int32_t {
    kCleartextPassword = 3,
    kMd5Password = 5,
    kGss = 7,
    kGssContinue = 8,
    kSasl = 10,
    kSaslContinue = 11,
    kSaslFinal = 12
};

/// The first SASL message of a client.
struct SaslInitialResponse {
    std::string mechanism, data;
};

/// One attempt to log in, and the steps that the authentication methods share. Used on the connection's fiber.
class LoginAttempt {
  public:
    LoginAttempt(Peer& peer, WireShared& shared, const SessionOptions& asked)
        : peer(peer), shared(shared), asked(asked), rules_(shared.rules()) {}

    /// Returns the rule that decides the method. Fails with 28000 if there is none, or if it is `reject`.
    Result<const HbaRule*> find_rule();
    /// Returns whether the pg_ident.conf `map` lets `system_user` log in as the requested role.
    Result<bool> is_mapped(std::string_view map, std::string_view system_user);
    /// Like is_mapped(), but fails with rejection() and logs the reason.
    Status check_mapped(std::string_view map, std::string_view system_user,
                        std::string_view method);
    /// Implements HostNameLookup.
    Result<std::string> host_name();

    /// Appends an Authentication message to the output.
    void request(AuthenticationCode code, std::string_view data = {});
    /// Returns the body of the client's next message. Fails with 08006 if the client disconnects instead of answering,
    /// as psql does to prompt for a password.
    Result<std::string> next_response();
    Result<std::string> ask_for_password();
    /// Offers the SASL `mechanisms`. Fails with 08P01 if the client selects another one.
    Result<SaslInitialResponse> begin_sasl(const std::vector<std::string_view>& mechanisms);
    /// Passes an outcome through WireBackend::admit(), which throttles and audits.
    Status admit(Status outcome);
    /// Returns the 28000 error "`method` authentication failed for user ...", and logs `reason` unless it is empty.
    Error rejection(std::string_view method, std::string_view reason = {}) const;

    Peer& peer;
    WireShared& shared;
    const SessionOptions& asked;
    /// Sent only if the client is admitted, because it reveals that the password is right.
    std::string last_message;
    /// Set before a failure that must not be passed to admit().
    bool is_settled = false;

  private:
    MembershipTest membership_test();

    const std::shared_ptr<const HbaRules> rules_;
    MembershipTest memberships_;
    std::optional<std::string> host_name_;
};

}  // namespace aerolith
