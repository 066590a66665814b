#pragma once

#include <set>

#include "storage/encryption/shared_file.h"

namespace aerolith {

/// Encrypts the files of a data directory that hold user data (see covers()), and passes other paths through. Without
/// keys it writes plaintext and only tracks the open files, so that encryption can be enabled online. Covered files must
/// be written as SharedFile describes, and renamed and linked only through this class. Must outlive its files. Thread-safe.
class EncryptedDisk final : public Disk {
  public:
    EncryptedDisk(Disk& raw, const std::string& data_directory);

    Result<std::unique_ptr<File>> open(const std::string& path, OpenMode mode) override;
    Status rename(const std::string& from, const std::string& to) override;
    Status remove(const std::string& path) override;
    Result<std::vector<std::string>> list(const std::string& directory) override;
    Result<bool> exists(const std::string& path) override { return raw_.exists(path); }
    Status create_directories(const std::string& path) override {
        return raw_.create_directories(path);
    }
    Status sync_directory(const std::string& path) override { return raw_.sync_directory(path); }
    Result<std::unique_ptr<DirectoryLock>> try_lock(const std::string& path) override {
        return raw_.try_lock(path);
    }

    /// Returns whether the file `path` holds user data or a signing key.
    bool covers(const std::string& path) const;
    /// Like open(). REQUIRES: covers(path).
    Result<std::shared_ptr<SharedFile>> open_shared(const std::string& path, OpenMode mode);
    using NameLock = std::unique_lock<std::recursive_mutex>;
    /// Blocks changes of file names, and re-encryption, in the top-level folder of `path`. For a caller that accesses
    /// the file system directly.
    NameLock lock_names(const std::string& path) { return NameLock(folder_mutex(path)); }
    /// Locks the folders of both paths. REQUIRES: the caller holds no NameLock.
    std::pair<NameLock, NameLock> lock_names(const std::string& from, const std::string& to);
    /// Returns the state of `path` without opening the file. REQUIRES: lock_names().
    std::shared_ptr<SharedFile> track(const std::string& path);
    /// Records that `to` is a new name of the file `from`. REQUIRES: lock_names().
    void note_link(const std::string& from, const std::string& to);

    DataKeys keys() const;
    /// REQUIRES: `keys` is not empty, is stored durably, and has the keys of all files.
    void set_keys(DataKeys keys);
    /// Returns the ID of the key for new files, or 0 if encryption is off.
    std::uint64_t newest_key() const { return newest_key_; }
    /// Fails with XX001 if the log or the store was encrypted with an unknown key. Only reads.
    Status check_keys();
    /// Encrypts the signing keys that a tool has written in plaintext. REQUIRES: encryption is on, and no file is open.
    Status encrypt_private_keys();
    /// Removes the copies that a crash interrupted. REQUIRES: no file is open.
    Status remove_leftovers();

    /// Receives the numbers of finished and of all files. To stop the work, it fails this and all later calls.
    using Progress = std::function<Status(std::uint64_t done, std::uint64_t total)>;
    /// Re-encrypts files, one at a time. After success, no file is plaintext or needs a key older than newest_key() was
    /// at the call, even after a power failure. Continues after a file fails, and returns the first error.
    /// Only one thread may call it at a time.
    Status reencrypt_all(const Progress& progress);

  private:
    friend class SharedFile;

    std::recursive_mutex& folder_mutex(const std::string& path);
    /// Fills pending_ and `folders`. Continues after a top-level folder fails, and returns the first error.
    Status find_pending(std::vector<std::string>& folders);
    /// Returns the current path of `file`, or "" if it has been removed.
    std::string path_of(const SharedFile& file) const;
    /// Returns the paths of the covered files below `directory`, and adds the visited folders to `folders`.
    Result<std::set<std::string>> find_files(const std::string& directory,
                                             std::vector<std::string>& folders);
    /// Returns an unused path on the file system of `file`.
    std::string temporary_path(const SharedFile& file);
    /// Renames `temporary` to the path of `file`. Returns the directory to sync, or nullptr if `file` has been removed.
    Result<std::unique_ptr<File>> replace(const SharedFile& file, const std::string& temporary);
    /// Dissociates `path` from its open file, and returns that file or nullptr. REQUIRES: lock_names().
    std::shared_ptr<SharedFile> untrack(const std::string& path);

    Disk& raw_;
    const std::string root_;  // ends with a slash
    std::atomic<std::uint64_t> newest_key_ = 0;

    // One per top-level folder, so that the log does not wait for the files of a query or a compaction.
    std::vector<std::recursive_mutex> folder_mutexes_;
    mutable std::mutex
        mutex_;  // guards the rest; acquired after the folders, and never held during I/O
    DataKeys keys_;
    std::map<std::string, std::weak_ptr<SharedFile>> open_;
    std::size_t sweep_at_ = 0;       // size of open_ at which closed files are erased
    std::set<std::string> pending_;  // files that reencrypt_all() has yet to begin
    std::string converting_;         // the file that it is working on
    bool is_listing_ = false;        // pending_ is still incomplete
    std::uint64_t temporaries_ = 0;
};

}  // namespace aerolith
