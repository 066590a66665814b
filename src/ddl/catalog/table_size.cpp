#include "ddl/catalog/table_size.h"

#include "executor/rows/table_format.h"
#include "txn/node/node_storage.h"

namespace aerolith {

std::uint64_t table_bytes(const RelationDescriptor& table, CatalogView& context) {
    return context.storage().approximate_bytes(KeySpan::of_prefix(index_prefix(table.storage)));
}

}  // namespace aerolith
