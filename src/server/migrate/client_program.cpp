#include "server/migrate/client_program.h"

#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <system_error>

namespace aerolith::migrate {

namespace {

constexpr int kProgramNotFound = 127;

using MemoryFile = std::unique_ptr<FILE, int (*)(FILE*)>;

Error system_failure(std::string_view action) {
    return error(SqlState::kSystemError, "could not {}: {}", action,
                 std::generic_category().message(errno));
}

Result<MemoryFile> create_memory_file(std::string_view content) {
    MemoryFile file(fdopen(memfd_create("migrate", MFD_CLOEXEC), "w+"), std::fclose);
    if (!file || std::fwrite(content.data(), 1, content.size(), file.get()) != content.size() ||
        std::fflush(file.get()) != 0 || lseek(fileno(file.get()), 0, SEEK_SET) != 0)
        return system_failure("create a file in memory");
    return file;
}

Result<std::string> read_memory_file(const MemoryFile& file) {
    std::string content;
    char buffer[16 * 1024];
    while (const ssize_t size = pread(fileno(file.get()), buffer, sizeof buffer,
                                      static_cast<off_t>(content.size()))) {
        if (size < 0) return system_failure("read a file in memory");
        content.append(buffer, static_cast<std::size_t>(size));
    }
    return content;
}

/// Runs in the child after fork().
[[noreturn]] void execute_client(std::vector<std::string>& arguments, Endpoint& endpoint) {
    if (const auto password = endpoint.extract("password"))
        setenv("PGPASSWORD", password.mapped().c_str(), 1);
    setenv("LC_ALL", "C", 1);
    endpoint["client_encoding"] = "UTF8";
    arguments.insert(arguments.end(), {"--no-password", "--dbname", connection_string(endpoint)});
    std::vector<char*> pointers;
    for (std::string& argument : arguments) pointers.push_back(argument.data());
    pointers.push_back(nullptr);
    execvp(pointers[0], pointers.data());
    _exit(kProgramNotFound);
}

}  // namespace

Result<ProgramOutput> run_client_program(std::vector<std::string> arguments, Endpoint endpoint,
                                         std::string_view input) {
    const MemoryFile in = TRY(create_memory_file(input));
    const MemoryFile out = TRY(create_memory_file(""));
    const MemoryFile errors = TRY(create_memory_file(""));
    const pid_t parent = getpid();
    const pid_t child = fork();
    if (child == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() != parent) _exit(1);
        dup2(fileno(in.get()), STDIN_FILENO);
        dup2(fileno(out.get()), STDOUT_FILENO);
        dup2(fileno(errors.get()), STDERR_FILENO);
        execute_client(arguments, endpoint);
    }
    int status = 0;
    if (child < 0 || waitpid(child, &status, 0) < 0) return system_failure("run " + arguments[0]);
    if (WIFEXITED(status) && WEXITSTATUS(status) == kProgramNotFound)
        return error(SqlState::kSystemError, "could not find {} in PATH", arguments[0])
            .hint("Install the client programs of the source's PostgreSQL version.");
    ProgramOutput result;
    result.output = TRY(read_memory_file(out));
    result.errors = TRY(read_memory_file(errors));
    if (status != 0)
        return error(SqlState::kSystemError, "{} failed", arguments[0]).detail(result.errors);
    return result;
}

}  // namespace aerolith::migrate
