#pragma once

#include <string_view>

#include "catalog/descriptors.h"

namespace aerolith {

/// How an index is stored, written and searched; see docs/internals/adding-an-index-kind.md.
enum class IndexKind : std::uint8_t {
    kOrdered,   ///< an entry for each row, in the order of its columns
    kInverted,  ///< for each term that rows have, these rows
};

/// What CREATE INDEX ... USING names, and what PostgreSQL lets an index of that name be.
struct IndexMethod {
    std::string_view name;
    IndexKind kind = IndexKind::kOrdered;
    bool can_order = false;  ///< DESC, NULLS FIRST
    bool can_unique = false;
    bool can_include = false;
    bool can_multi_column = false;
};

/// Null: there is none.
const IndexMethod* find_index_method(std::string_view name);
const IndexMethod& method_of(const IndexDescriptor& index);
inline IndexKind kind_of(const IndexDescriptor& index) {
    const bool has_terms =
        !index.columns.empty() && index.columns[0].form == IndexColumn::Form::kTerms;
    return has_terms ? IndexKind::kInverted : method_of(index).kind;
}

}  // namespace aerolith
