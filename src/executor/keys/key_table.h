#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "common/arena.h"
#include "executor/keys/packed_key.h"
#include "types/vector.h"

namespace aerolith {

class KeyBatch;

/// Encodes key values as byte strings that compare like the values, with NULLs equal to each other. Joins, grouping,
/// DISTINCT and sorts all use this format.
class KeyEncoder {
  public:
    /// The type and sort order of one key column. Values of narrower integer and float types are widened to `type`.
    struct Column {
        Oid type;
        bool descending = false;
        bool nulls_first = false;
    };
    explicit KeyEncoder(std::vector<Column> columns) : columns_(std::move(columns)) {}

    /// Appends the key of one row to `out`. Returns false if any of its values is NULL.
    bool encode(const std::vector<Vector>& keys, std::size_t row, std::string& out) const;
    /// Fast path for non-NULL integer keys: replaces `out` with the keys of all rows and returns the size of each.
    /// Returns 0 if it does not apply; use encode() then.
    std::size_t encode_integers(const std::vector<Vector>& keys, std::size_t rows,
                                std::string& out) const;
    /// Like encode(), for the first `rows` rows. Replaces `out` with their keys, and appends the end of each to `ends` and
    /// its result to `complete`.
    void encode_rows(const std::vector<Vector>& keys, std::size_t rows, std::string& out,
                     std::vector<std::size_t>& ends, std::vector<std::uint8_t>& complete) const;

  private:
    std::vector<Column> columns_;
};

std::uint64_t hash_key(std::string_view key);
/// Replaces `hashes` with the hash_key() of each part of `bytes` between two adjacent `ends`.
void hash_keys(std::string_view bytes, std::span<const std::size_t> ends,
               std::vector<std::uint64_t>& hashes);

/// A hash set of byte strings, numbered in insertion order. Uses open addressing with linear probing.
class KeyTable {
  public:
    static constexpr std::uint32_t kNone = UINT32_MAX;

    struct Insertion {
        std::uint32_t id;
        bool inserted;
    };
    Insertion insert(std::string_view key) { return insert(key, hash_key(key)); }
    Insertion insert(std::string_view key, std::uint64_t hash);
    /// Returns the key's id, or kNone if it is absent.
    std::uint32_t find(std::string_view key) const { return find(key, hash_key(key)); }
    std::uint32_t find(std::string_view key, std::uint64_t hash) const;
    /// Replaces `ids` with the id of each key. An absent key is inserted, unless `full` is true, in which case its id is
    /// kNone.
    void find_or_insert(const KeyBatch& keys, bool full, std::vector<std::uint32_t>& ids);
    std::size_t size() const { return keys_.size(); }
    /// Returns the key with this id, valid until the next insertion.
    std::string_view key(std::uint32_t id) const { return keys_[id].bytes(); }
    std::size_t bytes() const {
        return arena_.bytes_reserved() + slots_.size() * sizeof(Slot) +
               keys_.capacity() * sizeof(PackedKey);
    }
    void clear();

  private:
    struct Slot {
        std::uint32_t hash;
        std::uint32_t id;
    };
    static constexpr std::size_t kFirstSlots = 64;
    void rehash(std::size_t size);
    void prefetch_after(std::span<const std::uint64_t> hashes, std::size_t at) const;

    Arena arena_;
    std::vector<PackedKey> keys_;
    std::vector<Slot> slots_;
};

}  // namespace aerolith
