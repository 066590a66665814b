#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "session/notifications.h"
#include "session/state/backend_process.h"

namespace aerolith {

/// The LISTEN/NOTIFY state of one session: the pending commands of its transaction, and the notifications received.
class SessionNotifications {
  public:
    explicit SessionNotifications(BackendProcess& process) : process_(process) {}
    ~SessionNotifications() { process_.node.notifications.unlisten_all(*mailbox_); }
    SessionNotifications(const SessionNotifications&) = delete;

    /// Implements NOTIFY and pg_notify(). The notification is sent when the transaction commits. Fails with 22023 for
    /// an invalid channel or payload, and with 54000 if the queue is full.
    Status send(std::string_view channel, std::string_view payload);
    PendingNotifications& pending() { return pending_; }
    Mailbox& mailbox() { return *mailbox_; }

    /// Makes a LISTEN of the transaction omit the notifications that were acknowledged before. Fails with 57P03 if
    /// the cluster has no leader.
    Status before_commit(CancelToken& cancel);
    /// See PendingNotifications::begin_commit().
    std::string begin_commit();
    /// After a commit, also delivers its notifications to the listeners of this node.
    void end_transaction(bool committed, CancelToken& cancel);

  private:
    BackendProcess& process_;
    PendingNotifications pending_;
    const std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>();
};

}  // namespace aerolith
