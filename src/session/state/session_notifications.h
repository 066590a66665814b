#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "session/notifications.h"
#include "session/state/backend_process.h"

namespace aerolith {

/// The LISTEN/NOTIFY state of one session: the commands of its transaction, which take effect when it commits, and the
/// notifications received.
class SessionNotifications {
  public:
    enum class Kind : std::uint8_t { kListen, kUnlisten, kUnlistenAll, kNotify };

    explicit SessionNotifications(BackendProcess& process) : process_(process) {}
    ~SessionNotifications() { hub_.unlisten_all(*mailbox_); }
    SessionNotifications(const SessionNotifications&) = delete;

    /// Implements NOTIFY and pg_notify(). The notification is sent when the transaction commits. Fails with 22023 for
    /// an invalid channel or payload.
    Status send(std::string_view channel, std::string_view payload);
    void add(Kind kind, std::string channel = {}, std::string payload = {});
    /// Returns the number of commands, to pass to drop_after() when rolling back to a savepoint.
    std::size_t position() const { return actions_.size(); }
    void drop_after(std::size_t position);
    /// Returns the channel and payload of each notification of the transaction.
    const std::set<std::pair<std::string, std::string>>& sent() const { return sent_; }
    Mailbox& mailbox() { return *mailbox_; }

    /// Makes a LISTEN of the transaction omit the notifications that were acknowledged before. Fails with 57P03 if
    /// the cluster has no leader.
    Status before_commit(CancelToken& cancel);
    /// Must be called before the commit. Applies the LISTEN commands early, because the transaction's own notifications
    /// are delivered during its commit. Returns the serialized NotificationBatch, or an empty string if there is
    /// nothing to send.
    std::string begin_commit();
    /// After a commit, delivers its notifications to the listeners of this node and applies the UNLISTEN commands. After
    /// a rollback, undoes begin_commit().
    void end_transaction(bool committed, CancelToken& cancel);

  private:
    struct Action {
        Kind kind;
        std::string channel, payload;
    };
    void unlisten(const std::string& channel);
    void apply_unlistens();

    BackendProcess& process_;
    NotificationHub& hub_ = process_.node.notifications;
    std::vector<Action> actions_;
    std::set<std::pair<std::string, std::string>> sent_;  // suppresses duplicates
    std::vector<std::string> listened_;  // channels subscribed to by begin_commit()
    const std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>(process_.use);
};

}  // namespace aerolith
