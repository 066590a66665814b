#pragma once

#include <functional>
#include <optional>

#include "cluster/commands/command.h"
#include "common/huge_pages.h"

namespace aerolith {

/// The effects of one committed transaction.
///   body  = commit_timestamp(u64) dropped_index_count(u32) index_id(u32)* write*
///   write = effect(u8) [ version(u64) ] key(u32 size, bytes) [ row(u32 size, bytes); absent for a deletion ]
/// A write has a version if kNamesVersion is set in its effect; see EncodedWrite::replaces.
struct WriteTransaction {
    static constexpr CommandKind kId = CommandKind::kWriteTransaction;
    /// Byte offset of the commit timestamp in an entry. The timestamp is filled in last.
    static constexpr std::size_t kTimestampAt = 2;

    Timestamp commit;
    std::string_view dropped_indexes;
    std::string_view writes;

    void encode(ByteWriter& writer) const;
    static Result<WriteTransaction> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

/// Returns the error, XX001, for a write with an unknown WriteEffect.
Error unknown_effect();

inline constexpr std::uint8_t kNamesVersion = 0x80;
/// Encoding overhead of a write that has a row and no version.
inline constexpr std::size_t kWriteHeadBytes = 1 + 4 + 4;

/// One write of a WriteTransaction. The views point into the entry.
struct EncodedWrite {
    WriteEffect effect = WriteEffect::kInsertNew;
    /// The commit timestamp of the row that the write replaces; 0 if the key must have no row. Only
    /// a CheckedCommit enforces it.
    std::optional<Timestamp> replaces;
    std::string_view key, row;
    std::string_view bytes;  ///< the complete encoding of the write
};

/// Reads the next write. Returns an error if it is truncated or has an unknown effect. WriteEffect::kShare counts as
/// unknown unless `allows_shares`, because the checks of byzantine mode cannot verify it.
Result<EncodedWrite> read_write(ByteReader& reader, bool allows_shares = false);

/// Appends the encoding of the write. Ignores `write.bytes`.
void append_write(std::string& out, const EncodedWrite& write);

/// Calls `then(effect, key, row)` for each encoded write, and stops at the first error.
Status for_each_write(std::string_view writes, const auto& then) {
    ByteReader reader(writes);
    while (!reader.at_end()) {
        const auto first = TRY(reader.get<std::uint8_t>());
        if (first & kNamesVersion) TRY(reader.get<std::uint64_t>());
        const auto effect = static_cast<WriteEffect>(first & ~kNamesVersion);
        if (effect > WriteEffect::kShare) return unknown_effect();
        const std::string_view key = TRY(reader.get_string());
        std::string_view row;
        if (effect != WriteEffect::kDelete) row = TRY(reader.get_string());
        TRY(then(effect, key, row));
    }
    return {};
}

/// Returns the encoded writes of a WriteTransaction entry. They are always a suffix of the entry.
Result<std::string_view> writes_of(std::string_view entry);

/// Returns the commit timestamp of a transaction's entry.
Result<Timestamp> commit_timestamp_of(std::string_view entry);

/// Calls `then` with each key that a transaction's entry writes. Fails with XX001 for any other entry.
Status for_each_key(std::string_view entry, const std::function<void(std::string_view)>& then);

/// Builds the entry of a WriteTransaction write by write.
class WriteTransactionBuilder {
  public:
    /// Size of an entry without writes or dropped indexes.
    static constexpr std::size_t kEmptyBytes = sizeof(CommandKind) + 8 + 4;

    explicit WriteTransactionBuilder(const std::vector<std::uint32_t>& dropped_indexes);
    /// Reserves space for `writes` more writes, whose keys and rows total `bytes`.
    void reserve(std::size_t writes, std::size_t bytes) {
        entry_.reserve(entry_.size() + writes * kWriteHeadBytes + bytes);
        prefer_huge_pages(entry_.data(), entry_.capacity());
    }
    void add(WriteEffect effect, std::string_view key, std::string_view row,
             std::optional<Timestamp> replaces = std::nullopt) {
        add({effect, replaces, key, row, {}});
    }
    void add(const EncodedWrite& write) { append_write(entry_, write); }
    std::size_t size() const { return entry_.size(); }
    std::string take() { return std::move(entry_); }
    /// Overwrites the commit timestamp in an encoded entry. `at` is the offset of the WriteTransaction within it.
    static void set_timestamp(std::string& entry, Timestamp commit, std::size_t at = 0) {
        store_little(entry.data() + at + WriteTransaction::kTimestampAt, commit.value);
    }

  private:
    std::string entry_;
};

}  // namespace aerolith
