#include "executor/rows/index_writer.h"

#include "catalog/index_methods.h"
#include "executor/inverted/inverted_writer.h"
#include "executor/rows/ordered_writer.h"

namespace aerolith {

std::unique_ptr<IndexWriter> make_index_writer(const IndexedTable& table,
                                               const IndexDescriptor& index) {
    switch (kind_of(index)) {
        case IndexKind::kOrdered:
        case IndexKind::kVector:
            return std::make_unique<OrderedWriter>(table, index);
        case IndexKind::kInverted:
            return make_inverted_writer(table, index);
    }
    UNREACHABLE();
}

}  // namespace aerolith
