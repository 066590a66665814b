#pragma once

#include "backup/backup.h"
#include "txn/sequences/sequence_source.h"

namespace aerolith {

/// The catalog rows and the sequences of a restore point.
class PointCatalog {
  public:
    /// Reads the catalog as of `point`, which must outlive the result. Fails with 55000 if a file has an unsupported
    /// format.
    static Result<PointCatalog> read(BackupRun& run, const RestorePoint& point);
    /// Returns the key range of the catalog rows.
    static KeySpan span();

    const std::map<std::string, std::string>& rows() const { return rows_; }
    /// Returns the highest cluster version among the backup and archive files that were read.
    std::uint32_t cluster_version() const { return cluster_version_; }
    /// Returns the descriptor of a database. Fails with 3D000 if it did not exist at the restore point.
    Result<DatabaseDescriptor> find_database(std::string_view name) const;
    /// Returns a catalog with the objects of `database` and the shared objects. See decode_foreign_catalog_row().
    Result<CatalogPtr> of_database(Oid database) const;
    /// Returns the state of a sequence, or `nullopt` if it was never used. For a point after the backup's snapshot,
    /// some values are skipped, as after a crash.
    Result<std::optional<BackupSequence>> sequence(SequenceId id) const;

  private:
    explicit PointCatalog(const RestorePoint& point) : point_(&point) {}
    void note_sequences(const std::vector<StateChange>& states);

    const RestorePoint* point_;
    std::map<std::string, std::string> rows_, logged_sequences_;
    std::uint32_t cluster_version_ = 0;
};

/// Returns whether the cluster has ever allocated an OID. If so, restore_backup() fails.
Result<bool> has_created_objects(NodeStorage& storage);

/// Fails with 55000 if the restore point has a newer version than the cluster.
Status check_restorable(const PointCatalog& catalog, NodeStorage& storage);
/// Makes all later commits follow the restore point, whatever this node's clock reads. Restored rows can contain commit
/// timestamps, as those of inverted indexes and ledgers do. In byzantine mode, fails with 55000 for a point in the future.
Status advance_timestamps_past(const RestorePoint& point, NodeStorage& storage,
                               CancelToken& cancel);

/// Returns the descriptor of a database that the backup contains in full. Fails with 3D000 if the database did not
/// exist, and with 55000 if it is outside the backup's scope.
Result<DatabaseDescriptor> find_whole_database(const RestorePoint& point,
                                               const PointCatalog& catalog, std::string_view name);

}  // namespace aerolith
