#pragma once

#include <filesystem>
#include <fstream>

#include "harness/connection.h"
#include "harness/timing.h"

namespace aerolith::testing {

/// An armed failpoint of one server: work that reaches it pauses until it is released or the work
/// is cancelled. README.md lists the names.
class Failpoint {
  public:
    /// Arms the failpoint. REQUIRES: the server was started with --failpoints.
    Failpoint(const std::filesystem::path& data_directory, const std::string& name)
        : file_(data_directory / "failpoints" / name) {
        std::filesystem::create_directory(file_.parent_path());
        if (!std::ofstream(file_)) throw std::runtime_error("cannot create " + file_.string());
    }
    ~Failpoint() { release(); }
    Failpoint(const Failpoint&) = delete;
    Failpoint& operator=(const Failpoint&) = delete;

    /// Waits until the statement that was sent on `connection` has reached the failpoint, and
    /// returns nullopt. Returns the statement's result if the statement ends first.
    [[nodiscard]] std::optional<Answer> wait_until_reached_or_finished(
        Connection& connection) const {
        std::optional<Answer> answer;
        wait_until(
            [&] {
                return std::filesystem::file_size(file_) > 0 ||
                       (answer = connection.receive(std::chrono::milliseconds(0)));
            },
            file_.string() + " is not reached");
        return answer;
    }

    /// Waits until the statement that was sent on `connection` has reached the failpoint. Throws
    /// std::runtime_error if the statement ends first.
    void wait_until_reached(Connection& connection) const {
        if (const auto answer = wait_until_reached_or_finished(connection))
            throw std::runtime_error("statement ended before " + file_.string() + ": " +
                                     answer->summary());
    }

    /// Waits until background work has reached the failpoint.
    void wait_until_reached() const {
        wait_until([&] { return std::filesystem::file_size(file_) > 0; },
                   file_.string() + " is not reached");
    }

    /// Disarms the failpoint and resumes all paused work. Idempotent.
    void release() {
        std::error_code ignored;
        std::filesystem::remove(file_, ignored);
    }

  private:
    std::filesystem::path file_;
};

}  // namespace aerolith::testing
