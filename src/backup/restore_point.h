#pragma once

#include "backup/archive_format.h"
#include "backup/repository.h"

namespace aerolith {

/// A target for point-in-time recovery: a backup and the archive windows to replay on top of it.
struct RestorePoint {
    Manifest backup;
    std::vector<ArchiveWindow> windows = {};
    Timestamp until = backup.snapshot;  ///< commits up to this timestamp are restored
    /// The keys that can lack commits, because their commit group was down; see incomplete_rows.h.
    SpanSet incomplete = backup.incomplete;
    std::int64_t complete_until = 0;  ///< time() before the first partial window
    bool accepts_incomplete = false;  ///< the user has accepted the loss of those commits

    /// Returns the time of the restore point as Unix time in microseconds.
    std::int64_t time() const { return std::max(backup.taken_at, until.wall_micros()); }
};

/// Returns the newest manifest that is not corrupt and for which `is_wanted` holds, or `nullopt` if there is none.
Result<std::optional<Manifest>> newest_valid_backup(
    const Repository& repository,
    const std::function<bool(const Manifest&)>& is_wanted = [](const Manifest&) { return true; });
inline bool is_complete_backup(const Manifest& backup) {
    return backup.incomplete.empty();
}

/// Returns the latest point, not after `until`, that `windows` can reach from `backup` without a gap.
RestorePoint roll_forward(Manifest backup, const std::vector<ArchiveWindow>& windows,
                          Timestamp until = VersionLife::kOpenEnd);

/// Returns the restore point for the time `until`, based on the named `backup` or, if that is empty, on the newest
/// backup not after `until`. Without `until`, returns the snapshot of the named backup, or the latest possible point if
/// `backup` is empty. Uses an incomplete backup, and partial windows, only if nothing else reaches as far.
/// Fails with 22023 if the repository does not cover `until`. Fails with XX001 if the latest point is requested and the
/// archive has a gap after the backup.
Result<RestorePoint> find_restore_point(const Repository& repository, const std::string& backup,
                                        std::optional<Timestamp> until);

/// Callbacks for replay_archive(). Applying the changes in order to the backup's rows yields the rows at the restore
/// point.
struct ArchiveReader {
    std::function<Status(const ArchiveFile& file)> begin_file = [](const ArchiveFile&) {
        return Status();
    };
    /// Receives the new row of a key, or `nullopt` if the key is deleted. A deleted key need not exist.
    std::function<Status(std::string_view key, std::optional<std::string_view> row)> change;
};
/// Reads the archive windows of `point` in order and passes the changes up to `point.until` to `reader`.
Status replay_archive(const Repository& repository, const RestorePoint& point,
                      const ArchiveReader& reader, CancelToken& cancel);

/// Formats Unix time in microseconds like "2026-12-27 03:15:00.123+00".
std::string format_unix_micros(std::int64_t time);

}  // namespace aerolith
