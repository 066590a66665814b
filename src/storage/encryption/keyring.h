#pragma once

#include "security/master_key.h"
#include "storage/encryption/file_image.h"

namespace aerolith {

/// Holds the content of the file "keyring" of an encrypted data directory. Contains no unwrapped secret.
struct Keyring {
    std::string source;            ///< the master key's source; see open_master_key()
    std::string startup_source;    ///< the last value of the option --master-key
    std::uint64_t newest_key = 0;  ///< the ID of the last of `wrapped_keys`; 0 if encryption is off
    std::int64_t key_created = 0;  ///< microseconds since the Unix epoch
    std::uint64_t completed_key =
        0;  ///< all files have this key or a newer one; 0 if some may be plaintext
    std::vector<std::string> wrapped_keys;  ///< data keys with consecutive IDs

    /// Returns an empty keyring if the file does not exist. Fails with XX001 if it is corrupt.
    static Result<Keyring> read(Disk& disk, const std::string& directory);
    /// Replaces the file atomically and durably.
    Status write(Disk& disk, const std::string& directory) const;

    /// Replaces the keys, and checks that `master` can unwrap them again.
    Status wrap(MasterKey& master, const DataKeys& keys);
    /// Fails with F0000 if `master` is the wrong key.
    Result<DataKeys> unwrap(MasterKey& master) const;

    template <class Archive>
    void fields(Archive& archive) {
        archive(source, startup_source, newest_key, key_created, completed_key, wrapped_keys);
    }
};

}  // namespace aerolith
