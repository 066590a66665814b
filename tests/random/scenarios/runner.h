#pragma once

#include <string>

namespace aerolith::testing {

/// Runs the scenarios of a grammar file as the command line specifies (README.md), prints each
/// kind of difference with a script that reproduces it, and returns the program's exit status.
int run_scenarios(int argc, char** argv, const std::string& grammar_path);

}  // namespace aerolith::testing
