#include "parser/build/resource_groups.h"

#include "parser/ast/resource_group.h"
#include "parser/build/names.h"
#include "parser/build/statements.h"

namespace aerolith::build {
namespace {

using GroupAction = ast::ResourceGroupStatement::Action;

/// Reads the statement up to the name of the group.
ast::ResourceGroupStatement* resource_group_head(BuildContext& b, Cursor& c, GroupAction action) {
    auto* statement = b.make<ast::ResourceGroupStatement>(b.verb_place(c));
    c.accept(sql::K_RESOURCE);
    c.accept(sql::K_GROUP);
    statement->action = action;
    statement->is_conditional = flag(c, sql::RuleIfExists) || flag(c, sql::RuleIfNotExists);
    statement->name = ident(b, c);
    return statement;
}

}  // namespace

ast::Option resource_group_clause(BuildContext& b, Cursor c) {
    const int location = b.place(c.take_token());
    c.accept(sql::K_GROUP);
    c.accept(sql::EQ);
    return string_option("resource_group", ident(b, c), location);
}

const ast::Statement* create_resource_group(BuildContext& b, Cursor c) {
    auto* create = resource_group_head(b, c, GroupAction::kCreate);
    c.accept(sql::K_WITH);
    if (!c.done()) create->options = storage_options(b, c.enter());
    return create;
}

const ast::Statement* alter_resource_group(BuildContext& b, Cursor c) {
    auto* alter = resource_group_head(b, c, GroupAction::kSet);
    if (c.accept(sql::K_RENAME)) {
        c.accept(sql::K_TO);
        alter->action = GroupAction::kRename;
        alter->new_name = ident(b, c);
        return alter;
    }
    if (c.take_symbol() == sql::K_RESET) alter->action = GroupAction::kReset;
    alter->options = storage_options(b, c.enter());
    return alter;
}

const ast::Statement* drop_resource_group(BuildContext& b, Cursor c) {
    return resource_group_head(b, c, GroupAction::kDrop);
}

}  // namespace aerolith::build
