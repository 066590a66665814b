#pragma once

#include "api/api_options.h"
#include "server/commands.h"

namespace aerolith {

/// Adds the --api-* options to `aerolith start`. `options` must outlive the command.
void add_api_options(CLI::App& command, api::ApiOptions& options);

}  // namespace aerolith
