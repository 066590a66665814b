#pragma once

#include "cluster/raft/raft_types.h"
#include "storage/fields.h"
#include "storage/key_value.h"

namespace aerolith {

// What a node asks another one that has rows which it has not itself. A request is version(u8)
// kind(u8) and the fields in their order. Never change or reuse a kind; fields change with the
// version.

enum class RowRequest : std::uint8_t {
    kRow = 1,        ///< of the key, as the snapshot shows it
    kNewest = 2,     ///< of the key, whoever committed it and whenever
    kKeysKept = 3,   ///< see MvccStore::keys_kept_since
    kUntouched = 4,  ///< whether the span has no version of any age
    kScan = 5,
    kDivide = 6,   ///< see MvccStore::divide; the parts' starts as keys
    kSize = 7,     ///< bytes, as an estimate
    kRows = 9,     ///< of the keys, as the snapshot shows them: as many as fit into an answer
    kStored = 10,  ///< a scan of rows as the store has them, VersionHead and all
    /// See scan_changes(): from `at` to `seen`. Each row has the end of its life (u64 LE) in front; the answer's own
    /// is where to go on.
    kChanges = 11,
};

inline constexpr std::uint8_t kRowsVersion = 1;

struct RowQuestion {
    RowRequest kind = RowRequest::kRow;
    Timestamp at;    ///< the snapshot
    Timestamp seen;  ///< what the node has to have applied before it answers
    KeySpan span;    ///< a key's own where the question is about one
    bool reverse = false;
    std::uint32_t count = 0;          ///< of rows, or parts, at most
    std::vector<std::string> keys{};  ///< kRows: ascending, all in the span

    void fields(auto& archive) {
        archive(kind, at, seen, span.start, span.end, reverse, count);
        if (kind == RowRequest::kRows) archive(keys);
    }
};

struct RowLine {
    std::string key;
    std::string row;
    Timestamp commit;  ///< where it was asked for
    void fields(auto& archive) { archive(key, row, commit); }
};

/// What each kind does not need stays empty.
struct RowAnswer {
    bool found = false;    ///< the row is there, the answer is yes
    bool deleted = false;  ///< the newest version is a deletion; `row` is the key it moved to
    bool more = false;     ///< the span has more rows behind these
    Timestamp commit;
    std::uint64_t size = 0;  ///< kSize: bytes; kRows: how many keys it is about
    std::string row;
    std::vector<RowLine> lines;
    void fields(auto& archive) { archive(found, deleted, more, commit, size, row, lines); }
};

/// In place of an index: the node needs nothing of the group's log.
inline constexpr RaftIndex kNeedsNone = UINT64_MAX;
/// In place of a group: the index is up to where the first group's log has been applied.
inline constexpr std::uint64_t kAppliedOfFirst = 0;

/// Told to all nodes now and then; what is `durable` only while not all have all rows.
struct RowNews {
    struct Durable {
        std::uint64_t group = 0;
        RaftIndex index = 0;  ///< up to here the group's log is in the node's store for good
        void fields(auto& archive) { archive(group, index); }
    };
    std::vector<Durable> durable;
    Timestamp oldest_snapshot;  ///< that its sessions read at
    void fields(auto& archive) { archive(durable, oldest_snapshot); }
};

template <class T>
std::string encode_rows_message(const T& message) {
    FieldWriter writer;
    writer(kRowsVersion, message);
    return writer.take();
}

template <class T>
Result<T> decode_rows_message(std::string_view bytes) {
    FieldReader reader(bytes);
    std::uint8_t version = 0;
    T message;
    reader(version, message);
    TRY(reader.finish());
    if (version != kRowsVersion) return FieldReader::damaged();
    return message;
}

}  // namespace aerolith
