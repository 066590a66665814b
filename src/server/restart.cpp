#include "server/restart.h"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <vector>

#include "server/log.h"

namespace aerolith {

namespace {

std::atomic<bool> requested = false;

std::vector<std::string> own_arguments() {
    std::ifstream file("/proc/self/cmdline", std::ios::binary);
    std::vector<std::string> arguments;
    for (std::string each; std::getline(file, each, '\0');) arguments.push_back(each);
    return arguments;
}

/// Returns the path of the running binary, or of its replacement if the file has been replaced since the start.
std::string own_program() {
    constexpr std::string_view kReplaced = " (deleted)";
    std::error_code failure;
    std::string path = std::filesystem::read_symlink("/proc/self/exe", failure);
    if (path.ends_with(kReplaced)) path.resize(path.size() - kReplaced.size());
    return access(path.c_str(), X_OK) == 0 ? path : "/proc/self/exe";
}

void close_files_on_exec() {
    std::error_code failure;
    for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", failure)) {
        // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): written by the kernel
        const int file = std::atoi(entry.path().filename().c_str());
        if (file > STDERR_FILENO) fcntl(file, F_SETFD, FD_CLOEXEC);
    }
}

}  // namespace

void request_restart(const std::string& why) {
    if (requested.exchange(true)) return;
    write_log(Severity::kLog, "restarting the server: " + why);
    kill(getpid(), SIGUSR1);
}

bool restart_requested() {
    return requested;
}

Error restart_process() {
    std::vector<std::string> arguments = own_arguments();
    std::vector<char*> pointers;
    pointers.reserve(arguments.size() + 1);
    for (std::string& each : arguments) pointers.push_back(each.data());
    pointers.push_back(nullptr);
    close_files_on_exec();
    execv(own_program().c_str(), pointers.data());
    return error(SqlState::kSystemError, "could not restart the server: {}",
                 std::generic_category().message(errno));
}

}  // namespace aerolith
