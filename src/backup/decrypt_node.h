#pragma once

#include <string>

#include "common/result.h"

namespace aerolith {

/// Atomically creates `target` as a plaintext copy of the data directory of a stopped node, which is left unchanged. Fails
/// with 55000 if that directory is not encrypted or `target` exists. For `master_key`, see KeyManager::unlock().
/// REQUIRES: both paths are canonical and have no trailing slash.
Status decrypt_node(const std::string& data_directory, const std::string& target,
                    const std::string& master_key);

}  // namespace aerolith
