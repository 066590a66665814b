#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

namespace aerolith::testing {

/// Starts a program with its output redirected to the file `log`, and returns its process ID. If `drop_root`
/// is set and the caller is root, the program runs as the user postgres, because PostgreSQL does not run as
/// root. The child is killed when its parent exits.
pid_t spawn(const std::vector<std::string>& command, const std::string& log, bool drop_root);

/// Returns the last 3,000 characters of the file, or all of a shorter file.
std::string end_of_file(const std::string& path);

}  // namespace aerolith::testing
