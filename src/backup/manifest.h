#pragma once

#include <string>
#include <vector>

#include "cluster/shards/span_set.h"
#include "common/oid.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/change_tracker.h"

// The metadata records of backups and of the commit archive. Changing a layout requires a new cluster version. Each
// record starts with its version, so that any binary can check it.
namespace aerolith {

/// A reference to a stored backup layer (see layer.h), or to a file that holds additional row versions of an
/// ArchiveFile.
struct LayerFile {
    /// "FILE", or "FILE@n" for the layer at byte offset n of a file that holds several layers.
    std::string name;
    std::string checksum;           ///< SHA-256 of the stored bytes
    std::uint64_t bytes = 0;        ///< stored size
    std::uint64_t plain_bytes = 0;  ///< size before compression

    std::string file() const { return name.substr(0, name.find('@')); }
    void fields(auto& archive) { archive(name, checksum, bytes, plain_bytes); }
};

/// A backup range: the rows of one key range of a table or index, stored as layers (sorted runs of rows and deletions).
/// Later layers override earlier ones.
struct BackupPart {
    KeySpan span;
    std::uint64_t entries = 0;  ///< upper bound on the number of rows
    std::vector<LayerFile> layers;

    void fields(auto& archive) { archive(span.start, span.end, entries, layers); }
};

/// The state of a sequence at the time of a backup.
struct BackupSequence {
    Oid oid = kInvalidOid;
    std::uint64_t generation = 0;
    std::int64_t last_value = 0;
    bool is_called = false;

    void fields(auto& archive) { archive(oid, generation, last_value, is_called); }
};

/// Describes one backup. A manifest does not depend on other manifests, but it may refer to data files (layers) that
/// earlier backups wrote.
struct Manifest {
    std::string name;  ///< e.g. "20261227T031500.123Z"; names sort chronologically
    /// Unix time in microseconds. The backup includes every commit acknowledged before it.
    std::int64_t taken_at = 0;
    Timestamp snapshot;
    /// Format version of the backup's files; see written_version()
    std::uint32_t cluster_version = 0;
    /// The ID of the commit history that the backup belongs to (see timeline_of()), or 0 if it is unknown. Negated
    /// in a backup with a `scope`, so that no window of the commit archive applies to that backup.
    std::int64_t timeline = 0;
    /// The backup's scope as SQL, e.g. "DATABASE a, b". Empty for the whole cluster.
    std::string scope;
    std::vector<Oid> databases;  ///< The databases that a backup with a `scope` contains in full.
    std::vector<BackupSequence> sequences;  ///< sorted by OID and generation
    /// The sequence states that crash recovery would see. Later commits may use values up to these without logging a
    /// new state.
    std::vector<StateChange> logged_sequences;
    /// The backup ranges, in key order. Those of one table or index cover its whole key range.
    std::vector<BackupPart> parts;
    /// Identifies the process that took the backup and the state of its store, so that the next incremental backup
    /// knows whether it can read only the keys written since. 0 if that node did not hold all rows.
    std::uint64_t source = 0;
    /// When all backup ranges were last written in full or compared with the database, as Unix time in microseconds.
    std::int64_t compared_at = 0;
    /// The keys of the commit groups that were down. Their rows are those of a surviving replica, or else those of the
    /// previous backup, or else are `missing`.
    SpanSet incomplete{}, missing{};

    void fields(auto& archive) {
        archive(cluster_version, name, taken_at, snapshot, timeline, scope, databases, sequences,
                logged_sequences, parts, source, compared_at, incomplete, missing);
    }
};

/// A time window of the commit archive: the commits of one timeline with timestamps in (from, to].
struct ArchiveWindow {
    std::int64_t timeline = 0;
    Timestamp from, to;
    /// Set for a window that lacks ArchiveFile::omitted. Complete windows cover the same time once the groups are back.
    bool is_partial = false;

    auto operator<=>(const ArchiveWindow&) const = default;
    void fields(auto& archive) { archive(timeline, from, to, is_partial); }
};

/// The changes made by the commits of one archive window. See archive_format.h for the encoding of row versions.
struct ArchiveFile {
    ArchiveWindow window;
    std::uint32_t cluster_version = 0;
    std::vector<StateChange> sequences;  ///< sequence state changes, in order
    /// Separate files for the row versions that would make this record too large.
    std::vector<LayerFile> pieces;
    std::string versions;
    /// The keys of the commit groups that were down. It includes those of the preceding partial window.
    SpanSet omitted{};

    void fields(auto& archive) {
        archive(cluster_version, window, sequences, pieces, versions, omitted);
    }
};

}  // namespace aerolith
