#include "executor/rows/index_writer.h"

#include "catalog/index_methods.h"
#include "executor/rows/ordered_writer.h"

namespace aerolith {

std::unique_ptr<IndexWriter> make_index_writer(const IndexedTable& table,
                                               const IndexDescriptor& index) {
    const IndexKind& kind = kind_of(index);
    if (kind.encode_entry) return std::make_unique<OrderedWriter>(table, index, kind.encode_entry);
    return kind.make_writer(table, index);
}

}  // namespace aerolith
