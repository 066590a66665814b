#pragma once

#include <vector>

#include "cluster/commands/command.h"
#include "security/digest.h"

namespace aerolith {

// What a transaction writes to a shard with a group of its own goes, as a *part*, into the log of
// that group first. Its commit is an entry of the system group, which names the parts.

/// Where a part lies, and what it is.
///   group(u64) index(u64) bytes(u32) digest(32 bytes) of the writes
struct PartName {
    std::uint64_t group = 0;
    std::uint64_t index = 0;
    std::uint32_t bytes = 0;
    Digest digest{};
    bool operator==(const PartName&) const = default;
};

/// A part, kept until an entry of the system group names it.
///   body = epoch(u64) number(u64) writes as in a WriteTransaction
/// The state is the body. The epoch is the term of the system group whose leader made the part, and
/// gave it the number.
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

/// Where the keys lie that parts of one group write.
struct PartKeys {
    std::uint64_t group = 0;
    std::vector<KeySpan> spans;
};

/// A transaction with parts. They take effect with the inner entry, at its timestamp. A write that
/// is larger than a part goes on in the next part of its group.
///   body = count(u32; bit 31: with keys, bit 30: with sorted) part* [ keys ] [ sorted(u32) ]
///          entry of a Notify or a WriteTransaction
///   keys = count(u32) { group(u64) count(u32) { start(u32 size, bytes) end(u32 size, bytes) }* }*
struct CommitParts {
    static constexpr CommandKind kId = CommandKind::kCommitParts;

    std::vector<PartName> parts;
    /// Of each group with parts, or nothing: a node that has none of a group's rows needs none of
    /// its parts.
    std::vector<PartKeys> keys;
    std::string_view inner;
    /// So many of the first parts, read one after the other, are whole writes with ascending keys, none of
    /// the catalog. A replica ingests them as table files.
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

    PartName first;  ///< of all parts of the transaction
    std::vector<PartName> parts;
    std::vector<PartKeys> keys;  ///< of the parts so far, as in CommitParts
    bool is_last = false;

    void encode(ByteWriter& writer) const;
    static Result<PrepareParts> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

/// Parts that no transaction will name.
///   body = count(u32) part*
struct DropParts {
    static constexpr CommandKind kId = CommandKind::kDropParts;

    std::vector<PartName> parts;

    void encode(ByteWriter& writer) const;
    static Result<DropParts> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

/// A part that has neither been committed nor dropped: see StagePart.
struct KeptPart {
    std::uint64_t group = 0, index = 0;
    std::uint64_t epoch = 0, number = 0;
};
/// Those of the group, or of all when it is 0.
Result<std::vector<KeptPart>> kept_parts(MvccStore& store, std::uint64_t group = 0);

/// Returns the writes in the stored body of a part. XX001: they do not have the part's digest.
Result<std::string_view> verified_writes(const PartName& part, std::string_view body);

/// Returns whether the entry commits a transaction by ingesting table files.
bool ingests_files(std::string_view entry);

std::uint64_t total_bytes(const std::vector<PartName>& parts);

/// Returns whether the entry is a PrepareParts.
bool prepares_parts(std::string_view entry);

/// Whether the entry is a DropParts.
bool drops_parts(std::string_view entry);
/// The parts that an entry, with or without an origin, names.
Result<std::vector<PartName>> named_parts(std::string_view entry);
/// Those that a node with such rows has to have before it applies the entry. `placement`: nullptr
/// where it has all rows.
Result<std::vector<PartName>> needed_parts(std::string_view entry, const Placement* placement);

}  // namespace aerolith
