#include "backup/copy_target.h"

#include <filesystem>

#include "runtime/disk.h"

namespace aerolith {

Result<std::string> canonical_directory(const std::string& path) {
    std::error_code failure;
    const auto resolved =
        std::filesystem::weakly_canonical(std::filesystem::absolute(path, failure), failure);
    if (failure || resolved.empty())
        return error(SqlState::kIoError, "could not resolve path \"{}\"", path);
    return (resolved / "").parent_path().string();
}

Result<std::string> unfinished_copy_path(const std::string& source, const std::string& target) {
    Disk& disk = system_disk();
    if (TRY(disk.exists(target)))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot create \"{}\": it already exists", target);
    const std::string real_source = TRY(canonical_directory(source));
    const std::string real_target = TRY(canonical_directory(target));
    if (real_target.starts_with(real_source + "/"))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot create \"{}\": it is inside data directory \"{}\"", target, source);
    std::string unfinished = target + ".unfinished";
    if (TRY(disk.exists(unfinished)))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot create \"{}\": another run was interrupted or is still in progress",
                     target)
            .hint(fmt::format("If that run has ended, remove its incomplete copy \"{}\" and run "
                              "the command again.",
                              unfinished));
    return unfinished;
}

}  // namespace aerolith
