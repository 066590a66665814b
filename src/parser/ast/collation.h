#pragma once

#include "parser/ast/object.h"
#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

struct CreateCollationStatement : StatementOf<StatementKind::kCreateCollation> {
    ObjectName name;
    bool if_not_exists = false;
    List<Option> options;
    ObjectReference source;  ///< The collation after FROM, if there are no options.
};

/// ALTER COLLATION ... REFRESH VERSION
struct AlterCollationStatement : StatementOf<StatementKind::kAlterCollation> {
    ObjectReference object;
};

}  // namespace aerolith::ast
