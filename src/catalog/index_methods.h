#pragma once

#include <string_view>

#include "catalog/descriptors.h"

namespace aerolith {

/// How an index is stored, written and searched; see docs/internals/adding-an-index-kind.md.
enum class IndexKind : std::uint8_t {
    kOrdered,  ///< one entry per row, sorted by the index columns
    kInverted,  ///< maps each term to the rows that contain it
};

/// An index access method as named in CREATE INDEX ... USING, with the capabilities that it has in PostgreSQL.
struct IndexMethod {
    std::string_view name;
    IndexKind kind = IndexKind::kOrdered;
    bool can_order = false;  ///< supports ordering options such as DESC and NULLS FIRST
    bool can_unique = false;
    bool can_include = false;
    bool can_multi_column = false;
};

/// Returns the access method, or null if it does not exist.
const IndexMethod* find_index_method(std::string_view name);
const IndexMethod& method_of(const IndexDescriptor& index);
inline IndexKind kind_of(const IndexDescriptor& index) {
    const bool has_terms =
        !index.columns.empty() && index.columns[0].form == IndexColumn::Form::kTerms;
    return has_terms ? IndexKind::kInverted : method_of(index).kind;
}

}  // namespace aerolith
