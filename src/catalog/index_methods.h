#pragma once

#include <span>
#include <string_view>

#include "catalog/descriptors.h"

namespace aerolith {

/// How an index is stored, written and searched; see docs/internals/adding-an-index-kind.md.
enum class IndexKind : std::uint8_t {
    kOrdered,   ///< one entry per row, sorted by the index columns
    kInverted,  ///< maps each term to the rows that contain it
    kVector,    ///< one entry per row, with a cached graph for nearest-neighbor searches
};

/// An index access method as named in CREATE INDEX ... USING, with the capabilities that it has in PostgreSQL.
struct IndexMethod {
    std::string_view name;
    IndexKind kind = IndexKind::kOrdered;
    bool can_order = false;  ///< supports ordering options such as DESC and NULLS FIRST
    bool can_unique = false;
    bool can_include = false;
    bool can_multi_column = false;
    /// For a method that pg_am lists only while an extension is installed: that extension, and the method's OID.
    std::string_view extension = {};
    Oid oid = kInvalidOid;
};

std::span<const IndexMethod> index_methods();
/// Returns the access method, or null if it does not exist.
const IndexMethod* find_index_method(std::string_view name);
const IndexMethod& method_of(const IndexDescriptor& index);
inline IndexKind kind_of(const IndexDescriptor& index) {
    const bool has_terms =
        !index.columns.empty() && index.columns[0].form == IndexColumn::Form::kTerms;
    return has_terms ? IndexKind::kInverted : method_of(index).kind;
}
/// A faster form of `kind_of(index) == IndexKind::kVector`.
inline bool is_vector_index(const IndexDescriptor& index) {
    return index.method == std::string_view("hnsw") || index.method == std::string_view("ivfflat");
}

}  // namespace aerolith
