#pragma once

#include "backup/archive_format.h"
#include "backup/repository.h"

namespace aerolith {

/// A moment that can be restored: a backup, and the archive from there on.
struct RestorePoint {
    Manifest backup;
    std::vector<ArchiveWindow> windows = {};
    Timestamp until = backup.snapshot;  ///< the commits at or below it

    /// Microseconds of Unix.
    std::int64_t time() const { return std::max(backup.taken_at, until.wall_micros()); }
};

/// As far as the archive leads on from the backup, but not beyond `until`.
RestorePoint roll_forward(Manifest backup, const std::vector<ArchiveWindow>& windows,
                          Timestamp until = VersionLife::kOpenEnd);

/// `backup`: from that one; empty: from the newest that is not later. Without `until`: of a backup that is
/// named, its own moment; else the last there is. 22023: the repository does not have the moment.
/// XX001: the last moment is wanted, but the archive after the backup has a gap.
Result<RestorePoint> find_restore_point(const Repository& repository, const std::string& backup,
                                        std::optional<Timestamp> until);

/// Who applies it in order to the rows of the backup has those of the point.
struct ArchiveReader {
    std::function<Status(const ArchiveFile& file)> begin_file = [](const ArchiveFile&) {
        return Status();
    };
    /// No row: the key has none, if it had one.
    std::function<Status(std::string_view key, std::optional<std::string_view> row)> change;
};
Status replay_archive(const Repository& repository, const RestorePoint& point,
                      const ArchiveReader& reader, CancelToken& cancel);

/// "2026-12-27 03:15:00.123+00", of microseconds of Unix.
std::string moment_text(std::int64_t time);

}  // namespace aerolith
