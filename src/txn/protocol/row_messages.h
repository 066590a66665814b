#pragma once

#include <chrono>
#include <set>

#include "cluster/raft/raft_types.h"
#include "cluster/shards/span_set.h"
#include "runtime/node_load.h"
#include "storage/encoding/fields.h"
#include "storage/encoding/key_value.h"

namespace aerolith {

// The messages with which a node reads rows that are stored on another node. A request is version(u8) kind(u8) followed
// by the fields in order. Never change or reuse a kind; changing fields requires a new version.

enum class RowReadKind : std::uint8_t {
    kRow = 1,     ///< the key's row in the snapshot
    kNewest = 2,  ///< the key's newest committed version
    /// Whether the row has kept its unique keys since the snapshot; see MvccStore::keys_kept_since().
    kKeysKept = 3,
    kUntouched = 4,  ///< whether the span has no versions at all
    kScan = 5,
    kDivide = 6,  ///< The start keys of subranges of similar size; see MvccStore::divide().
    kSize = 7,    ///< the estimated size in bytes
    kRows = 9,    ///< the keys' rows and the first page of each scan, as many as fit in one answer
    /// The row versions created or superseded after RowReadRequest::at and up to RowReadRequest::seen; see
    /// scan_changes(). Each row is prefixed with the version's end timestamp (u64 LE). RowReadResponse::row is the key
    /// at which to continue.
    kChanges = 11,
    /// The keys' newest committed versions, as many as fit in one answer. Each row is prefixed with one byte, which is
    /// 1 for a deletion. The row is empty if the answer to kFollow would differ.
    kNewestRows = 12,
    kFollow =
        13,  ///< the fate of the row that had the key in the snapshot; see MvccStore::follow()
    /// The leading rows of a span within one journal. It is complete for the commits up to RowReadRequest::at.
    kJournal = 14,
    /// The bytes of the keys and rows in the snapshot, for the keys below RowReadResponse::row.
    kLogicalBytes = 15,
    /// Like kLogicalBytes, but their growth from the snapshot to RowReadRequest::until, in two's complement.
    kLogicalGrowth = 16,
};

inline constexpr std::uint8_t kRowsVersion = 6;

/// A scan within a request of the kind kRows.
struct SpanRead {
    SpanField span;
    bool reverse = false;
    std::uint32_t count = 0;  ///< maximum number of rows
    void fields(auto& archive) { archive(span, reverse, count); }
};

/// A request to read rows from a node that stores them.
struct RowReadRequest {
    RowReadKind kind = RowReadKind::kRow;
    Timestamp at;  ///< the snapshot timestamp
    /// The serving node must apply all commits up to this timestamp before it answers.
    Timestamp seen;
    KeySpan span;  ///< the keys to read; KeySpan::of_key() for a single key
    bool reverse = false;
    /// The maximum number of rows or ranges. For kRows, the size in bytes at which the answer ends; 0 for the default.
    std::uint32_t count = 0;
    // These replace `span` if has_keys().
    std::vector<std::string> keys{};
    std::vector<SpanRead> scans{};
    std::uint64_t ticket = 0;  ///< see ReadTime; only for kRow, kRows and kScan
    Timestamp until{};         ///< only for kLogicalGrowth

    bool has_keys() const { return kind == RowReadKind::kRows || kind == RowReadKind::kNewestRows; }
    /// Returns the value of `seen` for a sender that has applied all commits up to `visible`.
    Timestamp must_have_applied(Timestamp visible) const {
        if (kind == RowReadKind::kChanges) return seen;
        if (kind == RowReadKind::kLogicalGrowth) return std::min(until, visible);
        const bool reads_newest = kind == RowReadKind::kNewest || kind == RowReadKind::kFollow ||
                                  kind == RowReadKind::kNewestRows ||
                                  kind == RowReadKind::kKeysKept || kind == RowReadKind::kUntouched;
        return reads_newest ? visible : std::min(at, visible);
    }

    template <class Archive>
    void fields(Archive& archive) {
        archive(kind, at, seen, span.start, span.end, reverse, count, ticket);
        if (has_keys()) archive(keys, scans);
        if (kind == RowReadKind::kLogicalGrowth) archive(until);
        if constexpr (Archive::kReads) {
            using enum RowReadKind;
            if (ticket != 0 && kind != kRow && kind != kRows && kind != kScan) archive.fail();
        }
    }
};

struct RowReadEntry {
    std::string key;
    std::string row;
    Timestamp commit;  ///< the commit timestamp; set for kChanges, kNewestRows and kJournal
    void fields(auto& archive) { archive(key, row, commit); }
};

/// The leading rows of a span.
struct ScanPage {
    std::vector<RowReadEntry> lines;
    bool more = false;  ///< the span may have more rows; `lines` is then not empty
    void fields(auto& archive) { archive(lines, more); }
};

/// The reply to a RowReadRequest. Fields that the request's kind does not use stay empty.
struct RowReadResponse {
    bool found = false;    ///< The row exists or, for kKeysKept and kUntouched, the answer is yes.
    bool deleted = false;  ///< the newest version is a deletion; `row` is the key it moved to
    bool more = false;     ///< the span has more rows after those in `lines`
    Timestamp commit;
    std::uint64_t size = 0;  ///< kSize, kDivide: bytes; kRows, kNewestRows: keys covered
    std::string row;
    std::vector<RowReadEntry> lines;
    std::vector<ScanPage> pages{};  ///< for the leading RowReadRequest::scans
    void fields(auto& archive) { archive(found, deleted, more, commit, size, row, lines, pages); }
};

/// The status that each node periodically broadcasts, so that the others know whether it lags, and which row versions
/// to retain for it.
struct NodeRowStatus {
    RaftIndex applied = 0;      ///< in the system group's log
    Timestamp oldest_snapshot;  ///< the oldest snapshot of the node's sessions
    /// The groups for which the node needs a snapshot, and those of which it is a witness.
    std::set<std::uint64_t> suspended_groups{}, witnessed_groups{};
    NodeLoad load{};

    void fields(auto& archive) {
        archive(applied, oldest_snapshot, suspended_groups, witnessed_groups, load);
    }
};

template <class T>
std::string encode_rows_message(const T& message) {
    return encode_fields(kRowsVersion, message);
}

template <class T>
Result<T> decode_rows_message(std::string_view bytes) {
    FieldReader reader(bytes);
    std::uint8_t version = 0;
    T message;
    reader(version, message);
    TRY(reader.finish());
    if (version != kRowsVersion) return FieldReader::corrupt();
    return message;
}

}  // namespace aerolith
