#pragma once

#include "session/instance.h"
#include "wire/backend.h"

namespace aerolith {

/// Implements the protocol server's WireBackend interface on top of an Instance.
class InstanceBackend final : public WireBackend {
  public:
    /// `defaults` are the initial settings of every session. Settings that the client sends override them.
    InstanceBackend(Instance& instance, std::vector<std::pair<std::string, std::string>> defaults);

    Result<std::optional<std::string>> password_verifier(const SessionOptions& asked) override;
    Result<MembershipTest> memberships(const SessionOptions& asked) override;
    OAuthValidator oauth_validator() override { return oauth_validator_; }
    std::string kerberos_key_file() override;
    Result<std::unique_ptr<Session>> start_session(SessionOptions options,
                                                   FiberExecutor& executor) override;
    std::shared_ptr<const std::string> issue_long_cancel_key(std::int32_t process_id) override;
    void cancel(std::int32_t process_id, std::string_view cancel_key) override;
    Status admit(const SessionOptions& asked, Status authenticated) override;
    Status check_may_stay(std::int32_t process_id) override;

  private:
    Instance& instance_;
    std::vector<std::pair<std::string, std::string>> defaults_;
    const OAuthValidator oauth_validator_;
};

/// Returns the memberships of the role `user` in this node's latest catalog, without waiting for the leader.
Result<MembershipTest> local_memberships(Instance& instance, std::string user);

}  // namespace aerolith
