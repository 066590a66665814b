#pragma once

#include "txn/locks/lock_owner.h"

namespace aerolith {

/// Returns the tag of an advisory lock, which is identified by a database and either one 64-bit key or two 32-bit keys.
/// LockTag::low holds the keys. LockTag::high holds the database and the number of keys (1 or 2, as in
/// pg_locks.objsubid).
inline LockTag advisory_tag(Oid database, std::uint64_t number) {
    return {LockClass::kAdvisory, database << 2 | 1, number};
}
inline LockTag advisory_tag(Oid database, std::uint32_t first, std::uint32_t second) {
    return {LockClass::kAdvisory, database << 2 | 2, std::uint64_t{first} << 32 | second};
}
/// Returns the database encoded in the `high` field of an advisory lock's tag.
constexpr Oid advisory_database(std::uint32_t high) {
    return high >> 2;
}
/// Returns the number of keys (1 or 2) encoded in the `high` field of an advisory lock's tag.
constexpr std::uint32_t advisory_numbers(std::uint32_t high) {
    return high & 3;
}

}  // namespace aerolith
