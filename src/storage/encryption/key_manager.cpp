#include "storage/encryption/key_manager.h"

#include <thread>

#include "runtime/failpoint.h"
#include "runtime/jobs.h"
#include "security/secure_random.h"

namespace aerolith {

KeyManager::KeyManager(Runtime& raw, std::string directory)
    : directory_(std::move(directory)),
      disk_(raw.disk, directory_),
      runtime_{raw.clock, raw.random, disk_, raw.scheduler} {}

EncryptionStatus KeyManager::status() const {
    const std::lock_guard lock(mutex_);
    return status_;
}

Result<DataKeys> KeyManager::unwrap_keys(const Keyring& keyring) {
    const auto master = TRY(open_master_key(keyring.source, directory_));
    return keyring.unwrap(*master);
}

Status KeyManager::unlock(const std::string& source) {
    Keyring keyring = TRY(Keyring::read(disk_, directory_));
    if (keyring.newest_key == 0) return disk_.check_keys();
    // set_master_key() supersedes an unchanged option: the server must be able to restart with its command line.
    if (!source.empty() && source != keyring.startup_source) keyring.source = source;
    Result<DataKeys> keys = unwrap_keys(keyring);
    if (!keys.ok() && !source.empty() && source != keyring.source) {
        keyring.source = source;
        if (auto other = unwrap_keys(keyring); other.ok()) keys = std::move(other);
    }
    if (!keys.ok())
        return error(SqlState::kConfigFileError,
                     "could not unlock encrypted data directory \"{}\": {}", directory_,
                     keys.error().message())
            .hint(
                "The directory is unchanged. Make its master key available, or give the key's new "
                "source with --master-key.");
    disk_.set_keys(std::move(*keys));
    status_.keyring = std::move(keyring);
    return disk_.check_keys();
}

Status KeyManager::check_new_source(const std::string& source) {
    if (!source.empty() && TRY(Keyring::read(disk_, directory_)).newest_key == 0)
        TRY(with_new_master_key(source, with_new_data_key()));
    return {};
}

Status KeyManager::open(const std::string& source) {
    TRY(unlock(source));
    if (!source.empty()) status_.keyring.startup_source = source;
    if (disk_.newest_key() == 0) {
        if (!source.empty()) TRY(set_master_key(source));
        return {};
    }
    // A killed process may have renamed the keyring or a copy without syncing the folder.
    for (const std::string& folder : {directory_, directory_ + "/log"})
        if (TRY(disk_.exists(folder))) TRY(disk_.sync_directory(folder));
    TRY(disk_.remove_leftovers());
    TRY(disk_.encrypt_private_keys());
    const Keyring stored = TRY(Keyring::read(disk_, directory_));
    const Keyring& used = status_.keyring;
    return stored.source == used.source && stored.startup_source == used.startup_source
               ? Status()
               : save(used);
}

DataKeys KeyManager::with_new_data_key() const {
    DataKeys keys = disk_.keys();
    keys[disk_.newest_key() + 1] = secure_random_bytes(kAesKeyBytes);
    return keys;
}

Result<Keyring> KeyManager::with_new_master_key(const std::string& source, const DataKeys& keys) {
    Keyring keyring = status().keyring;
    keyring.source = source;
    auto master = TRY(open_master_key(source, directory_));
    TRY(keyring.wrap(*master, keys));
    master.reset();
    // A command that generates a key in each run would make the data unreadable at the next start.
    if (const auto again = unwrap_keys(keyring); !again.ok())
        return error(SqlState::kConfigFileError,
                     "the source did not provide the same master key twice: {}",
                     again.error().message());
    return keyring;
}

Result<std::uint64_t> KeyManager::set_master_key(const std::string& source) {
    const std::lock_guard lock(change_mutex_);
    const DataKeys keys = with_new_data_key();
    Keyring keyring = TRY(with_new_master_key(source, keys));
    Result<std::uint64_t> key = publish_new_key(std::move(keyring), keys);
    if (key.ok()) return key;
    return key.take_error()
        .detail("The keyring on disk may already need the new master key.")
        .hint(
            "Keep both the new and any previous master key until aerolith.set_master_key() "
            "succeeds.");
}

Result<std::uint64_t> KeyManager::rotate() {
    const std::lock_guard lock(change_mutex_);
    Keyring keyring = status().keyring;
    if (keyring.newest_key == 0)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "encryption at rest is not enabled on this node")
            .hint("Enable it with aerolith.set_master_key().");
    const auto master = TRY(open_master_key(keyring.source, directory_));
    TRY(keyring.unwrap(
        *master));  // an overwritten key file must not silently become the master key
    const DataKeys keys = with_new_data_key();
    TRY(keyring.wrap(*master, keys));
    return publish_new_key(std::move(keyring), keys);
}

Result<std::uint64_t> KeyManager::publish_new_key(Keyring keyring, DataKeys keys) {
    keyring.key_created = runtime_.clock.wall_micros();
    TRY(save(std::move(keyring)));
    disk_.set_keys(std::move(keys));
    wake();
    return disk_.newest_key();
}

Status KeyManager::save(Keyring keyring) {
    // A failure after the rename leaves either keyring on disk. A second write settles which; a second sync would not.
    if (!keyring.write(disk_, directory_).ok()) TRY(keyring.write(disk_, directory_));
    const std::lock_guard lock(mutex_);
    status_.keyring = std::move(keyring);
    return {};
}

void KeyManager::start(Report report) {
    const std::lock_guard lock(change_mutex_);
    report_ = std::move(report);
    wake();
}

void KeyManager::wake() {
    if (!report_ || stop_.is_cancelled() || disk_.newest_key() == 0) return;
    if (!service_)
        service_ = runtime_.scheduler.start_service({"encryption", {}, std::chrono::seconds(1)},
                                                    [this] { return step(); });
    service_->wake();
}

void KeyManager::stop() {
    stop_.cancel(CancelReason::kAdministrator);
    std::unique_ptr<Service> service;  // joined after unlocking
    const std::lock_guard lock(change_mutex_);
    service.swap(service_);
}

bool KeyManager::step() {
    constexpr std::chrono::nanoseconds kRetryDelay = std::chrono::seconds(10);
    if (stop_.is_cancelled() || runtime_.clock.monotonic_nanos() < retry_at_) return false;
    const std::uint64_t key = disk_.newest_key();
    const Status outcome =
        status().keyring.completed_key < key ? finish_rotation(key) : rotate_if_due();
    if (stop_.is_cancelled()) return false;
    const std::string message = outcome.ok() ? "" : outcome.error().message();
    if (!outcome.ok()) {
        retry_at_ = runtime_.clock.monotonic_nanos() + kRetryDelay.count();
        if (*report_ && message != status().error)
            (*report_)(Severity::kWarning, "key rotation failed and will be retried: " + message);
    }
    const std::lock_guard lock(mutex_);
    status_.error = message;
    return key != disk_.newest_key();
}

Status KeyManager::rotate_if_due() {
    const std::chrono::seconds interval = interval_;
    const std::chrono::microseconds age(runtime_.clock.wall_micros() -
                                        status().keyring.key_created);
    if (interval.count() > 0 && age >= interval) TRY(rotate());
    return {};
}

Status KeyManager::finish_rotation(std::uint64_t key) {
    TRY(run_as_job("key rotation", fmt::format("data key {}", key), [&](Job& job) {
        return disk_.reencrypt_all([&](std::uint64_t done, std::uint64_t total) -> Status {
            job.progress(done, total);
            {
                const std::lock_guard lock(mutex_);
                status_.files_done = done;
                status_.files = total;
            }
            std::this_thread::yield();  // see BackgroundWork
            return stop_.check();
        });
    }));
    TRY(failpoint("encryption.rotated", stop_));
    const std::lock_guard lock(change_mutex_);
    Keyring keyring = status().keyring;
    DataKeys keys = disk_.keys();
    keys.erase(keys.begin(), keys.find(key));
    keyring.wrapped_keys.erase(keyring.wrapped_keys.begin(),
                               keyring.wrapped_keys.end() - std::ssize(keys));
    keyring.completed_key = key;
    TRY(save(std::move(keyring)));
    disk_.set_keys(std::move(keys));
    return {};
}

}  // namespace aerolith
