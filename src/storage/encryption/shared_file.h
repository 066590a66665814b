#pragma once

#include <atomic>
#include <functional>
#include <mutex>

#include "storage/encryption/file_image.h"

namespace aerolith {

class EncryptedDisk;

/// Holds the state that all handles of one file of an EncryptedDisk share, so that the file can be replaced by a
/// re-encrypted copy while it is read and written. Thread-safe.
///
/// Files must be written from front to back: a write leaves the content after it undefined. A write to an offset whose
/// keystream may have been used first copies the content before it to a file with a new salt. That includes the first
/// write to any reopened file, because a crash may have hidden earlier writes.
class SharedFile {
  public:
    /// Called between the chunks of a copy. An error abandons the copy.
    using Checkpoint = std::function<Status()>;

    SharedFile(EncryptedDisk& disk, std::string path) : disk_(disk), path_(std::move(path)) {}

    /// Returns the current image, for reading. It stays readable after it has been replaced.
    std::shared_ptr<const FileImage> image() const;
    /// Blocks other writers and the replacement of the image.
    std::unique_lock<std::recursive_mutex> lock_writes() { return std::unique_lock(write_mutex_); }
    /// See File::pwrite_padded().
    Status write(std::string_view bytes, std::size_t used, std::uint64_t offset);
    /// Calls File::truncate(), fill_zero() or reserve().
    Status resize(Status (File::*operation)(std::uint64_t), std::uint64_t size);
    /// See File::recycle().
    Status recycle();
    /// See File::sync_data().
    Status sync();
    /// Atomically replaces the file by a copy under the newest data key, unless it has that key. Writers wait only while
    /// the bytes that they appended during the copy are copied and synced.
    Status reencrypt(const Checkpoint& checkpoint);

    /// Keeps another library's handle of the plaintext file alive until detach() or until the file is encrypted. The
    /// handle may only read, or append under lock_writes().
    void attach(std::shared_ptr<void> handle);
    void detach(const std::shared_ptr<void>& handle);

  private:
    friend class EncryptedDisk;
    class Copy;

    /// Replaces the file by a copy of its first `keep` bytes. REQUIRES: lock_writes().
    Status rewrite(std::uint64_t keep);
    /// REQUIRES: lock_writes().
    Status install(Copy& copy);
    void set_image(FileImage image);

    EncryptedDisk& disk_;
    std::string path_;  // under the disk's mutex; empty once the file is removed
    std::atomic<bool> is_name_durable_ = true;
    std::atomic<bool> is_read_only_ = false;  // the file system denied write access

    std::recursive_mutex write_mutex_;  // acquired before the disk's mutexes
    std::uint64_t unused_from_ =
        UINT64_MAX;  // no content and no used keystream from this offset on
    std::uint64_t resizes_ = 0;

    mutable std::mutex mutex_;  // acquired last
    std::shared_ptr<const FileImage>
        image_;  // nullptr while only attached handles have opened the file
    std::vector<std::shared_ptr<void>> attached_;
};

}  // namespace aerolith
