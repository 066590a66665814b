#pragma once

#include <cstdint>
#include <string_view>

namespace aerolith {

/// The clause in which an expression appears, like PostgreSQL's ParseExprKind. It determines which constructs are
/// allowed and how errors name the clause.
enum class ExprPlace : std::uint8_t {
    kSelect,
    kWhere,
    kJoinOn,
    kGroupBy,
    kHaving,
    kOrderBy,
    kLimit,
    kOffset,
    kValues,
    kInsertValues,
    kUpdateSource,
    kReturning,
    kFromSubquery,
    kFunctionInFrom,
    kWindowDefinition,
    kWindowFrame,
    kCheck,
    kDefault,
    kIndex,
    kIndexPredicate,
    kGenerated,
    kFilter,
    kMergeWhen,
    kTriggerWhen,
    kPolicy,
    kCopyWhere,
    kParameterValue,
    kCallArgument,
    kTransform,  ///< the USING expression of ALTER COLUMN TYPE
    kPartitionKey,
    kPartitionBound,
    kSystemTime,
    kExpiry,
    kGraphProperty,
    kGraphTable,  ///< COLUMNS and the final WHERE of GRAPH_TABLE
    kOther,
};

/// Returns the name of `place` for messages of the form "... are not allowed in <name>", or an empty string if it has
/// none.
std::string_view place_name(ExprPlace place);

}  // namespace aerolith
