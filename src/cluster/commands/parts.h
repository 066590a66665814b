#pragma once

#include <vector>

#include "cluster/commands/command.h"
#include "security/digest.h"

namespace aerolith {

// A *transaction part* is a batch of one transaction's writes to a shard that has its own Raft group. The parts are
// first appended to the logs of their groups. The transaction then commits through one entry in the system group's log,
// which references the parts.

/// Identifies a transaction part by its group and log index, and gives the size and digest of its writes.
///   group(u64) index(u64) bytes(u32) digest(32 bytes) of the writes
struct PartRef {
    std::uint64_t group = 0;
    std::uint64_t index = 0;
    std::uint32_t bytes = 0;
    Digest digest{};
    bool operator==(const PartRef&) const = default;
};

/// Stores a transaction part until an entry of the system group commits or drops it.
///   body = epoch(u64) number(u64) writes as in a WriteTransaction
/// The body is stored as the state value. `epoch` is the term of the system group's leader that created the part, and
/// `number` is assigned by that leader.
struct StagePart {
    static constexpr CommandKind kId = CommandKind::kStagePart;

    std::uint64_t epoch = 0;
    std::uint64_t number = 0;
    std::string_view writes;

    void encode(ByteWriter& writer) const {
        writer.put(epoch).put(number);
        writer.bytes().append(writes);
    }
    static Result<StagePart> decode(ByteReader& reader) {
        StagePart command;
        command.epoch = TRY(reader.get<std::uint64_t>());
        command.number = TRY(reader.get<std::uint64_t>());
        command.writes = reader.rest();
        return command;
    }
    Status apply(ApplyContext& context) const;
};

/// The key ranges that a transaction's parts in one group write to.
struct PartKeys {
    std::uint64_t group = 0;
    std::vector<KeySpan> spans;
};

/// Commits a transaction that has parts. Their writes take effect with the inner entry, at its timestamp. A write that
/// does not fit into a part continues in the next part of the same group.
///   body = count(u32; bit 31: with keys, bit 30: with sorted) part* [ keys ] [ sorted(u32) ]
///          entry of a Notify or a WriteTransaction
///   keys = count(u32) { group(u64) count(u32) { start(u32 size, bytes) end(u32 size, bytes) }* }*
struct CommitParts {
    static constexpr CommandKind kId = CommandKind::kCommitParts;

    std::vector<PartRef> parts;
    /// The key ranges for each group with parts; may be empty. They let a node skip the parts of a group if it stores
    /// none of those rows.
    std::vector<PartKeys> keys;
    std::string_view inner;
    /// The number of leading parts that together form complete writes in ascending key order, none of them to the
    /// catalog. A replica ingests these as table files.
    std::uint32_t sorted = 0;

    void encode(ByteWriter& writer) const;
    static Result<CommitParts> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
    /// Calls `then` with the whole writes of each part from `first` on that the node needs, and
    /// ApplyContext::write_so_far() after it. XX001 if a part is missing or has another digest.
    Status for_each_part(ApplyContext& context,
                         const std::function<Status(std::string_view writes)>& then,
                         std::size_t first = 0) const;
};

/// Announces sorted parts of a transaction that has not committed yet, so that replicas can start on its table
/// files (PartIngester). Has no effect on the state.
///   body = 1(u32) first part, is last(u8), count(u32) part* keys
struct PrepareParts {
    static constexpr CommandKind kId = CommandKind::kPrepareParts;

    PartRef first;  ///< the transaction's first part, which identifies it
    std::vector<PartRef> parts;
    std::vector<PartKeys> keys;  ///< of the parts so far, as in CommitParts
    bool is_last = false;

    void encode(ByteWriter& writer) const;
    static Result<PrepareParts> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

/// Discards transaction parts that will never be committed.
///   body = count(u32) part*
struct DropParts {
    static constexpr CommandKind kId = CommandKind::kDropParts;

    std::vector<PartRef> parts;

    void encode(ByteWriter& writer) const;
    static Result<DropParts> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

/// A stored transaction part that has been neither committed nor dropped; see StagePart.
struct PendingPart {
    std::uint64_t group = 0, index = 0;
    std::uint64_t epoch = 0, number = 0;
};
/// Returns the pending parts of `group` in the store, or of all groups if `group` is 0.
Result<std::vector<PendingPart>> pending_parts(MvccStore& store, std::uint64_t group = 0);

/// Returns the writes in the stored body of a part. XX001: they do not have the part's digest.
Result<std::string_view> verified_writes(const PartRef& part, std::string_view body);

/// Returns whether the entry commits a transaction by ingesting table files.
bool ingests_files(std::string_view entry);

std::uint64_t total_bytes(const std::vector<PartRef>& parts);

/// Returns whether the entry is a PrepareParts.
bool prepares_parts(std::string_view entry);

/// Returns whether the entry is a DropParts.
bool drops_parts(std::string_view entry);
/// Returns the parts that a CommitParts or DropParts entry references, looking through an origin wrapper. Returns an
/// empty list for other entries.
Result<std::vector<PartRef>> referenced_parts(std::string_view entry);
/// Like referenced_parts(), but returns only the parts that a node with this placement needs before it can apply the entry.
/// `placement` is nullptr if the node stores all rows.
Result<std::vector<PartRef>> needed_parts(std::string_view entry, const Placement* placement);

}  // namespace aerolith
