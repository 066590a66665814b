#pragma once

#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

enum class BackupVerb : std::uint8_t { kBackup, kRestore, kVerify, kShow };

/// A table, and the name under which it is to come back.
struct TableAs {
    RelationName name;
    Identifier new_name;  ///< empty: its own
};

/// BACKUP, RESTORE, VERIFY BACKUP and SHOW BACKUPS.
struct BackupStatement : StatementOf<StatementKind::kBackup> {
    BackupVerb verb = BackupVerb::kBackup;
    List<Identifier> databases;  ///< without these and `tables` it is of the cluster
    List<TableAs> tables;
    std::string_view repository;
    List<Option> options;
};

/// UNDROP TABLE
struct UndropStatement : StatementOf<StatementKind::kUndrop> {
    TableAs table;
};

}  // namespace aerolith::ast
