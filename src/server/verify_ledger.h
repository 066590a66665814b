#pragma once

#include <cstdint>
#include <string>

#include "common/result.h"

namespace aerolith {

/// The arguments of `aerolith verify`. The strings are file names.
struct VerifyOptions {
    std::string file, authority, since, since_authority;
    std::uint64_t quorum = 1;
};

/// Verifies a ledger checkpoint, proof or export, and prints the facts that it proves.
Status run_verify_ledger(const VerifyOptions& options);

}  // namespace aerolith
