#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// A child process that runs this binary, with its standard output and error captured through a pipe. It receives
/// SIGTERM when the parent exits. It has its own process group, so the terminal's Ctrl-C does not reach it directly.
class ChildProcess {
  public:
    static Result<ChildProcess> start(const std::vector<std::string>& arguments);
    ChildProcess(ChildProcess&& other) noexcept;
    ChildProcess& operator=(ChildProcess&&) = delete;
    /// Kills the process if it is still running.
    ~ChildProcess();

    /// Returns the non-blocking read end of the pipe, or -1 after end of file.
    int output() const { return output_; }
    /// Returns the complete lines received since the last call, and buffers an incomplete last line.
    std::vector<std::string> read_lines();
    void send_signal(int signal);
    bool is_running() const { return process_ > 0; }
    /// Collects the exit status without blocking. Returns true only on the call that finds that the process has exited.
    bool reap();
    /// Describes the exit status after reap(), for example "exit code 1" or "signal 9".
    std::string exit_description() const;

  private:
    ChildProcess(pid_t process, int output) : process_(process), output_(output) {}

    pid_t process_;
    int output_;
    int status_ = 0;
    std::string unfinished_;
};

}  // namespace aerolith
