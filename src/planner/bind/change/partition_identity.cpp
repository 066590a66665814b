#include "planner/bind/change/partition_identity.h"

namespace aerolith {

RelationPtr with_ancestor_identities(const RelationPtr& table, const Catalog& catalog) {
    std::shared_ptr<RelationDescriptor> copy;
    for (const RelationDescriptor* level = table.get(); level->partition_bound;) {
        level = catalog.relation(level->parents[0]).get();
        for (const ColumnDescriptor& column : level->columns) {
            if (!column.identity) continue;
            if (!copy) copy = std::make_shared<RelationDescriptor>(*table);
            for (ColumnDescriptor& own : copy->columns) {
                if (own.name != column.name || own.default_value) continue;
                own.default_value = column.default_value;
                own.identity = 'd';  // for OVERRIDING USER VALUE
            }
        }
    }
    return copy ? copy : table;
}

}  // namespace aerolith
