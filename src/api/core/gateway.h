#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "api/core/sql_session.h"

namespace aerolith {
class Instance;
}

namespace aerolith::api {

/// The network origin of a request, which pg_hba.conf is matched against.
struct ClientAddress {
    std::string host;  ///< numeric, such as "127.0.0.1" or "::1"
    int port = -1;
    bool is_encrypted = false;
};

/// An authenticated client. It is immutable, small, and holds no session. Only Gateway::authenticate() creates one.
struct Identity {
    std::string role;
    Oid role_id = kInvalidOid;
    std::string claims;  ///< the JSON object in the setting request.jwt.claims
    bool is_anonymous = false;
    std::uint64_t max_request_bytes = 0;  ///< the role's limit for a buffered body or a message
    std::uint64_t max_import_bytes = 0;   ///< the role's limit for a streamed body
};
using IdentityPtr = std::shared_ptr<const Identity>;

/// Authenticates clients and lends them sessions, for any transport. Thread-safe. authenticate(), revalidate() and
/// open_session() must be called on a fiber; other threads get one from run() or spawn().
class Gateway {
  public:
    virtual ~Gateway() = default;

    /// Verifies the value of an Authorization header: "Basic ...", "Bearer ..." with an API token or a JWT, or empty
    /// for the anonymous role. Call it once per request, because it also charges the role's rate limit. Fails with
    /// 28P01 or 28000, and with 53400 above the rate limit.
    virtual Result<IdentityPtr> authenticate(std::string_view authorization,
                                             const ClientAddress& client) = 0;
    /// Fails with 28000 if the credential has expired or was revoked or changed, or the role may no longer connect.
    /// Uses only this node's catalog. Long-lived streams call it before they deliver data.
    virtual Status revalidate(const Identity& identity) = 0;
    /// Revalidates `identity` and lends a session of its role, with its claims.
    virtual Result<SessionLease> open_session(const Identity& identity) = 0;

    /// Runs `work` on a fiber with memory accounting, and blocks the calling thread until it ends. `work` must wait
    /// only through runtime/wait.h. Fails with 57P01 during shutdown.
    virtual Status run(const std::function<Status()>& work) = 0;
    /// Starts `work` on a fiber. Shutdown waits for it. Returns false, without running it, during shutdown.
    virtual bool spawn(std::function<void()> work) = 0;
    virtual bool is_stopping() const = 0;

    /// Returns the name of the database that the API serves.
    virtual const std::string& database() const = 0;
    /// Returns the exposed schemas. There is at least one, and the first is the default.
    virtual const std::vector<std::string>& schemas() const = 0;
    /// Returns the exposed schema `name`, or the default one if `name` is empty. Fails with 3F000 for any other.
    virtual Result<std::string_view> exposed_schema(std::string_view name) const = 0;
    virtual Instance& instance() = 0;

    /// Like open_session(), but relies on a recent authenticate() to have caught up with the leader. `cancel`, if not
    /// null, ends the wait for a free session.
    virtual Result<SessionLease> borrow(const Identity& identity, CancelToken* cancel) = 0;
};

}  // namespace aerolith::api
