#include "planner/bind/expr_place.h"

namespace aerolith {

std::string_view place_name(ExprPlace place) {
    switch (place) {
        case ExprPlace::kWhere:
            return "WHERE";
        case ExprPlace::kJoinOn:
            return "JOIN conditions";
        case ExprPlace::kGroupBy:
            return "GROUP BY";
        case ExprPlace::kLimit:
            return "LIMIT";
        case ExprPlace::kOffset:
            return "OFFSET";
        case ExprPlace::kValues:
        case ExprPlace::kInsertValues:
            return "VALUES";
        case ExprPlace::kUpdateSource:
            return "UPDATE";
        case ExprPlace::kReturning:
            return "RETURNING";
        case ExprPlace::kFromSubquery:
            return "FROM clause of their own query level";
        case ExprPlace::kFunctionInFrom:
            return "functions in FROM";
        case ExprPlace::kCheck:
            return "check constraints";
        case ExprPlace::kDefault:
            return "DEFAULT expressions";
        case ExprPlace::kIndex:
            return "index expressions";
        case ExprPlace::kIndexPredicate:
            return "index predicates";
        case ExprPlace::kGenerated:
            return "column generation expressions";
        case ExprPlace::kFilter:
            return "FILTER";
        case ExprPlace::kMergeWhen:
            return "MERGE WHEN conditions";
        case ExprPlace::kTriggerWhen:
            return "trigger WHEN conditions";
        case ExprPlace::kCopyWhere:
            return "COPY FROM WHERE conditions";
        case ExprPlace::kPolicy:
            return "policy expressions";
        case ExprPlace::kParameterValue:
            return "EXECUTE parameters";
        case ExprPlace::kCallArgument:
            return "CALL arguments";
        case ExprPlace::kPartitionKey:
            return "partition key expressions";
        case ExprPlace::kPartitionBound:
            return "partition bound";
        case ExprPlace::kTransform:
            return "transform expressions";
        case ExprPlace::kSystemTime:
            return "AS OF SYSTEM TIME";
        case ExprPlace::kExpiry:
            return "row expiration expressions";
        case ExprPlace::kGraphProperty:
            return "property expressions";
        case ExprPlace::kGraphTable:
            return "GRAPH_TABLE";
        case ExprPlace::kHaving:
            return "HAVING";
        case ExprPlace::kWindowDefinition:
            return "window definitions";
        case ExprPlace::kWindowFrame:
            return "window frames";
        default:
            return "";
    }
}

}  // namespace aerolith
