#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// Wraps and unwraps the data keys of encryption at rest. Calls may block. Not thread-safe.
class MasterKey {
  public:
    virtual ~MasterKey() = default;
    /// Returns the encrypted and authenticated form of a key of kAesKeyBytes bytes.
    virtual Result<std::string> wrap(std::string data_key) = 0;
    /// Reverses wrap(). Fails with F0000 if another master key wrapped the key, or if `wrapped` was modified.
    virtual Result<std::string> unwrap(std::string wrapped) = 0;
};

/// Opens the master key that `source` names: "file:PATH", "command:SHELL COMMAND" or a PKCS#11 URI. Fails with 22023 if
/// `source` is invalid or names a secret inside `data_directory`, and with F0000 if the key is unavailable.
Result<std::unique_ptr<MasterKey>> open_master_key(std::string_view source,
                                                   const std::string& data_directory);

/// Returns the first line of a file that holds a key or a PIN. Fails like open_master_key(), also if all users have
/// access to the file.
Result<std::string> read_secret_file(const std::string& path, const std::string& data_directory);

}  // namespace aerolith
