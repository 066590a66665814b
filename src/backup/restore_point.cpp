#include "backup/restore_point.h"

#include <fmt/chrono.h>

namespace aerolith {
namespace {

Result<Manifest> newest_backup_at(const Repository& repository, Timestamp until) {
    const std::vector<std::string> names = TRY(repository.backups());
    for (auto name = names.rbegin(); name != names.rend(); ++name) {
        Manifest manifest = TRY(repository.read_manifest(*name));
        if (manifest.snapshot <= until || name + 1 == names.rend()) return manifest;
    }
    return repository.read_manifest({});
}

/// Returns where the archive resumes after `point`, or `nullopt` if it ends there.
/// REQUIRES: `point` was rolled forward as far as possible over `windows`, which are sorted.
std::optional<Timestamp> end_of_gap(const RestorePoint& point,
                                    const std::vector<ArchiveWindow>& windows) {
    for (const ArchiveWindow& window : windows)
        if (window.timeline == point.backup.timeline && window.from > point.until)
            return window.from;
    return std::nullopt;
}

}  // namespace

std::string format_unix_micros(std::int64_t time) {
    return fmt::format("{:%F %T}.{:03}+00", fmt::gmtime(std::time_t{time / 1'000'000}),
                       time / 1000 % 1000);
}

Result<std::optional<Manifest>> newest_valid_backup(
    const Repository& repository, const std::function<bool(const Manifest&)>& is_wanted) {
    const std::vector<std::string> names = TRY(repository.backups());
    for (auto name = names.rbegin(); name != names.rend(); ++name) {
        Result<Manifest> read = repository.read_manifest(*name);
        if (read.ok() && is_wanted(*read)) return std::optional(std::move(*read));
        if (!read.ok() && read.error().state() != SqlState::kDataCorrupted)
            return read.take_error();
    }
    return std::optional<Manifest>();
}

RestorePoint roll_forward(Manifest backup, const std::vector<ArchiveWindow>& windows,
                          Timestamp until) {
    RestorePoint point{std::move(backup)};
    point.windows = windows_after(point.backup, windows, until);
    if (!point.windows.empty()) point.until = std::min(until, point.windows.back().to);
    return point;
}

/// Continues `point` with partial windows, as far as they reach.
static Status add_partial_windows(RestorePoint& point, const Repository& repository,
                                  Timestamp until) {
    Manifest start;
    start.timeline = point.backup.timeline;
    start.snapshot = point.until;
    const std::vector<ArchiveWindow> partial =
        windows_after(start, TRY(repository.windows(true)), until);
    if (partial.empty()) return {};
    point.complete_until = point.time();
    point.windows.insert(point.windows.end(), partial.begin(), partial.end());
    point.until = std::min(until, partial.back().to);
    point.incomplete.add_all(TRY(repository.read_archive(partial.back())).omitted);
    return {};
}

/// Returns the last complete backup before `newest` if the archive leads from it to `newest`, and otherwise `newest`.
static Result<Manifest> prefer_complete_backup(Manifest newest, const Repository& repository) {
    if (is_complete_backup(newest)) return newest;
    std::optional<Manifest> complete =
        TRY(newest_valid_backup(repository, [&](const Manifest& each) {
            return is_complete_backup(each) && each.name < newest.name &&
                   each.timeline == newest.timeline;
        }));
    if (!complete) return newest;
    RestorePoint point = roll_forward(*complete, TRY(repository.windows()));
    TRY(add_partial_windows(point, repository, VersionLife::kOpenEnd));
    return point.until >= newest.snapshot ? std::move(*complete) : std::move(newest);
}

Result<RestorePoint> find_restore_point(const Repository& repository, const std::string& backup,
                                        std::optional<Timestamp> until) {
    Manifest manifest = TRY(until && backup.empty() ? newest_backup_at(repository, *until)
                                                    : repository.read_manifest(backup));
    if (!until && !backup.empty()) return RestorePoint{std::move(manifest)};
    const auto missing = [&] {
        return error(SqlState::kInvalidParameterValue,
                     "cannot restore to {}: the backups and the archive do not cover that time",
                     format_unix_micros(until->wall_micros()));
    };
    if (until && *until < manifest.snapshot)
        return missing().detail(
            fmt::format("Backup \"{}\" was taken after that time.", manifest.name));
    if (backup.empty()) manifest = TRY(prefer_complete_backup(std::move(manifest), repository));
    RestorePoint point{std::move(manifest)};
    std::optional<Timestamp> gap_end;
    // A listing can miss a file that is being written, so a gap counts only if two listings show it.
    for (int listing = 0; listing < 2; ++listing) {
        const std::vector<ArchiveWindow> windows = TRY(repository.windows());
        point =
            roll_forward(std::move(point.backup), windows, until.value_or(VersionLife::kOpenEnd));
        if (until && until->wall_micros() <= point.time()) return point;
        gap_end = end_of_gap(point, windows);
        if (!gap_end) break;
    }
    if (until || !gap_end)
        TRY(add_partial_windows(point, repository, until.value_or(VersionLife::kOpenEnd)));
    if (until && until->wall_micros() <= point.time()) return point;
    if (gap_end) {
        Error gap = until ? missing()
                          : error(SqlState::kDataCorrupted,
                                  "the archive has a gap after backup \"{}\"", point.backup.name);
        return std::move(gap)
            .detail(fmt::format("The commits between {} and {} are missing from the archive.",
                                format_unix_micros(point.time()),
                                format_unix_micros(gap_end->wall_micros())))
            .hint(fmt::format("Put the missing files back into archive/, or give up all later "
                              "commits by adding WITH (until = '{}').",
                              format_unix_micros(point.time())));
    }
    if (!until) return point;
    return missing()
        .detail(fmt::format("The latest earlier restore point is {}.",
                            format_unix_micros(point.time())))
        .hint(
            "Restore to that point instead. Either nothing was committed between the two times, or "
            "the commits have not been archived.");
}

Status replay_archive(const Repository& repository, const RestorePoint& point,
                      const ArchiveReader& reader, CancelToken& cancel) {
    for (const ArchiveWindow& window : point.windows) {
        const ArchiveFile file = TRY(repository.read_archive(window));
        TRY(reader.begin_file(file));
        const auto for_each_version = [&](const auto& each) -> Status {
            for (const LayerFile& piece : file.pieces) {
                TRY(cancel.check());
                TRY(read_versions(TRY(repository.read_piece(piece)), window, each));
            }
            TRY(cancel.check());
            return read_versions(file.versions, window, each);
        };
        // Versions are unordered, so first delete all that have ended, then write those that are still live.
        const Timestamp last = std::min(point.until, window.to);
        TRY(for_each_version([&](const VersionLife& version) {
            return version.end <= last ? reader.change(version.key, std::nullopt) : Status();
        }));
        TRY(for_each_version([&](const VersionLife& version) {
            const bool lasts =
                version.begin > window.from && version.begin <= last && version.end > last;
            return lasts ? reader.change(version.key, version.row) : Status();
        }));
    }
    return {};
}

}  // namespace aerolith
