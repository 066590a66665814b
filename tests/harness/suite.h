#pragma once

#include <functional>
#include <string>

#include "harness/server.h"

namespace aerolith::testing {

struct Tally {
    int passed = 0;
    int failed = 0;
};

/// Describes a test program that runs files of one format against a server.
struct Suite {
    std::string description;  ///< the first line of --help
    std::string extension;    ///< of the test files, such as ".slt"
    /// Runs one file and prints the result. With `update`, rewrites the file's expected results.
    std::function<Tally(const std::string& path, Server& server, bool update)> run_file;
};

/// Implements main(): parses the command line, starts the server, runs the named files and the files in the
/// named folders in name order, and prints "N passed, M failed". Returns 1 if any test failed.
int run_suite(int argc, char** argv, const Suite& suite);

}  // namespace aerolith::testing
