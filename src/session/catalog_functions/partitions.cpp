// Functions on the partition trees of tables and indexes.
#include "catalog/partitions.h"

#include "ddl/catalog/catalog_view.h"
#include "session/catalog_functions/list.h"

namespace aerolith {
namespace {

struct TreeNode {
    Oid oid = kInvalidOid, parent = kInvalidOid;
    RelationPtr table;  // the table itself, or the index's table
    std::int32_t level = 0;
};

/// Returns nullopt if the relation is neither partitioned nor a partition.
std::optional<TreeNode> node_of(Oid oid, const Catalog& catalog) {
    const Catalog::IndexLocation place = catalog.index(oid);
    const RelationPtr table = place.index ? place.table : catalog.relation(oid);
    if (!table) return std::nullopt;
    const Oid parent = place.index              ? place.index->parent
                       : table->partition_bound ? table->parents[0]
                                                : kInvalidOid;
    if (parent == kInvalidOid && !table->partition_key) return std::nullopt;
    return TreeNode{oid, table->detach_pending ? kInvalidOid : parent, table};
}

std::vector<TreeNode> ancestors_of(Oid oid, const Catalog& catalog) {
    std::vector<TreeNode> nodes;
    for (auto node = node_of(oid, catalog); node; node = node_of(node->parent, catalog))
        nodes.push_back(*node);
    return nodes;
}

std::vector<TreeNode> tree_of(Oid oid, const Catalog& catalog) {
    std::vector<TreeNode> nodes;
    if (const auto root = node_of(oid, catalog)) nodes.push_back(*root);
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        const TreeNode above = nodes[i];
        for (Oid child : catalog.children(above.table->oid)) {
            const RelationPtr table = catalog.relation(child);
            if (table->detach_pending) continue;
            const IndexDescriptor* index = partition_of_index(*table, above.oid);
            if (index || above.oid == above.table->oid)
                nodes.push_back({index ? index->oid : child, above.oid, table, above.level + 1});
        }
    }
    return nodes;
}

Value regclass(Oid oid) {
    const Type type{type_oid::kRegclass};
    return oid ? Value::of<std::int32_t>(type, static_cast<std::int32_t>(oid)) : Value::null(type);
}

/// See SessionRows for the calling convention.
template <auto nodes_of>
Result<Value> rows(CatalogView& session, const std::vector<Value>& arguments) {
    const std::vector<TreeNode> nodes =
        nodes_of(static_cast<Oid>(arguments[0].as<std::int32_t>()), session.catalog());
    if (arguments.size() == 1) return Value::int8(std::ssize(nodes));
    const TreeNode& node = nodes.at(static_cast<std::size_t>(arguments[1].as<std::int64_t>()));
    const Value row[] = {regclass(node.oid), regclass(node.parent),
                         Value::boolean(!node.table->partition_key), Value::int4(node.level)};
    return row[arguments[2].as<std::int64_t>()];
}

Result<Value> root(CatalogView& session, const std::vector<Value>& arguments) {
    const std::vector<TreeNode> nodes =
        ancestors_of(static_cast<Oid>(arguments[0].as<std::int32_t>()), session.catalog());
    return regclass(nodes.empty() ? kInvalidOid : nodes.back().oid);
}

constexpr CatalogFunction kPartitionCalls[] = {
    {"pg_partition_ancestors", rows<ancestors_of>},
    {"pg_partition_tree", rows<tree_of>},
    {"pg_partition_root", root},
};

}  // namespace

std::span<const CatalogFunction> partition_calls() {
    return kPartitionCalls;
}

}  // namespace aerolith
