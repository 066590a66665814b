#pragma once

#include <memory>
#include <string>

#include "common/result.h"
#include "runtime/disk.h"

namespace aerolith {

/// A node's data directory, locked by this process. It contains:
///   AEROLITH   marks the directory as an AerolithDB data directory and gives its format version
///   lock       locked while a server runs
///   keyring    the wrapped data keys, if the directory is encrypted (see EncryptedDisk)
///   gc-horizon the timestamps below which row versions may have been removed (see GcHorizon)
///   store/     the ordered store      log/   the log
///   segments/  files of column segments, which can be rebuilt from the rows
///   vectors/   graphs of vector indexes, which can be rebuilt from their entries
///   spill/     uncommitted writes and locks of large transactions; emptied at the start
class DataDirectory {
  public:
    /// Returns 55000 if `path` is a data directory whose format this binary does not support. Only
    /// reads; call it before creating or changing any file there.
    static Status check_format(Disk& disk, const std::string& path);
    /// Durably raises the format version of the data directory to at least `version`, so that binaries without support
    /// for that version reject it. The directory must have been locked with claim().
    static Status raise_format(Disk& disk, const std::string& path, std::uint32_t version);

    /// Locks the directory, creating it if necessary. Returns 55000, and leaves the directory unchanged, if it contains
    /// unrelated files or has an unsupported format. Returns 55006 if another process holds the lock.
    static Result<DataDirectory> claim(Disk& disk, const std::string& path);

    /// Like claim(), but does not mark a new directory as a data directory.
    static Result<std::unique_ptr<DirectoryLock>> lock(Disk& disk, const std::string& path);
    /// Returns whether a server has ever claimed the directory.
    static Result<bool> has_data(Disk& disk, const std::string& path);

    bool was_created() const { return was_created_; }
    std::string store_path() const { return path_ + "/store"; }
    std::string gc_horizon_path() const { return path_ + "/gc-horizon"; }
    std::string segments_path() const { return path_ + "/segments"; }
    std::string spill_path() const { return path_ + "/spill"; }
    std::string log_path() const { return path_ + "/log"; }

  private:
    std::string path_;
    bool was_created_ = false;
    std::unique_ptr<DirectoryLock> lock_;
};

}  // namespace aerolith
