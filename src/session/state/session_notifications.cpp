#include "session/state/session_notifications.h"

#include "session/notification_reader.h"

namespace aerolith {

Status SessionNotifications::send(std::string_view channel, std::string_view payload) {
    constexpr std::size_t kChannelLimit = 64, kPayloadLimit = 8000;
    if (channel.empty())
        return Error(SqlState::kInvalidParameterValue, "channel name cannot be empty");
    if (channel.size() >= kChannelLimit)
        return Error(SqlState::kInvalidParameterValue, "channel name too long");
    if (payload.size() >= kPayloadLimit)
        return Error(SqlState::kInvalidParameterValue, "payload string too long");
    if (Mailbox::usage() >= 1)
        return Error(SqlState::kProgramLimitExceeded, "too many notifications in the NOTIFY queue")
            .hint(
                "Listening sessions must end their transactions and read their notifications to "
                "free the queue.");
    pending_.add(PendingNotifications::Kind::kNotify, std::string(channel), std::string(payload));
    return {};
}

Status SessionNotifications::before_commit(CancelToken& cancel) {
    return pending_.listens() ? process_.node.storage->transactions().catch_up(cancel) : Status();
}

std::string SessionNotifications::begin_commit() {
    return pending_.begin_commit(
        process_.node.notifications, process_.database, process_.id, mailbox_,
        [this] { return process_.node.storage->transactions().visible(); });
}

void SessionNotifications::end_transaction(bool committed, CancelToken& cancel) {
    NotificationHub& hub = process_.node.notifications;
    if (committed && pending_.has_local_listener(hub, process_.database))
        process_.node.notification_reader->deliver(cancel);
    pending_.finish(committed, hub, process_.database, *mailbox_);
}

}  // namespace aerolith
