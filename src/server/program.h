#pragma once

namespace aerolith {

/// The entry point of the `aerolith` binary: parses the command line and runs the subcommand. Returns the exit code.
int run_program(int argc, char** argv);

}  // namespace aerolith
