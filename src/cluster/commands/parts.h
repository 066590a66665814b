#pragma once

#include <vector>

#include "cluster/commands/command.h"
#include "cluster/state/part_ingester.h"

namespace aerolith {

// A *transaction part* is a batch of a large transaction's writes. The parts are first appended to the system group's
// log. The transaction then commits through one entry, which references them.

/// Identifies a transaction part (a batch of one transaction's writes) by its log index. `bytes` and
/// `digest` are the size and hash of those writes.
///   encoding = index(u64) bytes(u32) digest(32 bytes)
struct PartRef {
    std::uint64_t index = 0;
    std::uint32_t bytes = 0;
    Digest digest{};
    bool operator==(const PartRef&) const = default;

    StoredPart stored() const;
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

/// Commits a transaction whose writes were logged in advance as transaction parts (StagePart). The writes take effect
/// with the inner entry, at its timestamp. A write that does not fit into a part continues in the next part.
///   body = count(u32; bit 30: has sorted) PartRef* [ sorted(u32) ] inner
/// `inner` is the log entry of a Notify or a WriteTransaction.
struct CommitParts {
    static constexpr CommandKind kId = CommandKind::kCommitParts;

    std::vector<PartRef> parts;
    std::string_view inner;
    /// The number of leading elements of `parts` that together form complete writes in ascending key order, none of
    /// them to the catalog. A replica ingests these as table files.
    std::uint32_t sorted = 0;

    void encode(ByteWriter& writer) const;
    static Result<CommitParts> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
    /// For each transaction part, starting at position `first` of `parts`, calls `then` with the
    /// part's complete writes and then ApplyContext::write_so_far(). Fails with XX001 if a part is missing or does not
    /// match its digest.
    Status for_each_part(ApplyContext& context,
                         const std::function<Status(std::string_view writes)>& then,
                         std::size_t first = 0) const;
};

/// Announces key-ordered transaction parts of a transaction that has not committed yet, so that replicas can start
/// writing its table files (PartIngester). Does not change the replicated state.
///   body = count(u32, always 1) first(PartRef) is_last(u8) count(u32) PartRef*
struct PrepareParts {
    static constexpr CommandKind kId = CommandKind::kPrepareParts;

    PartRef first;  ///< identifies the transaction by its first transaction part
    std::vector<PartRef> parts;
    bool is_last = false;

    void encode(ByteWriter& writer) const;
    static Result<PrepareParts> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

/// Discards transaction parts that will never be committed.
///   body = count(u32) PartRef*
struct DropParts {
    static constexpr CommandKind kId = CommandKind::kDropParts;

    std::vector<PartRef> parts;

    void encode(ByteWriter& writer) const;
    static Result<DropParts> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

/// A stored transaction part that has been neither committed nor dropped; see StagePart.
struct PendingPart {
    std::uint64_t index = 0;
    std::uint64_t epoch = 0, number = 0;
};
/// Returns the stored transaction parts that are neither committed nor dropped.
Result<std::vector<PendingPart>> pending_parts(MvccStore& store);

/// Returns whether the entry commits a transaction by ingesting table files.
bool ingests_files(std::string_view entry);

std::uint64_t total_bytes(const std::vector<PartRef>& parts);

/// Returns whether the entry is a PrepareParts.
bool prepares_parts(std::string_view entry);

/// Returns the transaction parts that a CommitParts or DropParts entry references, also if the entry is wrapped with
/// its Origin. Returns an empty list for other entries.
Result<std::vector<PartRef>> referenced_parts(std::string_view entry);

}  // namespace aerolith
