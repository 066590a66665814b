#pragma once

#include "catalog/descriptors.h"
#include "common/result.h"
#include "ddl/statement_context.h"
#include "parser/ast/alter_table.h"

namespace aerolith {

/// Subcommands run in the order of these passes, regardless of their order in the statement.
enum class AlterPass : std::uint8_t {
    kDrop,
    kAlterType,
    kAddColumn,
    kChangeColumn,
    kAddKey,
    kAddConstraint,
    kOther
};

AlterPass pass_of(const ast::AlterTableCommand& command);
/// Returns the lock on the table that the subcommand needs.
RelationLockMode lock_of(const ast::AlterTableCommand& command);

/// Fails with 42809 unless the statement, and each of its subcommands, applies to a relation of this kind.
Status check_alter_target(const ast::AlterTableStatement& statement, RelationKind kind,
                          bool is_partitioned);

}  // namespace aerolith
