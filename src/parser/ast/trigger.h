#pragma once

#include "parser/ast/expr.h"
#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

enum class TriggerTiming : char { kBefore = 'b', kAfter = 'a', kInsteadOf = 'i' };

struct TriggerEvents {
    bool insert = false, update = false, remove = false, truncate = false;
};

struct CreateTriggerStatement : StatementOf<StatementKind::kCreateTrigger> {
    std::string_view name;
    bool replace = false;
    TriggerTiming timing = TriggerTiming::kBefore;
    TriggerEvents events;
    List<Identifier> columns;  ///< The column list of UPDATE OF.
    RelationName table;
    bool each_row = false;
    const Expr* when = nullptr;
    ObjectName function;
    List<std::string_view> arguments;
    std::string_view old_table, new_table;  ///< The transition table names from REFERENCING.
    bool is_constraint = false;
    RelationName referenced;
    bool deferrable = false, initially_deferred = false;
};

struct CreateEventTriggerStatement : StatementOf<StatementKind::kCreateEventTrigger> {
    /// One condition of an event trigger: WHEN variable IN (values).
    struct Filter {
        std::string_view variable;
        List<std::string_view> values;
    };
    std::string_view name;
    std::string_view event;
    List<Filter> filters;
    ObjectName function;
};

/// ALTER EVENT TRIGGER ... ENABLE or DISABLE.
struct AlterEventTriggerStatement : StatementOf<StatementKind::kAlterEventTrigger> {
    ObjectReference trigger;
    char enabled = 'O';  ///< Encoded as in pg_event_trigger.evtenabled.
};

}  // namespace aerolith::ast
