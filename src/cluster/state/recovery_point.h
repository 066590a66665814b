#pragma once

#include <optional>

#include "cluster/raft/raft_types.h"
#include "runtime/disk.h"
#include "storage/timestamp.h"

namespace aerolith {

/// A timestamp up to which one node has all commits of the system group and of the listed commit groups. The logs
/// alone do not show this, because an idle group cannot be told from one whose entries have not arrived.
struct RecoveryPoint {
    struct Position {
        std::uint64_t group = 0;
        RaftIndex index = 0;  ///< the group's log has these commits up to this index
        bool operator==(const Position&) const = default;
        void fields(auto& archive) { archive(group, index); }
    };
    Timestamp timestamp;
    Timestamp system;  ///< a commit of the system group; all later ones are above `timestamp`
    std::vector<Position> groups;
    void fields(auto& archive) { archive(timestamp, system, groups); }
};

class MvccStore;

/// Copies the point into the store. All families are flushed together, so after a crash the store has reached its copy,
/// even if it is behind the RecoveryPointFile.
Status store_recovery_point(MvccStore& store, const RecoveryPoint& point);
/// Returns the store's copy; its timestamp is 0 if there is none that can be read.
RecoveryPoint read_stored_recovery_point(MvccStore& store);
/// Returns the name of the state that has the stored point. Its value differs between nodes.
std::string stored_point_name();

/// The file that holds the fields of a node's RecoveryPoint, followed by their SHA-256 hash.
class RecoveryPointFile {
  public:
    RecoveryPointFile(Disk& disk, const std::string& data_directory)
        : disk_(disk), folder_(data_directory + "/cluster"), path_(folder_ + "/recovery-point") {}

    /// Returns nullopt if the file is missing, unreadable or corrupt.
    std::optional<RecoveryPoint> read() const;
    /// Replaces the file atomically and durably.
    Status write(const RecoveryPoint& point) const;
    /// Durably removes the file, if it exists.
    Status remove() const;

  private:
    Disk& disk_;
    const std::string folder_, path_;
};

}  // namespace aerolith
