#pragma once

#include "parser/ast/option.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

enum class BackupVerb : std::uint8_t { kBackup, kRestore, kVerify, kShow };

/// BACKUP, RESTORE, VERIFY BACKUP and SHOW BACKUPS.
struct BackupStatement : StatementOf<StatementKind::kBackup> {
    BackupVerb verb = BackupVerb::kBackup;
    bool is_of_cluster = true;  ///< false: of databases or tables
    std::string_view repository;
    List<Option> options;
};

}  // namespace aerolith::ast
