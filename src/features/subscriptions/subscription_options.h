#pragma once

#include <set>

#include "common/result.h"
#include "ddl/subscriptions/subscription_records.h"
#include "parser/ast/option.h"

namespace aerolith {

/// The options of CREATE and ALTER SUBSCRIPTION that affect only the statement itself.
struct SubscriptionActions {
    bool connect = true, create_slot = true, copy_data = true, refresh = true;
    std::set<std::string_view> given;  ///< the names of all options in the statement
};

/// The statements that take different options.
enum class SubscriptionClause : std::uint8_t { kCreate, kSet, kPublications, kRefresh, kSkip };

/// Validates `options`, stores the lasting ones in `subscription`, and returns the others.
Result<SubscriptionActions> read_subscription_options(ast::List<ast::Option> options,
                                                      SubscriptionClause clause,
                                                      SubscriptionRecord& subscription);

}  // namespace aerolith
