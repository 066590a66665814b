#pragma once

#include "runtime/scheduler.h"
#include "runtime/wait.h"
#include "storage/encryption/encrypted_disk.h"
#include "storage/encryption/keyring.h"

namespace aerolith {

/// Describes the encryption of one node.
struct EncryptionStatus {
    Keyring keyring;
    std::uint64_t files_done = 0,
                  files = 0;  ///< progress of the latest re-encryption since the server started
    std::string error;        ///< the failure of the background work, until a retry succeeds
};

/// Owns the keyring and the EncryptedDisk of a data directory, and rotates its keys. A key is durable before any file uses
/// it, and is destroyed only after no file does, so a crash at any point loses nothing. Thread-safe.
class KeyManager {
  public:
    using Report = std::function<void(Severity, const std::string&)>;

    KeyManager(Runtime& raw, std::string directory);
    ~KeyManager() { stop(); }

    /// Loads the data keys, if the directory is encrypted. `source`, if not empty, overrides the recorded source of the
    /// master key. Only reads. Fails with F0000 if the key is wrong or unavailable, and XX001 if the keyring is.
    Status unlock(const std::string& source);
    /// Like unlock(), and prepares the directory for writing: records `source`, and enables encryption if a source is
    /// given. REQUIRES: the directory is locked, and none of its files is open.
    Status open(const std::string& source);
    /// Fails unless open() could enable encryption with `source`, or does not need to. Only reads.
    Status check_new_source(const std::string& source);
    /// Allows the background work to run. It has a thread only if encryption is enabled.
    void start(Report report);
    /// Interrupts the background work, which continues when the directory is next opened.
    void stop();

    EncryptedDisk& disk() { return disk_; }
    /// Returns the runtime that was passed to the constructor, but with disk().
    Runtime& runtime() { return runtime_; }
    EncryptionStatus status() const;

    /// Enables encryption or changes the master key, and then acts like rotate(). Fails like open_master_key().
    Result<std::uint64_t> set_master_key(const std::string& source);
    /// Creates a data key, returns its ID, and re-encrypts all files in the background. Blocks while it fetches the
    /// master key. Fails with 55000 if encryption is off, and like unlock().
    Result<std::uint64_t> rotate();
    /// Sets the age at which the data key is rotated automatically; 0 means never.
    void set_rotation_interval(std::chrono::seconds interval) { interval_ = interval; }

  private:
    Result<DataKeys> unwrap_keys(const Keyring& keyring);
    // These four require change_mutex_, except during open().
    Result<Keyring> with_new_master_key(const std::string& source, const DataKeys& keys);
    Result<std::uint64_t> publish_new_key(Keyring keyring, DataKeys keys);
    Status save(Keyring keyring);
    void wake();

    DataKeys with_new_data_key() const;
    bool step();
    Status rotate_if_due();
    Status finish_rotation(std::uint64_t key);

    const std::string directory_;
    EncryptedDisk disk_;
    Runtime runtime_;
    std::atomic<std::chrono::seconds> interval_{};
    CancelToken stop_;
    std::int64_t retry_at_ = 0;  // monotonic nanoseconds; used only by step()

    std::mutex change_mutex_;       // serializes changes of the keyring; acquired before mutex_
    std::optional<Report> report_;  // set by start()
    std::unique_ptr<Service> service_;
    mutable std::mutex mutex_;
    EncryptionStatus status_;
};

}  // namespace aerolith
