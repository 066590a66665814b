#include "session/backend/session_notifications.h"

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
            .hint("Listening sessions must end their transactions and read their notifications to free the queue.");
    pending_.add(PendingNotifications::Kind::kNotify, std::string(channel), std::string(payload));
    return {};
}

}  // namespace aerolith
