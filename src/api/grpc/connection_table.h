#pragma once

#include <sys/types.h>

#include <list>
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
    void count_call(const ClientAddress& client, Oid role, int change);

    /// Records that the verification of a call's credentials has begun (`change` is 1) or ended (-1).
    void count_login(const ClientAddress& client, int change);
    /// Records that the library may buffer the request of `call` from now on.
    void begin_request(const ClientAddress& client, const void* call);
    /// Records that the library has handed over `bytes` for `call`, and buffers no more. Ignores an unknown call.
    void end_request(const ClientAddress& client, const void* call, std::size_t bytes);

    /// Returns the bytes that the unfinished requests of all roles share.
    static std::int64_t request_budget();
    /// Disconnects the clients for which the library buffers too much. The library receives a whole message before it
    /// checks the size, does not report what it holds, and resets the calls of any client when its quota is used up.
    /// The bytes are therefore counted at the sockets. Returns the time until the next call.
    std::chrono::milliseconds limit_buffers();

  private:
    struct Request {
        const void* call = nullptr;
        std::int64_t start = 0;  // the bytes that had arrived on the socket
        std::int64_t delivered =
            0;  // for the ended requests that began between this one and the next
    };
    struct Entry {
        int socket = -1;
        ino_t inode = 0;
        std::uint64_t last_use = 0;
        bool is_authenticated = false;
        int calls = 0;
        int logins = 0;  // in progress
        bool has_ended_login = false;
        std::int64_t accepted_nanos = system_clock().monotonic_nanos();
        Oid role = kInvalidOid;            // of the latest call
        std::list<Request> requests = {};  // unfinished, oldest first
    };

    // REQUIRES: `mutex_` is held.
    void sweep();
    void limit_unauthenticated();
    void limit_roles();

    std::mutex mutex_;
    std::map<std::pair<std::string, int>, Entry> entries_;  // by the client's host and port
    std::uint64_t uses_ = 0;
    Deadline next_sweep_{0};
};

}  // namespace aerolith::api::rpc
