#pragma once

#include <rocksdb/env.h>

namespace aerolith {

class EncryptedDisk;

/// Returns an environment in which RocksDB stores its files on `disk`, which must outlive it. A file that is opened while
/// encryption is off is accessed through RocksDB's own implementation until it is encrypted. RocksDB's EncryptedEnv can
/// neither mix plaintext and encrypted files nor change the key of an open one.
std::unique_ptr<rocksdb::Env> new_encrypting_env(EncryptedDisk& disk);

}  // namespace aerolith
