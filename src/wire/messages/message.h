#pragma once

#include <cstdint>
#include <string_view>

#include "common/result.h"
#include "wire/protocol/message_reader.h"

namespace aerolith {

class Conversation;

/// Selects the maximum length of a message: kMaxSmallFrame or kMaxLargeFrame.
enum class MessageSize : std::uint8_t { kSmall, kLarge };

/// What happens after a message fails: ReadyForQuery is sent immediately, or messages are skipped until the next Sync.
enum class AfterError : std::uint8_t { kReadyForQuery, kSkipToSync };

/// Describes one type of frontend message that is valid in a session. Each is defined in a file in this directory and
/// listed in list.h.
struct MessageKind {
    char type;
    std::string_view name;
    MessageSize size = MessageSize::kSmall;
    AfterError after_error = AfterError::kReadyForQuery;
    /// Whether the message is handled even while messages are being skipped until Sync.
    bool ends_skipping = false;
    Status (*handle)(Conversation& conversation, MessageReader& body);
};

}  // namespace aerolith
