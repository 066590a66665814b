// Functions on the partition trees of tables and indexes.
#include "catalog/partitions.h"

#include "catalog/class_order.h"
#include "catalog/support_call.h"
#include "ddl/catalog/catalog_view.h"
#include "functions/misc/hash_partition.h"
#include "functions/set/value_rows.h"
#include "session/session_function.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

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
    return oid ? oid_value(oid, type_oid::kRegclass) : Value::null({type_oid::kRegclass});
}

SetRows partition_ancestors(CatalogView& session, std::span<const Value> arguments) {
    PendingRows rows;
    for (const TreeNode& node : ancestors_of(oid_at(arguments, 0), session.catalog()))
        rows.push_back({regclass(node.oid)});
    return listed_rows(std::move(rows));
}

SetRows partition_tree(CatalogView& session, std::span<const Value> arguments) {
    PendingRows rows;
    for (const TreeNode& node : tree_of(oid_at(arguments, 0), session.catalog()))
        rows.push_back({regclass(node.oid), regclass(node.parent),
                        Value::boolean(!node.table->partition_key), Value::int4(node.level)});
    return listed_rows(std::move(rows));
}

Result<Value> root(CatalogView& session, const std::vector<Value>& arguments) {
    const std::vector<TreeNode> nodes = ancestors_of(oid_at(arguments, 0), session.catalog());
    return regclass(nodes.empty() ? kInvalidOid : nodes.back().oid);
}

Result<std::uint64_t> built_in_key_hash(const IndexColumn& column, const Value& key) {
    const Oid type = base_type(column.type).oid;
    if (column.form != IndexColumn::Form::kComparisonKey)
        return partition_column_hash(type, key.datum());
    std::string hashed;
    TRY(map_strings(type, key.as<std::string_view>(), KeyRule::parse(column.sort_collation),
                    append_hash_key, hashed));
    const bool is_sort_key = is_collatable_string(type) && !is_case_insensitive_string(type);
    return partition_column_hash(is_sort_key ? type_oid::kBytea : type,
                                 Datum::of<std::string_view>(hashed));
}

Result<std::uint64_t> key_column_hash(const RelationDescriptor& table, std::size_t position,
                                      const Value& key, CatalogView& session) {
    const IndexColumn& column = table.partition_key->columns[position];
    if (!column.hash_function) return built_in_key_hash(column, key);
    const ScalarFunction* function = session.catalog().function(column.hash_function);
    if (!function)
        return error(SqlState::kUndefinedFunction, "function with OID {} does not exist",
                     column.hash_function);
    Vector arguments[] = {Vector(support_operand_type(*function, column.type.oid), 1),
                          Vector::constant(Value::int8(kPartitionHashSeed))};
    arguments[0].set(0, key.datum());
    const KeyRule rule =
        column.sort_collation.empty()
            ? support_key_rule(column.type.oid, find_collation(class_collation(column, table)),
                               session.catalog())
            : KeyRule::parse(column.sort_collation);
    Vector hash(Type{type_oid::kInt8});
    TRY(call_support_function(*function, rule, session.eval(), arguments, 1, hash));
    if (hash.is_null(0))
        return error(SqlState::kNullValueNotAllowed, "hash function {} returned NULL",
                     function->signature.name);
    return static_cast<std::uint64_t>(hash.at(0).as<std::int64_t>());
}

Status check_hashed_values(const PartitionKey& key, std::span<const Value> values,
                           const Catalog& catalog) {
    constexpr SqlState kInvalid = SqlState::kInvalidParameterValue;
    if (values.size() != key.columns.size())
        return error(kInvalid,
                     "number of partitioning columns ({}) does not match number of partition keys "
                     "provided ({})",
                     key.columns.size(), values.size());
    for (std::size_t i = 0; i < values.size(); ++i) {
        const Oid wanted = base_type(key.columns[i].type).oid,
                  given = base_type(values[i].type()).oid;
        const CastSpec* cast = catalog.cast(given, wanted);
        if (given == wanted || (cast && cast->method == CastMethod::kBinary)) continue;
        return error(kInvalid,
                     "column {} of the partition key has type {}, but supplied value is of type {}",
                     i + 1, format_type({wanted}), format_type({given}));
    }
    return {};
}

Result<Value> satisfies_hash_partition(CatalogView& session, const std::vector<Value>& arguments) {
    if (std::ranges::any_of(std::span(arguments).first(3), &Value::is_null))
        return Value::boolean(false);
    const auto oid = oid_at(arguments, 0);
    const auto modulus = arguments[1].as<std::int32_t>(),
               remainder = arguments[2].as<std::int32_t>();
    TRY(check_hash_bound(modulus, remainder));
    const RelationPtr table = session.catalog().relation(oid);
    if (!table) return error(SqlState::kUndefinedTable, "could not open relation with OID {}", oid);
    if (!table->partition_key || table->partition_key->strategy != 'h')
        return error(SqlState::kInvalidParameterValue, "\"{}\" is not a hash partitioned table",
                     table->name);
    const std::span<const Value> keys = std::span(arguments).subspan(3);
    TRY(check_hashed_values(*table->partition_key, keys, session.catalog()));
    std::uint64_t hash = 0;
    for (std::size_t i = 0; i < keys.size(); ++i)
        if (!keys[i].is_null())
            hash = combine_key_hashes(hash, TRY(key_column_hash(*table, i, keys[i], session)));
    return Value::boolean(std::cmp_equal(hash % static_cast<std::uint64_t>(modulus), remainder));
}

constexpr SetColumn kAncestorColumns[] = {{"relid", type_oid::kRegclass}};
constexpr SetColumn kTreeColumns[] = {{"relid", type_oid::kRegclass},
                                      {"parentrelid", type_oid::kRegclass},
                                      {"isleaf", type_oid::kBool},
                                      {"level", type_oid::kInt4}};

constexpr FunctionSpec kPartitionCalls[] = {
    stable(on_null(
        function(kSatisfiesHashPartition,
                 "satisfies_hash_partition(oid, integer, integer, variadic \"any\") -> boolean",
                 session_kernel<satisfies_hash_partition>,
                 "Tests whether key values belong to the hash partition with the given modulus "
                 "and remainder.",
                 {}))),
    stable_call<root>(3424, "pg_partition_root(regclass) -> regclass"),
};

constexpr SetFunctionSpec kPartitionSets[] = {
    session_set<partition_ancestors>(3425, "pg_partition_ancestors(regclass) -> setof regclass",
                                     "Lists the ancestor relations of a partition.",
                                     kAncestorColumns),
    session_set<partition_tree>(
        3423, "pg_partition_tree(regclass) -> setof record",
        "Lists a partitioned table or index and all its partitions, with the parent and "
        "level of each.",
        kTreeColumns),
};

}  // namespace

std::span<const FunctionSpec> partition_calls() {
    return kPartitionCalls;
}
std::span<const SetFunctionSpec> partition_sets() {
    return kPartitionSets;
}

}  // namespace aerolith
