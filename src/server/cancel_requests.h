#pragma once

#include <map>
#include <mutex>

#include "session/feature.h"

namespace aerolith {

/// Issues the long cancel keys of protocol 3.2, and delivers each CancelRequest to the node of its session.
/// Thread-safe.
class CancelRequests final : public NodeHooks {
  public:
    explicit CancelRequests(Instance& instance) : instance_(instance) {}

    /// Returns 32 random bytes that replace the 4-byte key of a local session until the pointer is released.
    std::shared_ptr<const std::string> issue_long_key(std::int32_t process_id);
    /// Cancels the statement of a session on any node if `key` is that session's key. May park the fiber.
    void cancel(std::int32_t process_id, std::string_view key);
    /// Handles a request that another node has forwarded: the process id (i32), followed by the key.
    static Result<std::string> serve(std::uint64_t caller, std::string_view request,
                                     Instance::Parts& node);

  private:
    void cancel_local(std::int32_t process_id, std::string_view key);

    Instance& instance_;
    std::mutex mutex_;
    std::map<std::int32_t, std::string> long_keys_;
};

/// Returns the feature that gives each Instance its CancelRequests. It is not in src/features, because the server cannot
/// do without it.
Feature cancel_requests_feature();

}  // namespace aerolith
