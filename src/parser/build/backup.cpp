#include "parser/ast/backup.h"
#include "parser/build/names.h"
#include "parser/build/options.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

ast::TableAs table_as(BuildContext& b, Cursor c) {
    ast::TableAs table{relation_name(b, c.enter())};
    if (c.accept(sql::K_AS)) table.new_name = identifier_at(b, c);
    return table;
}

void backup_scope(BuildContext& b, Cursor c, ast::BackupStatement& statement) {
    if (c.accept(sql::K_DATABASE)) statement.databases = identifiers(b, c.enter());
    if (c.accept(sql::K_TABLE)) statement.tables = comma_list(b, c, table_as);
}

}  // namespace

const ast::Statement* backup(BuildContext& b, Cursor c) {
    using Verb = ast::BackupVerb;
    auto* statement = b.make<ast::BackupStatement>(b.place(c.token()));
    statement->verb = c.is(sql::K_BACKUP)    ? Verb::kBackup
                      : c.is(sql::K_RESTORE) ? Verb::kRestore
                      : c.is(sql::K_VERIFY)  ? Verb::kVerify
                                             : Verb::kShow;
    while (!c.is(sql::STRING)) {
        if (c.is_rule(sql::RuleBackupScope))
            backup_scope(b, c.enter(), *statement);
        else
            c.skip();
    }
    statement->repository = string_next(b, c);
    statement->options = with_options(b, c);
    return statement;
}

const ast::Statement* undrop(BuildContext& b, Cursor c) {
    auto* statement = b.make<ast::UndropStatement>(b.place(c.token()));
    c.accept(sql::K_UNDROP);
    c.accept(sql::K_TABLE);
    statement->table = table_as(b, c.enter());
    return statement;
}

}  // namespace aerolith::build
