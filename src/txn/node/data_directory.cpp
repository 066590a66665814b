#include "txn/node/data_directory.h"

#include <charconv>

#include "cluster/membership/cluster_version.h"

namespace aerolith {

namespace {

constexpr std::string_view kFormatFile = "/AEROLITH";
constexpr std::string_view kFormatLine = "AerolithDB data directory, format ";

Result<std::uint32_t> read_format(Disk& disk, const std::string& path) {
    std::string content = TRY(disk.read_file(path + std::string(kFormatFile)));
    std::uint32_t version = 0;
    std::string_view text(content);
    if (text.starts_with(kFormatLine)) {
        text.remove_prefix(kFormatLine.size());
        std::from_chars(text.data(), text.data() + text.size(), version);
    }
    if (version == 0)
        return error(SqlState::kConfigFileError,
                     "could not read the data directory format: file \"{}{}\" is corrupt", path,
                     kFormatFile);
    return version;
}

Status write_format(Disk& disk, const std::string& path, std::uint32_t version) {
    return disk.replace_file(path + std::string(kFormatFile),
                             fmt::format("{}{}\n", kFormatLine, version));
}

}  // namespace

Status DataDirectory::check_format(Disk& disk, const std::string& path) {
    if (!TRY(disk.exists(path + std::string(kFormatFile)))) return {};
    return check_format_version(TRY(read_format(disk, path)),
                                fmt::format("data directory \"{}\"", path),
                                "The directory is unchanged. To move its data, start it with the "
                                "binary that wrote it, dump it with pg_dumpall, and restore the "
                                "dump with psql into a server on a new directory.");
}

Status DataDirectory::raise_format(Disk& disk, const std::string& path, std::uint32_t version) {
    if (TRY(read_format(disk, path)) >= version) return {};
    return write_format(disk, path, version);
}

Result<bool> DataDirectory::has_data(Disk& disk, const std::string& path) {
    return disk.exists(path + std::string(kFormatFile));
}

Result<std::unique_ptr<DirectoryLock>> DataDirectory::lock(Disk& disk, const std::string& path) {
    TRY(check_format(disk, path));
    TRY(disk.create_directories(path));
    if (!TRY(has_data(disk, path))) {
        for (const std::string& name : TRY(disk.list(path))) {
            if (name == "lock" || name == "lost+found" || name == "AEROLITH.new") continue;
            if (name == "cluster") continue;  // the node's identity may be created before its data
            if (name == "postgresql.conf" || name == "postgresql.auto.conf" ||
                name == "pg_hba.conf")
                continue;
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "directory \"{}\" exists but is not an AerolithDB data directory", path)
                .hint("Choose an empty directory, or one that AerolithDB created.");
        }
    }
    std::unique_ptr<DirectoryLock> held = TRY(disk.try_lock(path + "/lock"));
    if (!held) {
        return error(SqlState::kObjectInUse, "data directory \"{}\" is in use by another server",
                     path)
            .hint("Stop the other server, or choose another directory with --data-dir.");
    }
    // Another binary may have used the directory between the first check and the lock.
    TRY(check_format(disk, path));
    return held;
}

Result<DataDirectory> DataDirectory::claim(Disk& disk, const std::string& path) {
    DataDirectory directory;
    directory.path_ = path;
    directory.lock_ = TRY(lock(disk, path));
    const bool ours = TRY(has_data(disk, path));
    if (!ours) TRY(write_format(disk, path, kOldestClusterVersion));
    directory.was_created_ = !ours;
    return directory;
}

}  // namespace aerolith
