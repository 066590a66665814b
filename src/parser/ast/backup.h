#pragma once

#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

enum class BackupVerb : std::uint8_t { kBackup, kRestore, kVerify, kShow };

/// A table to back up, restore or undrop, with an optional new name for the restored table.
struct TableAs {
    RelationName name;
    Identifier new_name;  ///< Empty if the table keeps its name.
};

/// BACKUP, RESTORE, VERIFY BACKUP and SHOW BACKUPS.
struct BackupStatement : StatementOf<StatementKind::kBackup> {
    BackupVerb verb = BackupVerb::kBackup;
    /// If both this and `tables` are empty, the statement covers the whole cluster.
    List<Identifier> databases;
    List<TableAs> tables;
    std::string_view repository;
    List<Option> options;
};

/// UNDROP TABLE
struct UndropStatement : StatementOf<StatementKind::kUndrop> {
    TableAs table;
};

}  // namespace aerolith::ast
