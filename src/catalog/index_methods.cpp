#include "catalog/index_methods.h"

#include <algorithm>

#include "common/assert.h"

namespace aerolith {
namespace {

constexpr IndexMethod kIndexMethods[] = {
    {.name = "btree",
     .can_order = true,
     .can_unique = true,
     .can_include = true,
     .can_multi_column = true},
    {.name = "hash"},
    {.name = "brin", .can_multi_column = true},
    {.name = "gist", .can_include = true, .can_multi_column = true},
    {.name = "spgist", .can_include = true},
    {.name = "bloom", .can_multi_column = true, .extension = "bloom", .oid = 15980},
    {.name = "gin", .kind = IndexKind::kInverted, .can_multi_column = true},
    {.name = "hnsw", .kind = IndexKind::kVector, .extension = "vector", .oid = 15990},
    {.name = "ivfflat", .kind = IndexKind::kVector, .extension = "vector", .oid = 15991},
};

}  // namespace

std::span<const IndexMethod> index_methods() {
    return kIndexMethods;
}

const IndexMethod* find_index_method(std::string_view name) {
    const auto* found = std::ranges::find(kIndexMethods, name, &IndexMethod::name);
    return found == std::end(kIndexMethods) ? nullptr : found;
}

const IndexMethod& method_of(const IndexDescriptor& index) {
    const IndexMethod* method = find_index_method(index.method);
    ASSERT(method);
    // Terms cannot be extracted from opaque columns, so such a GIN index has one entry per row.
    static constexpr IndexMethod kOpaqueGin{.name = "gin", .can_multi_column = true};
    if (method->kind == IndexKind::kInverted && !index.columns.empty() &&
        index.columns[0].form == IndexColumn::Form::kOpaque)
        return kOpaqueGin;
    return *method;
}

}  // namespace aerolith
