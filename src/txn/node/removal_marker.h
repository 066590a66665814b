#pragma once

#include "cluster/membership/node_identity.h"

namespace aerolith {

/// The marker file `cluster/removed` in a data directory, written when another node reports that this node was removed
/// from the cluster. A node that was down during its removal has no other way to learn of it. The report may be false,
/// so the file only affects the messages shown while the node has no leader, and is deleted when the node finds one.
class RemovalMarker {
  public:
    RemovalMarker(Disk& disk, const std::string& data_directory)
        : disk_(disk), path_(NodeIdentity(data_directory).directory() + "/removed") {}

    const std::string& path() const { return path_; }
    bool exists() const {
        const Result<bool> found = disk_.exists(path_);
        return found.ok() && *found;
    }
    /// Creates the file. A failure is ignored, because the removal will be reported again.
    void write() const {
        if (!exists()) (void)disk_.replace_file(path_, {});
    }
    void remove() const { (void)disk_.remove(path_); }

  private:
    Disk& disk_;
    std::string path_;
};

}  // namespace aerolith
