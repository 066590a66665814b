#include "executor/statements/stored_type.h"

#include "types/own/type_nesting.h"

namespace aerolith {

std::string column_storing(Oid type, const Catalog& catalog) {
    for (const auto& [oid, relation] : catalog.relations()) {
        for (const ColumnDescriptor& column : relation->columns) {
            if (!column.dropped && relation->has_rows() && is_made_of(column.type.oid, type))
                return relation->name + "." + column.name;
        }
    }
    return {};
}

}  // namespace aerolith
