#include "catalog/table_options.h"

#include "functions/text/text_functions.h"

namespace aerolith {

std::vector<std::string> table_options(const RelationDescriptor& table, const Catalog& catalog) {
    std::vector<std::string> options = table.options;
    if (table.sharding.is_hashed()) options.push_back("sharding=hash");
    if (table.sharding.shards > 0)
        options.push_back(fmt::format("shards={}", table.sharding.shards));
    if (table.sharding.is_hashed() && table.sharding.hash_columns > 0)
        options.push_back(fmt::format("hash_columns={}", table.sharding.hash_columns));
    if (const RelationPtr other = catalog.relation(table.sharding.colocated_with))
        options.push_back(fmt::format("colocated_with={}.{}",
                                      quoted_name(catalog.schema(other->schema)->name),
                                      quoted_name(other->name)));
    if (table.replicas == RelationDescriptor::kAllReplicas)
        options.emplace_back("replicas=all");
    else if (table.replicas > 0)
        options.push_back(fmt::format("replicas={}", table.replicas));
    if (!table.placement.empty()) options.push_back("placement=" + table.placement);
    return options;
}

}  // namespace aerolith
