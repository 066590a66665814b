#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "session/backend/backend_process.h"
#include "session/notifications.h"

namespace aerolith {

/// LISTEN and NOTIFY of one session: what its transaction is going to do, and what has come.
class SessionNotifications {
  public:
    explicit SessionNotifications(BackendProcess& process) : process_(process) {}
    ~SessionNotifications() { process_.node.notifications.unlisten_all(*mailbox_); }
    SessionNotifications(const SessionNotifications&) = delete;

    /// NOTIFY and pg_notify(): when the transaction commits.
    Status send(std::string_view channel, std::string_view payload);
    PendingNotifications& pending() { return pending_; }
    Mailbox& mailbox() { return *mailbox_; }

    /// See PendingNotifications.
    std::string begin_commit() {
        return pending_.begin_commit(process_.node.notifications, process_.database, process_.id,
                                     mailbox_);
    }
    void end_transaction(bool committed) {
        pending_.finish(committed, process_.node.notifications, process_.database, *mailbox_);
    }

  private:
    BackendProcess& process_;
    PendingNotifications pending_;
    const std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>();
};

}  // namespace aerolith
