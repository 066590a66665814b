#pragma once

#include "parser/ast/object.h"
#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

/// CREATE SUBSCRIPTION
struct CreateSubscriptionStatement : StatementOf<StatementKind::kCreateSubscription> {
    std::string_view name;
    std::string_view connection;
    List<Identifier> publications;
    List<Option> options;
};

/// ALTER SUBSCRIPTION, except RENAME TO and OWNER TO.
struct AlterSubscriptionStatement : StatementOf<StatementKind::kAlterSubscription> {
    enum class Action : std::uint8_t {
        kOptions,
        kConnection,
        kSetPublication,
        kAddPublication,
        kDropPublication,
        kRefresh,
        kRefreshSequences,
        kEnable,
        kDisable,
        kSkip,
    };
    std::string_view name;
    Action action = Action::kOptions;
    std::string_view connection;
    List<Identifier> publications;
    List<Option> options;
};

/// DROP SUBSCRIPTION
struct DropSubscriptionStatement : StatementOf<StatementKind::kDropSubscription> {
    std::string_view name;
    bool if_exists = false;
};

}  // namespace aerolith::ast
