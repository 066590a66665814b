#pragma once

#include <cstdint>
#include <string_view>

namespace aerolith {

/// Where an expression stands: decides what it may contain and how errors word it.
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
    kAggregateArgument,
    kParameterValue,
    kCallArgument,
    kTransform,  ///< USING of ALTER COLUMN TYPE
    kSystemTime,
    kExpiry,
    kOther,
};

/// "... are not allowed in <this>".
std::string_view place_name(ExprPlace place);

}  // namespace aerolith
