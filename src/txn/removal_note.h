#pragma once

#include "cluster/node_identity.h"

namespace aerolith {

/// The file `cluster/removed` of a data directory: another node has said that this one was removed. One
/// that was down at the time has it from nowhere else. It may be a lie, so it decides only what a node
/// without a leader tells people, and goes when the node finds one.
class RemovalNote {
  public:
    RemovalNote(Disk& disk, const std::string& data_directory)
        : disk_(disk), path_(NodeIdentity(data_directory).directory() + "/removed") {}

    const std::string& path() const { return path_; }
    bool exists() const {
        const Result<bool> found = disk_.exists(path_);
        return found.ok() && *found;
    }
    /// Where the disk refuses, the node is told again.
    void write() const {
        if (!exists()) (void)disk_.replace_file(path_, {});
    }
    void remove() const { (void)disk_.remove(path_); }

  private:
    Disk& disk_;
    std::string path_;
};

}  // namespace aerolith
