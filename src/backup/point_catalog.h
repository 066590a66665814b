#pragma once

#include "backup/backup.h"
#include "txn/sequence_source.h"

namespace aerolith {

/// The catalog rows and the sequences of a restore point.
class PointCatalog {
  public:
    /// Reads the catalog. 55000: a file has an unsupported format. `point` outlives the result.
    static Result<PointCatalog> read(BackupRun& run, const RestorePoint& point);
    /// Where its rows are.
    static KeySpan span();

    const std::map<std::string, std::string>& rows() const { return rows_; }
    /// The newest that has written any of it.
    std::uint32_t cluster_version() const { return cluster_version_; }
    /// 3D000: there was none.
    Result<DatabaseDescriptor> find_database(std::string_view name) const;
    /// See decode_apart().
    Result<CatalogPtr> of_database(Oid database) const;
    /// Behind the backup it is as after a crash: some values are skipped. Nothing: it was never used.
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

/// Fails with 55000 if the point has a newer version than the cluster, or is ahead of its clock.
Status check_restorable(const RestorePoint& point, const PointCatalog& catalog,
                        NodeStorage& storage);

/// Fails with 3D000 if there was no such database, and with 55000 if the backup lacks its rows.
Result<DatabaseDescriptor> find_whole_database(const RestorePoint& point,
                                               const PointCatalog& catalog, std::string_view name);

}  // namespace aerolith
