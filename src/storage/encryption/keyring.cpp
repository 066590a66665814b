#include "storage/encryption/keyring.h"

#include "security/hash.h"
#include "storage/encoding/fields.h"

// file = SHA-256 of the fields (32), fields

namespace aerolith {

Result<Keyring> Keyring::read(Disk& disk, const std::string& directory) {
    const std::string path = directory + "/keyring";
    Keyring keyring;
    if (!TRY(disk.exists(path))) return keyring;
    const std::string content = TRY(disk.read_file(path));
    const std::string body = content.substr(std::min(content.size(), kSha256Bytes));
    if (content.starts_with(sha256(body))) {
        FieldReader reader(body);
        reader(keyring);
        if (reader.finish().ok() && !keyring.wrapped_keys.empty()) return keyring;
    }
    return error(SqlState::kDataCorrupted, "keyring \"{}\" is corrupt", path);
}

Status Keyring::write(Disk& disk, const std::string& directory) const {
    const std::string body = encode_fields(*this);
    return disk.replace_file(directory + "/keyring", sha256(body) + body);
}

Status Keyring::wrap(MasterKey& master, const DataKeys& keys) {
    wrapped_keys.clear();
    for (const auto& [id, key] : keys) {
        wrapped_keys.push_back(TRY(master.wrap(key)));
        newest_key = id;
    }
    if (TRY(unwrap(master)) == keys) return {};
    return Error(SqlState::kConfigFileError,
                 "the master key does not restore the data keys that it has wrapped");
}

Result<DataKeys> Keyring::unwrap(MasterKey& master) const {
    DataKeys keys;
    std::uint64_t id = newest_key - wrapped_keys.size();
    for (const std::string& wrapped : wrapped_keys) {
        Result<std::string> key = master.unwrap(wrapped);
        if (!key.ok())
            return error(SqlState::kConfigFileError, "wrong master key: {}", key.error().message());
        keys[++id] = std::move(*key);
    }
    return keys;
}

}  // namespace aerolith
