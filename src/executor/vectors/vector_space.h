#pragma once

#include "catalog/index_kind.h"
#include "executor/vectors/graph.h"
#include "storage/encoding/key_value.h"
#include "storage/timestamp.h"

// An hnsw index has one entry per row, which the row's transaction writes like an entry of an ordered index. The key
// is the index's prefix and the row's key without its table prefix. The value is an EntryValue whose only column,
// number 0, is the indexed value. Everything else is a cache; see docs/internals/vector-indexes.md.
namespace aerolith {

/// A key range of a vector index, with all that a node needs to cache it without the catalog.
struct VectorSpace {
    KeySpan span;
    std::string operator_class;
    std::uint32_t dimensions = 0;
    GraphOptions options;

    /// Describes the whole index.
    static VectorSpace of(const IndexDescriptor& index);
    void fields(auto& archive) {
        archive(span.start, span.end, operator_class, dimensions, options.m,
                options.ef_construction);
    }
};

/// Implements IndexKind::encode_entry.
void encode_vector_entry(const TableFormat& format, const IndexDescriptor& index,
                         const IndexedRow& row, const std::vector<Value>& computed,
                         IndexEntry& entry);

/// Returns the value of an integer storage parameter of the index, or `otherwise` if it is not set.
std::uint32_t integer_option(const IndexDescriptor& index, std::string_view name,
                             std::uint32_t otherwise);

/// Converts the values of one index to codes. A returned code is valid until the next call.
class VectorCoder {
  public:
    /// REQUIRES: the server has the space's operator class.
    explicit VectorCoder(const VectorSpace& space);

    VectorDistance::Measure measure() const { return distance_.measure; }
    /// Returns nullopt if the value has no code; see VectorDistance::encode.
    std::optional<std::string_view> of_value(std::string_view value);
    /// Like of_value(), for an index entry. Also returns nullopt for NULL. Fails with XX002 if the entry is corrupt.
    Result<std::optional<std::string_view>> of_entry(std::string_view key, std::string_view value);

  private:
    const VectorDistance& distance_;
    const std::size_t dimensions_;
    std::string code_;
};

/// A search for the index entries that are nearest to a value.
struct VectorQuery {
    std::string code;
    Timestamp at;
    std::uint64_t count = 1;  ///< the number of entries to return; at least 1
    std::uint64_t width = 1;  ///< the number of nodes that a graph search keeps; at least `count`

    void fields(auto& archive) { archive(code, at, count, width); }
};

struct NearEntry {
    float distance = 0;
    std::string key;

    auto operator<=>(const NearEntry&) const = default;
    void fields(auto& archive) { archive(distance, key); }
};

/// The result of a VectorQuery. It has fewer entries than requested only if no others have a code.
struct NearEntries {
    std::vector<NearEntry> entries;  ///< nearest first
    std::uint64_t searched = 0;      ///< the number of entries in the searched range
    bool used_graph = false;         ///< false if the result is exact

    /// Adds the result for other entries, and keeps the nearest `count`.
    void merge(NearEntries other, std::size_t count);
    void fields(auto& archive) { archive(entries, searched, used_graph); }
};

}  // namespace aerolith
