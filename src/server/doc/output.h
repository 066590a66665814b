#pragma once

#include <chrono>
#include <vector>
#include "api/core/json.h"

namespace aerolith::doc {

/// Writes a line to standard output.
Status print_line(std::string_view line);
/// Flushes standard output, and fails if any write has failed.
Status flush_output();
/// Prints objects as one JSON line each or, if `format` is "table", with a column for each member name.
Status print_objects(const std::vector<api::Json>& objects, std::string_view format);

/// Shows progress on standard error. The destructor draws the final state and ends the line.
class ProgressBar {
  public:
    /// `total` is the expected amount of work in any unit, or 0 if it is unknown.
    ProgressBar(bool is_shown, std::uint64_t total) : is_shown_(is_shown), total_(total) {}
    ProgressBar(const ProgressBar&) = delete;
    ProgressBar& operator=(const ProgressBar&) = delete;
    ~ProgressBar();

    /// Counts one document and its amount of work.
    void advance(std::uint64_t amount = 1);

  private:
    void draw() const;

    const bool is_shown_;
    const std::uint64_t total_;
    std::uint64_t done_ = 0, documents_ = 0;
    std::chrono::steady_clock::time_point next_draw_;
};

}  // namespace aerolith::doc
