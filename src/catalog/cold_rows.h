#pragma once

#include "catalog/descriptors.h"

// Partitions in the cold tier; see docs/internals/cold-tier.md.
namespace aerolith {

struct Routine;

/// The Parquet objects that hold the rows of a cold partition, whose own storage is empty. This is an on-disk format.
struct ColdRows {
    struct Column {
        std::int16_t number = 0;
        /// The type in the objects, or kInvalidOid if they hold the result of value_bytes().
        Oid type = kInvalidOid;
        std::int32_t typmod = -1;

        void fields(auto& archive) { archive(number, type, typmod); }
    };
    struct Object {
        std::string name;
        std::string digest;  ///< the first 16 bytes of the SHA-256 of the stored bytes

        void fields(auto& archive) { archive(name, digest); }
    };

    std::vector<Column> columns;  ///< in the order of the objects
    std::vector<Object> objects;
    std::string
        key;  ///< of the FileCipher, whose salt is an object's name; empty if they are not encrypted
    std::uint64_t rows = 0, bytes = 0;

    void fields(auto& archive) { archive(columns, objects, key, rows, bytes); }
};

/// The hidden option that holds the ColdRows. SQL can neither show nor change it.
inline constexpr std::string_view kColdRowsOption = "cold.rows";

inline bool is_cold(const RelationDescriptor& table) {
    return !table.options.empty() && !table.server && !table.option(kColdRowsOption).empty();
}
/// Returns an empty object unless the table is cold. Fails with XX001 if the option is corrupt.
Result<ColdRows> cold_rows(const RelationDescriptor& table);
/// Makes the table cold or, with null, warm.
void set_cold_rows(RelationDescriptor& table, const ColdRows* rows);

/// Returns a storage id that changes with a TRUNCATE or a rewrite of the table, but not with a move between the tiers.
IndexId row_identity(const RelationDescriptor& table);
/// Returns when the table last moved between the tiers, in seconds since the Unix epoch, or 0.
std::int64_t moved_at(const RelationDescriptor& table);
/// Records that `moved` has the rows of `before` in a new storage.
void note_move(RelationDescriptor& moved, const RelationDescriptor& before,
               std::int64_t unix_seconds);

/// Returns the 55000 error for an operation that needs the rows of a cold partition in the store.
Error needs_warm_rows(std::string_view operation, const RelationDescriptor& table);

/// Returns the set-returning routine that reads a cold partition. SQL cannot name it. Its first argument is the encoded
/// descriptor, and comparisons as in a ForeignCall follow. The caller defines the columns by their names; an empty name
/// yields NULL.
const Routine& cold_scan_routine();

}  // namespace aerolith
