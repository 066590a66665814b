#pragma once

#include <list>
#include <mutex>
#include <optional>
#include <string>

#include "common/oid.h"
#include "runtime/wait.h"

namespace aerolith::api {

/// Exchanges credentials for random tickets, so that a browser need not store a password. The credentials are kept
/// encrypted with their ticket, which is not kept. Each request can therefore be authenticated in full, for any
/// database. Thread-safe.
class LoginTickets {
  public:
    /// Returns a ticket that `host` can redeem for twelve hours. Revokes the oldest ticket of a role that has too many.
    std::string issue(Oid role, std::string_view host, std::string_view credentials);
    /// Returns the credentials, or nullopt if the ticket is unknown, has expired, or was issued to another host.
    std::optional<std::string> redeem(std::string_view ticket, std::string_view host);
    /// Does nothing if the ticket is unknown.
    void revoke(std::string_view ticket);

  private:
    struct Entry {
        std::string ticket_hash, sealed;
        Oid role = kInvalidOid;
        Deadline expiry;
    };

    std::mutex mutex_;
    std::list<Entry> entries_;  // oldest first
};

}  // namespace aerolith::api
