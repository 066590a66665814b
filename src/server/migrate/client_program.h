#pragma once

#include "server/migrate/connection.h"

namespace aerolith::migrate {

struct ProgramOutput {
    std::string output;
    std::string errors;
};

/// Runs a client program of PostgreSQL from PATH against `endpoint`, with `input` as its standard input. The password
/// is passed in the environment, and no file is written. Fails unless the exit code is 0. The program does not outlive
/// this process.
Result<ProgramOutput> run_client_program(std::vector<std::string> arguments, Endpoint endpoint,
                                         std::string_view input = "");

}  // namespace aerolith::migrate
