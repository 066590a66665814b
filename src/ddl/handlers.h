#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/all.h"
#include "parser/ast/collation.h"
#include "parser/ast/operator_class.h"
#include "parser/ast/property_graph.h"
#include "parser/ast/publication.h"
#include "parser/ast/resource_group.h"
#include "parser/ast/statistics.h"
#include "parser/ast/tablespace.h"

namespace aerolith {

/// Declares the handlers of handlers.def. Each executes one kind of statement and returns its command tag.
#define AEROLITH_HANDLER(kind, function, tag) \
    Result<std::string> function(const ast::kind##Statement& statement, StatementContext& context);
#include "ddl/handlers.def"
#undef AEROLITH_HANDLER

/// Executes ALTER ROLE ... RENAME TO.
Status rename_role(std::string_view name, std::string_view new_name, StatementContext& context);

}  // namespace aerolith
