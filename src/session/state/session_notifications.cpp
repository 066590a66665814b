#include "session/state/session_notifications.h"

#include "session/notification_reader.h"
#include "storage/encoding/fields.h"

namespace aerolith {

Status SessionNotifications::send(std::string_view channel, std::string_view payload) {
    constexpr std::size_t kChannelLimit = 64, kPayloadLimit = 8000;
    if (channel.empty())
        return Error(SqlState::kInvalidParameterValue, "channel name cannot be empty");
    if (channel.size() >= kChannelLimit)
        return Error(SqlState::kInvalidParameterValue, "channel name too long");
    if (payload.size() >= kPayloadLimit)
        return Error(SqlState::kInvalidParameterValue, "payload string too long");
    add(Kind::kNotify, std::string(channel), std::string(payload));
    return {};
}

void SessionNotifications::add(Kind kind, std::string channel, std::string payload) {
    if (kind == Kind::kNotify && !sent_.emplace(channel, payload).second) return;
    actions_.push_back({kind, std::move(channel), std::move(payload)});
}

void SessionNotifications::drop_after(std::size_t position) {
    while (actions_.size() > position) {
        const Action& last = actions_.back();
        if (last.kind == Kind::kNotify) sent_.erase({last.channel, last.payload});
        actions_.pop_back();
    }
}

Status SessionNotifications::before_commit(CancelToken& cancel) {
    if (std::ranges::count(actions_, Kind::kListen, &Action::kind) == 0) return {};
    return process_.transactions().catch_up(cancel);
}

std::string SessionNotifications::begin_commit() {
    const auto now = [this] { return process_.transactions().visible(); };
    NotificationBatch batch{process_.database, process_.id, {}};
    for (const auto& [kind, channel, payload] : actions_) {
        if (kind == Kind::kNotify) batch.messages.push_back({channel, payload});
        if (kind == Kind::kListen && hub_.listen(process_.database, channel, mailbox_, now))
            listened_.push_back(channel);
    }
    if (batch.messages.empty()) return {};
    FieldWriter writer;
    writer(batch);
    return writer.take();
}

void SessionNotifications::unlisten(const std::string& channel) {
    hub_.unlisten(process_.database, channel, *mailbox_);
    mailbox_->discard(channel);
}

/// A LISTEN overrides every earlier UNLISTEN. Queued notifications of an unsubscribed channel are discarded, even those
/// that this transaction sent.
void SessionNotifications::apply_unlistens() {
    std::set<std::string> kept;
    for (std::size_t i = actions_.size(); i-- > 0;) {
        const Action& action = actions_[i];
        if (action.kind == Kind::kListen) kept.insert(action.channel);
        if (action.kind == Kind::kUnlisten && !kept.contains(action.channel))
            unlisten(action.channel);
        if (action.kind == Kind::kUnlistenAll) {
            hub_.unlisten_all(*mailbox_, kept);
            mailbox_->discard_all_except(kept);
            return;
        }
    }
}

void SessionNotifications::end_transaction(bool committed, CancelToken& cancel) {
    if (actions_.empty()) return;
    const auto has_local_listener = [this](const auto& sent) {
        return hub_.has_listener(process_.database, sent.first);
    };
    if (committed) {
        if (std::ranges::any_of(sent_, has_local_listener))
            process_.node.notification_reader->deliver(cancel);
        apply_unlistens();
    } else {
        for (const std::string& channel : listened_) unlisten(channel);
    }
    listened_.clear();
    drop_after(0);
}

}  // namespace aerolith
