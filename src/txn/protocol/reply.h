#pragma once

#include <optional>
#include <string>

#include "common/result.h"
#include "storage/encoding/fields.h"

namespace aerolith {

/// The leader's result for a request. The values are part of the wire format.
enum class Verdict : std::uint8_t {
    kDone = 0,
    kFailed = 1,  ///< the request failed with Reply::error
    /// The node is not the leader of the request's term. It may have executed the request before the term ended.
    kStale = 2,
    kLost = 3,  ///< the leader does not have the session's locks
};

/// A decoded reply from the leader. The encoding is version(u8) verdict(u8) visible(u64), followed by the error for
/// kFailed or by the answer's fields for kDone.
struct Reply {
    Verdict verdict = Verdict::kStale;
    /// The newest commit that the leader had applied when it replied.
    Timestamp visible;
    std::optional<Error> error;
    std::string body;
    /// The term of the leader that received the request. Set by LeaderClient; not part of the wire format.
    std::uint64_t term = 0;

    /// Decodes the body as an `Answer`. Fails if the body is malformed.
    template <class Answer>
    Result<Answer> as() const {
        return decode_fields<Answer>(body);
    }
};

std::string encode_reply(Verdict verdict, Timestamp visible, std::string_view body = {});
std::string encode_failure(const Error& error, Timestamp visible);
Result<Reply> decode_reply(std::string_view bytes);

}  // namespace aerolith
