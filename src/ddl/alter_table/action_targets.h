#pragma once

#include "catalog/descriptors.h"
#include "common/result.h"
#include "parser/ast/alter_table.h"

namespace aerolith {

/// Fails with 42809 unless the statement, and each of its subcommands, applies to a relation of this kind.
Status check_alter_target(const ast::AlterTableStatement& statement, RelationKind kind,
                          bool is_partitioned);

}  // namespace aerolith
