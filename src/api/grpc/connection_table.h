#pragma once

#include <sys/types.h>

#include <map>
#include <mutex>

#include "api/core/identity.h"
#include "runtime/wait.h"

namespace aerolith::api::rpc {

/// Limits the number of gRPC connections. The library owns the sockets and does not report closing them, so a closed
/// connection is recognized by the inode of its descriptor. Thread-safe.
class ConnectionTable {
  public:
    /// Registers a new connection. At the limit, it disconnects the one that has been unauthenticated or idle the
    /// longest, unauthenticated ones first. Returns false if every connection has an authenticated call in progress.
    bool admit(int socket, const ClientAddress& client, std::size_t limit);
    /// Records that an authenticated call has begun (`change` is 1) or ended (-1).
    void count_call(const ClientAddress& client, int change);

    /// Records that the verification of a call's credentials has begun (`change` is 1) or ended (-1).
    void count_login(const ClientAddress& client, int change);
    /// Disconnects the clients that have sent more than a few requests' worth of data without authenticating. The
    /// library buffers a whole message before it checks the size, also for health checks and reflection, which need no
    /// credentials. Returns the time until the next call.
    std::chrono::milliseconds limit_unauthenticated();

  private:
    struct Entry {
        int socket = -1;
        ino_t inode = 0;
        std::uint64_t last_use = 0;
        bool is_authenticated = false;
        int calls = 0;
        int logins = 0;  // in progress
        bool has_ended_login = false;
        std::int64_t accepted_nanos = system_clock().monotonic_nanos();
    };

    std::mutex mutex_;
    std::map<std::pair<std::string, int>, Entry> entries_;  // by the client's host and port
    std::uint64_t uses_ = 0;
    Deadline next_sweep_{0};
};

}  // namespace aerolith::api::rpc
