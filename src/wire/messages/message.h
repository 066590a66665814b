#pragma once

#include <cstdint>

#include "common/result.h"
#include "wire/protocol/message_reader.h"

namespace aerolith {

class Conversation;

/// Selects the maximum length of a message: kMaxSmallFrame or kMaxLargeFrame.
enum class MessageSize : std::uint8_t { kSmall, kLarge };

/// What happens after a message fails: ReadyForQuery is sent immediately, or messages are skipped until the next Sync.
enum class AfterError : std::uint8_t { kReadyForQuery, kSkipToSync };

/// Describes one type of frontend message that is valid in a session.
struct MessageKind {
    char type;
    Status (*handle)(Conversation& conversation, MessageReader& body);
    AfterError after_error = AfterError::kReadyForQuery;
    MessageSize size = MessageSize::kSmall;
    /// Whether the message is handled even while messages are being skipped until Sync.
    bool ends_skipping = false;
};

/// Returns the frontend message with this type byte, or nullptr if there is none.
const MessageKind* find_message(char type);

}  // namespace aerolith
