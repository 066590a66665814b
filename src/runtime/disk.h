#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// An open file. pread and pwrite may be called concurrently. Operations fail with kDiskFull, kUndefinedFile (missing
/// file), kInsufficientPrivilege, kWrongObjectType (directory instead of file, or the reverse), or otherwise kIoError.
class File {
  public:
    virtual ~File() = default;
    /// Returns the number of bytes read, which is less than `size` only at the end of the file.
    virtual Result<std::size_t> pread(char* to, std::size_t size, std::uint64_t offset) = 0;
    /// Writes all of `bytes` at `offset`, or fails.
    virtual Status pwrite(std::string_view bytes, std::uint64_t offset) = 0;
    /// Makes all earlier writes durable. After a failure the file's content is unknown, so the caller must not retry.
    virtual Status sync_data() = 0;
    /// Starts asynchronous writeback to shorten the next sync_data(). Gives no durability guarantee.
    virtual void begin_sync() {}
    virtual Result<std::uint64_t> size() = 0;
    virtual Status truncate(std::uint64_t size) = 0;
    /// Extends the file to `size` by writing zeros, then syncs it. Later syncs then need not journal metadata.
    virtual Status fill_zero(std::uint64_t size) = 0;
    /// Extends the file to `size` by allocating disk space without writing it (fallocate).
    virtual Status reserve(std::uint64_t size) = 0;
    /// Like pwrite(), if only the first `used` bytes matter and a later write may replace the rest.
    virtual Status pwrite_padded(std::string_view bytes, std::size_t /*used*/,
                                 std::uint64_t offset) {
        return pwrite(bytes, offset);
    }
    /// Prepares the file to be overwritten from its start. Keeps its size, and leaves its content undefined.
    virtual Status recycle() { return {}; }
};

enum class OpenMode : std::uint8_t { kRead, kReadWrite, kCreate };

/// An exclusive lock that is held until this object is destroyed or the process exits.
class DirectoryLock {
  public:
    virtual ~DirectoryLock() = default;
};

/// The file system of one node. Paths are plain strings separated by '/'.
class Disk {
  public:
    virtual ~Disk() = default;
    virtual Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) = 0;
    virtual Status rename(const std::string& from, const std::string& to) = 0;
    virtual Status remove(const std::string& path) = 0;
    virtual Result<bool> exists(const std::string& path) = 0;
    /// Returns the sorted names (not paths) of the directory's entries.
    virtual Result<std::vector<std::string>> list(const std::string& directory) = 0;
    virtual Status create_directories(const std::string& path) = 0;
    /// Makes earlier creations, renames and removals in the directory durable.
    virtual Status sync_directory(const std::string& path) = 0;
    /// Creates and locks the file `path` without waiting. Returns nullptr if another process holds the lock.
    virtual Result<std::unique_ptr<DirectoryLock>> try_lock(const std::string& path) = 0;

    Result<std::string> read_file(const std::string& path);
    /// Atomically and durably replaces `path`: writes a temporary file, syncs it and renames it.
    Status replace_file(const std::string& path, std::string_view content);
};

Disk& system_disk();

}  // namespace aerolith
