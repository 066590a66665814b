#include "functions/set/session_rows.h"

namespace aerolith {
namespace {

constexpr std::pair<std::string_view, Oid> kAncestorColumns[] = {{"relid", type_oid::kRegclass}};
constexpr std::pair<std::string_view, Oid> kTreeColumns[] = {{"relid", type_oid::kRegclass},
                                                             {"parentrelid", type_oid::kRegclass},
                                                             {"isleaf", type_oid::kBool},
                                                             {"level", type_oid::kInt4}};

constexpr SetFunctionSpec kPartitionSets[] = {
    {.oid = 3425,
     .signature = "pg_partition_ancestors(regclass) -> setof regclass",
     .summary = "Lists the ancestor relations of a partition.",
     .columns = kAncestorColumns,
     .volatility = Volatility::kVolatile,
     .open = SessionRows<"pg_partition_ancestors">::open},
    {.oid = 3423,
     .signature = "pg_partition_tree(regclass) -> setof record",
     .summary = "Lists a partitioned table or index and all its partitions, with the parent and level of each.",
     .columns = kTreeColumns,
     .volatility = Volatility::kVolatile,
     .open = SessionRows<"pg_partition_tree">::open},
};

}  // namespace

std::span<const SetFunctionSpec> partition_set_functions() {
    return kPartitionSets;
}

}  // namespace aerolith
