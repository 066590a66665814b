#pragma once

#include "api/core/sql.h"

namespace aerolith::api::graphql {

/// An operator of column filters.
struct FilterOperator {
    enum Family : unsigned {
        kText = 1,
        kOther = 2,
        kArray = 4,
        kJson = 8,
        kScalar = kText | kOther,
        kAll = 15
    };
    enum Operand { kValue, kList, kString };

    std::string_view name;
    SqlText symbol;
    unsigned families;
    Operand operand = kValue;
};

inline constexpr FilterOperator kFilterOperators[] = {
    {"eq", "=", FilterOperator::kAll},
    {"neq", "<>", FilterOperator::kAll},
    {"lt", "<", FilterOperator::kScalar},
    {"lte", "<=", FilterOperator::kScalar},
    {"gt", ">", FilterOperator::kScalar},
    {"gte", ">=", FilterOperator::kScalar},
    {"in", "=", FilterOperator::kScalar, FilterOperator::kList},
    {"notIn", "<>", FilterOperator::kScalar, FilterOperator::kList},
    {"like", "~~", FilterOperator::kText},
    {"ilike", "~~*", FilterOperator::kText},
    {"regex", "~", FilterOperator::kText},
    {"contains", "@>", FilterOperator::kArray | FilterOperator::kJson},
    {"containedBy", "<@", FilterOperator::kArray | FilterOperator::kJson},
    {"overlaps", "&&", FilterOperator::kArray},
    {"hasKey", "?", FilterOperator::kJson, FilterOperator::kString},
    {"matches", "@@", FilterOperator::kJson, FilterOperator::kString},
};

}  // namespace aerolith::api::graphql
