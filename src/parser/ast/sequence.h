#pragma once

#include "parser/ast/create_table.h"

namespace aerolith::ast {

/// CREATE SEQUENCE. The option names are "as" (a type), "cache", "cycle" (a boolean), "increment", "maxvalue",
/// "minvalue", "owned_by" (names), "start" and "restart". NO MAXVALUE, NO MINVALUE and RESTART without a value have
/// Option::Type::kNone.
struct CreateSequenceStatement : StatementOf<StatementKind::kCreateSequence> {
    RelationName sequence;
    Persistence persistence = Persistence::kPermanent;
    bool if_not_exists = false;
    List<Option> options;
};

struct AlterSequenceStatement : StatementOf<StatementKind::kAlterSequence> {
    RelationName sequence;
    bool if_exists = false;
    List<Option> options;
};

}  // namespace aerolith::ast
