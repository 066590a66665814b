#pragma once

#include "functions/spec.h"

namespace aerolith {

class Backend;

/// Runs the set-returning function ledger_versions, ledger_entries or ledger_export.
Result<std::unique_ptr<SetSource>> open_ledger_function(std::string_view name,
                                                        std::span<const Value> arguments,
                                                        Backend& session);

}  // namespace aerolith
