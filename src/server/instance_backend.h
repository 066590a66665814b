#pragma once

#include <string>
#include <utility>
#include <vector>

#include "session/instance.h"
#include "wire/backend.h"

namespace aerolith {

/// Implements the protocol server's WireBackend interface on top of an Instance.
class InstanceBackend final : public WireBackend {
  public:
    /// `defaults` are the initial settings of every session. Settings that the client sends override them.
    InstanceBackend(Instance& instance, std::vector<std::pair<std::string, std::string>> defaults)
        : instance_(instance), defaults_(std::move(defaults)) {}

    Result<std::optional<RoleCredentials>> credentials(const SessionOptions& asked) override;
    Result<std::unique_ptr<Session>> start_session(SessionOptions options,
                                                   FiberExecutor& executor) override;
    void cancel(std::int32_t process_id, std::int32_t cancel_key) override;
    Status admit(const SessionOptions& asked, Status authenticated) override;

  private:
    Instance& instance_;
    std::vector<std::pair<std::string, std::string>> defaults_;
};

}  // namespace aerolith
