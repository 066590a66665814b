#include "parser/build/tree_builder.h"

/// Rules are stored as source text and parsed when they fire.
namespace aerolith::build {

const ast::Statement* TreeBuilder::create_rule(Cursor c) {
    using Kind = ast::StatementKind;
    auto* rule = make<ast::CreateRuleStatement>(place(c.token()));
    rule->replace = c.accept(sql::K_OR) && c.accept(sql::K_REPLACE);
    c.accept(sql::K_RULE);
    rule->name = ident(c);
    c.accept(sql::K_AS);
    c.accept(sql::K_ON);
    rule->event = c.is(sql::K_INSERT)   ? Kind::kInsert
                  : c.is(sql::K_UPDATE) ? Kind::kUpdate
                  : c.is(sql::K_DELETE) ? Kind::kDelete
                                        : Kind::kSelect;
    c.skip();
    c.accept(sql::K_TO);
    rule->table = relation_name(c.enter());
    Cursor body = c.enter();
    const auto take_text = [&] {
        const std::string_view text = text_between(body.token(), nodes_[body.next_node()].token);
        body.enter();
        return text;
    };
    if (body.accept(sql::K_WHERE)) rule->condition = take_text();
    body.accept(sql::K_DO);
    body.accept(sql::K_ALSO);
    rule->instead = body.accept(sql::K_INSTEAD);
    body.accept(sql::LP);
    std::vector<std::string_view> actions;
    do {
        if (body.is_rule(sql::RuleRuleAction)) actions.push_back(take_text());
    } while (body.accept(sql::SEMI));
    rule->actions = list(actions);
    return rule;
}

const ast::Statement* TreeBuilder::alter_rule(Cursor c) {
    auto* rename = make<ast::RenameStatement>(place(c.token()));
    c.accept(sql::K_RULE);
    rename->object_type = ast::ObjectType::kRule;
    rename->object.location = place(c.token());
    rename->object.name = plain_name(ident(c), rename->object.location);
    c.accept(sql::K_ON);
    rename->object.on = relation_name(c.enter());
    c.accept(sql::K_RENAME);
    c.accept(sql::K_TO);
    rename->new_name = ident(c);
    return rename;
}

}  // namespace aerolith::build
