#include "functions/families.h"
#include "functions/misc/catalog_kernel.h"
#include "functions/spec.h"

namespace aerolith {
namespace {

constexpr FunctionSpec kRestoredStatisticsFunctions[] = {
    on_null(
        in_turn(function(6362, "pg_restore_relation_stats(variadic \"any\") -> boolean",
                         catalog_kernel<"pg_restore_relation_stats">,
                         "Sets the row count and size of a table from pairs of a name and a value, "
                         "as written by pg_dump 18."))),
    on_null(in_turn(
        function(6363, "pg_restore_attribute_stats(variadic \"any\") -> boolean",
                 catalog_kernel<"pg_restore_attribute_stats">,
                 "Sets the planner statistics of a column from pairs of a name and a value, "
                 "as written by pg_dump 18."))),
    in_turn(function(6397, "pg_clear_relation_stats(text, text) -> void",
                     strict_catalog_kernel<"pg_clear_relation_stats">,
                     "Removes the planner statistics of a table, given its schema and name.")),
    in_turn(
        function(6398, "pg_clear_attribute_stats(text, text, text, boolean) -> void",
                 strict_catalog_kernel<"pg_clear_attribute_stats">,
                 "Removes the planner statistics of a column, given its schema, table, name and "
                 "whether they include child tables.")),
};

}  // namespace

std::span<const FunctionSpec> restored_statistics_functions() {
    return kRestoredStatisticsFunctions;
}

}  // namespace aerolith
