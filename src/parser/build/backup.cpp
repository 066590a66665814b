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
            statement->is_of_cluster = c.enter().is(sql::K_CLUSTER);
        else
            c.skip();
    }
    statement->repository = string_value(c.token());
    c.skip();
    statement->options = with_options(c);
    return statement;
}

}  // namespace aerolith::build
