#include "parser/build/tree_builder.h"

namespace aerolith::build {

const ast::Statement* TreeBuilder::backup(Cursor c) {
    using Verb = ast::BackupVerb;
    auto* statement = make<ast::BackupStatement>(place(c.token()));
    statement->verb = c.is(sql::K_BACKUP)    ? Verb::kBackup
                      : c.is(sql::K_RESTORE) ? Verb::kRestore
                      : c.is(sql::K_VERIFY)  ? Verb::kVerify
                                             : Verb::kShow;
    while (!c.is(sql::STRING)) {
        if (c.is_rule(sql::RuleBackupScope))
            backup_scope(c.enter(), *statement);
        else
            c.skip();
    }
    statement->repository = string_value(c.token());
    c.skip();
    statement->options = with_options(c);
    return statement;
}

void TreeBuilder::backup_scope(Cursor c, ast::BackupStatement& statement) {
    if (c.accept(sql::K_DATABASE)) statement.databases = identifiers(c.enter());
    if (!c.accept(sql::K_TABLE)) return;
    std::vector<ast::TableAs> tables;
    do {
        tables.push_back(table_as(c.enter()));
    } while (c.accept(sql::COMMA));
    statement.tables = list(tables);
}

ast::TableAs TreeBuilder::table_as(Cursor c) {
    ast::TableAs table{relation_name(c.enter())};
    if (c.accept(sql::K_AS)) table.new_name = identifier_at(c);
    return table;
}

const ast::Statement* TreeBuilder::undrop(Cursor c) {
    auto* statement = make<ast::UndropStatement>(place(c.token()));
    c.accept(sql::K_UNDROP);
    c.accept(sql::K_TABLE);
    statement->table = table_as(c.enter());
    return statement;
}

}  // namespace aerolith::build
