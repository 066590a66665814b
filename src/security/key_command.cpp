#include "security/key_command.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <system_error>
#include <thread>

namespace aerolith {
namespace {

Error key_command_error(std::string_view cause) {
    return error(SqlState::kConfigFileError, "the master key command failed: {}", cause);
}

/// Starts the shell in its own process group, without the server's files and blocked signals.
Result<pid_t> spawn_key_command(const std::string& command, int output) {
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    sigset_t none;
    sigemptyset(&none);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP);
    const char* arguments[] = {"sh", "-c", command.c_str(), nullptr};
    pid_t child = 0;
    const int code = posix_spawn(&child, "/bin/sh", &actions, &attributes,
                                 const_cast<char**>(arguments), environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    if (code != 0) return key_command_error(std::generic_category().message(code));
    return child;
}

Status await_key_command(pid_t child) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    int status = 0;
    while (waitpid(child, &status, WNOHANG) == 0) {
        if (std::chrono::steady_clock::now() > deadline) {
            kill(-child, SIGKILL);
            waitpid(child, &status, 0);
            return key_command_error("timed out");
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    if (status == 0) return {};
    return key_command_error(WIFEXITED(status) ? fmt::format("exit code {}", WEXITSTATUS(status))
                                               : fmt::format("signal {}", WTERMSIG(status)));
}

}  // namespace

Result<std::string> run_key_command(const std::string& command) {
    // A key fits in the pipe, so it can be read after the command has ended.
    int ends[2];
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
        return key_command_error(std::generic_category().message(errno));
    Result<pid_t> child = spawn_key_command(command, ends[1]);
    Status ended = child.ok() ? await_key_command(*child) : Status(child.take_error());
    std::string output(1024, '\0');
    const ssize_t size = read(ends[0], output.data(), output.size());
    output.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
    for (const int end : ends) close(end);
    if (!ended.ok()) return ended.take_error();
    return output;
}

}  // namespace aerolith
