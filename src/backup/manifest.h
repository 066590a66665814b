#pragma once

#include <string>
#include <vector>

#include "common/oid.h"
#include "storage/change_watch.h"
#include "storage/fields.h"

// What a backup consists of. Changing a layout needs a new cluster version. Each record starts
// with its version, so that any binary can check it.
namespace aerolith {

/// A file of rows (layer.h).
struct LayerFile {
    std::string name;      ///< "FILE", or "FILE@n": from that byte on in a bundle of several
    std::string checksum;  ///< SHA-256 of its bytes
    std::uint64_t bytes = 0;
    std::uint64_t plain_bytes = 0;

    std::string file() const { return name.substr(0, name.find('@')); }
    void fields(auto& archive) { archive(name, checksum, bytes, plain_bytes); }
};

/// The rows of a span of keys within one storage: what its layers say, the later over the earlier.
struct BackupPart {
    KeySpan span;
    std::uint64_t entries = 0;  ///< at most
    std::vector<LayerFile> layers;

    void fields(auto& archive) { archive(span.start, span.end, entries, layers); }
};

struct BackupSequence {
    Oid oid = kInvalidOid;
    std::uint64_t generation = 0;
    std::int64_t last_value = 0;
    bool is_called = false;

    void fields(auto& archive) { archive(oid, generation, last_value, is_called); }
};

/// One backup. It needs no other manifest, though earlier backups may have written some of its layers.
struct Manifest {
    std::string name;           ///< "20261227T031500.123Z": they sort by their time
    std::int64_t taken_at = 0;  ///< microseconds of Unix; what was acknowledged by then is in it
    Timestamp snapshot;
    std::uint32_t cluster_version = 0;      ///< see written_version()
    std::int64_t timeline = 0;              ///< see timeline_of(); 0: no archive leads on from it
    std::string scope;                      ///< "DATABASE a, b"; empty: the cluster
    std::vector<Oid> databases;             ///< that a scope has all of
    std::vector<BackupSequence> sequences;  ///< ascending
    /// As a crash would leave them: later commits may use values up to these without a word.
    std::vector<StateChange> logged_sequences;
    std::vector<BackupPart> parts;  ///< ascending; those of a storage cover all of it
    std::uint64_t source =
        0;  ///< tells the process that has taken it, and its state, from all others; 0: it lacked rows
    std::int64_t compared_at = 0;  ///< when all its parts were last written, or read and compared

    void fields(auto& archive) {
        archive(cluster_version, name, taken_at, snapshot, timeline, scope, databases, sequences,
                logged_sequences, parts, source, compared_at);
    }
};

/// The commits of a timeline in (from, to].
struct ArchiveWindow {
    std::int64_t timeline = 0;
    Timestamp from, to;

    auto operator<=>(const ArchiveWindow&) const = default;
    void fields(auto& archive) { archive(timeline, from, to); }
};

/// What they have changed. Versions are as archive_format.h has them.
struct ArchiveFile {
    ArchiveWindow window;
    std::uint32_t cluster_version = 0;
    std::vector<StateChange> sequences;  ///< in their order
    std::vector<LayerFile> pieces;       ///< versions that would make it too large
    std::string versions;

    void fields(auto& archive) { archive(cluster_version, window, sequences, pieces, versions); }
};

}  // namespace aerolith
