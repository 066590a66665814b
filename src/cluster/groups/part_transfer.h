#pragma once

#include <functional>

#include "cluster/commands/parts.h"

namespace aerolith {

// Protocol for fetching transaction parts (commands/parts.h) from a node that has the log of their group.
//   request  = kPartsRequestTag(u8) group(u64) first(u64) last(u64) applied(u64)
//   response = applied(u64) more(u8) { index(u64) part(u32 size, bytes: the body of a StagePart) }*
// `applied` is an index of the system group's log. In a request it is the minimum that the responder must have applied;
// in a response it is what the responder had applied after reading the parts.

/// First byte of a request for transaction parts. Snapshot requests use the same channel and start with a version
/// number below this value.
inline constexpr std::uint8_t kPartsRequestTag = 200;

/// First byte of a request for the system group's committed log entries after a given index(u64). The response comes
/// from RaftReplica::committed_after().
inline constexpr std::uint8_t kEntriesRequestTag = 201;

/// Requests the uncommitted transaction parts of `group` with log indexes from `first` to `last`, inclusive. The
/// responder must have applied the system group's log up to `applied`.
struct PartsRequest {
    std::uint64_t group = 0;
    RaftIndex first = 0, last = 0;
    RaftIndex applied = 0;

    std::string encode() const;
    static Result<PartsRequest> decode(std::string_view bytes);
};

struct PartsResponse {
    struct Part {
        RaftIndex index = 0;
        std::string_view body;
    };
    RaftIndex applied = 0;
    bool more = false;  ///< more transaction parts follow those in `parts`
    std::vector<Part> parts;

    std::string encode() const;
    /// The result holds views into `bytes`.
    static Result<PartsResponse> decode(std::string_view bytes);
};

/// Looks up an entry in a group's in-memory log and calls `then` on any thread; see RaftReplica::entry().
using FindEntry = std::function<void(std::uint64_t group, RaftIndex index,
                                     std::function<void(Result<RaftBytes>)> then)>;
using RespondWithParts = std::function<void(Result<std::string>)>;

/// Responds to an encoded PartsRequest with the transaction parts that are still pending in the store. A request for a
/// single part may also be served from the log. Fails with 57P03 if this node has not applied enough of the log of the
/// system group or of the requested group.
void serve_parts(MvccStore& store, const FindEntry& find_entry, std::string_view request,
                 const RespondWithParts& respond);

}  // namespace aerolith
