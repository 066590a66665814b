#pragma once

#include "backup/backup.h"
#include "catalog/cold_rows.h"

// The objects of the cold tier, and their copies in backups; see docs/internals/cold-tier.md. All calls block the calling thread.
namespace aerolith {

inline constexpr std::string_view kColdLocationSetting = "aerolith.cold_location";

/// This cluster's folder in the location of the cold tier. Thread-safe.
class ColdStore {
  public:
    /// Fails with 55000 if `location` is empty. `cancel` must outlive the store.
    static Result<ColdStore> open(std::string_view location, NodeStorage& storage,
                                  CancelToken& cancel);

    /// Returns a name that no object has had. Names sort by their time, as those of backups do.
    static std::string new_name();
    /// REQUIRES: a transaction holds lock_cold_objects() until it has committed a reference to the object.
    Result<ColdRows::Object> put(std::string name, std::string_view bytes) const;
    /// Fails with 58P01 if the object is missing, and with XX001 if it is corrupt.
    Result<std::string> get(const ColdRows::Object& object) const;
    Result<std::vector<std::string>> list() const { return store_->list(folder_); }
    Status remove(const std::string& name) const { return store_->remove(folder_ + '/' + name); }

  private:
    std::shared_ptr<ObjectStore> store_;
    std::string location_, folder_;
};

/// Keeps sweep_cold_objects() from running until the transaction ends.
Status lock_cold_objects(Transaction& transaction);
/// Deletes the objects to which no retained version of a descriptor refers, and returns their number. Returns nullopt at once
/// if a transaction holds lock_cold_objects().
Result<std::optional<std::uint64_t>> sweep_cold_objects(std::string_view location,
                                                        NodeStorage& storage, CancelToken& cancel);

/// Copies the objects of the cold ones among `tables` that the repository lacks, and records that `backup` needs them.
Status back_up_cold_objects(BackupRun& run, const std::string& backup,
                            std::span<const RelationPtr> tables);
/// Copies the objects of the cold ones among `tables` from the repository, unless this cluster has them intact.
Status restore_cold_objects(BackupRun& run, std::span<const RelationPtr> tables);
Status verify_cold_objects(BackupRun& run, const std::string& backup);
/// Deletes the repository's objects that are older than the backup `expired`, unless one of the `kept` backups needs them.
Status expire_cold_objects(BackupRun& run, const std::string& expired,
                           std::span<const std::string> kept);

}  // namespace aerolith
