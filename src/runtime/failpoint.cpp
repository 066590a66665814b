#include "runtime/failpoint.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "runtime/wait.h"

namespace aerolith {
namespace {

std::string failpoint_directory;

/// Watches the open file and not its path, so that rearming a failpoint cannot hide a release.
void wait_until_unlinked(int file, CancelToken& cancel) {
    constexpr std::chrono::milliseconds kPollInterval{5};
    struct stat status {};
    while (::fstat(file, &status) == 0 && status.st_nlink > 0)
        if (!pause_for(kPollInterval, &cancel).ok()) return;
}

}  // namespace

void set_failpoint_directory(std::string directory) {
    failpoint_directory = std::move(directory);
}

Status failpoint(std::string_view name, CancelToken& cancel) {
    if (failpoint_directory.empty()) return {};
    const std::string path = failpoint_directory + "/" + std::string(name);
    const int file = ::open(path.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC | O_NOFOLLOW);
    if (file < 0) return {};
    if (::write(file, ".", 1) == 1) wait_until_unlinked(file, cancel);
    ::close(file);
    return cancel.check();
}

bool is_failpoint_armed(std::string_view name) {
    return !failpoint_directory.empty() &&
           ::access((failpoint_directory + "/" + std::string(name)).c_str(), F_OK) == 0;
}

}  // namespace aerolith
