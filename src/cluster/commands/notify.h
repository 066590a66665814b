#pragma once

#include "cluster/commands/command.h"

namespace aerolith {

/// A transaction with NOTIFY messages, which are encoded by the LISTEN/NOTIFY layer and opaque here.
/// Body: notifications(u32 size, bytes), then the entry of the WriteTransaction.
struct Notify {
    static constexpr CommandKind kId = CommandKind::kNotify;

    std::string_view notifications;
    std::string_view inner;

    void encode(ByteWriter& writer) const {
        writer.put(notifications);
        writer.bytes().append(inner);
    }
    static Result<Notify> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;

    /// Returns the WriteTransaction entry nested in a Notify. Returns any other entry unchanged.
    static Result<std::string_view> transaction_of(std::string_view entry);
};

}  // namespace aerolith
