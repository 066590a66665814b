/// Rules are stored as source text and parsed when they fire.

#include "parser/ast/alter_object.h"
#include "parser/ast/object.h"
#include "parser/ast/rule.h"
#include "parser/build/names.h"
#include "parser/build/statements.h"

namespace aerolith::build {

const ast::Statement* create_rule(BuildContext& b, Cursor c) {
    using Kind = ast::StatementKind;
    auto* rule = b.make<ast::CreateRuleStatement>(b.place(c.token()));
    rule->replace = c.accept(sql::K_OR) && c.accept(sql::K_REPLACE);
    c.accept(sql::K_RULE);
    rule->name = ident(b, c);
    c.accept(sql::K_AS);
    c.accept(sql::K_ON);
    rule->event = c.is(sql::K_INSERT)   ? Kind::kInsert
                  : c.is(sql::K_UPDATE) ? Kind::kUpdate
                  : c.is(sql::K_DELETE) ? Kind::kDelete
                                        : Kind::kSelect;
    c.skip();
    c.accept(sql::K_TO);
    rule->table = relation_name(b, c.enter());
    Cursor body = c.enter();
    const auto take_text = [&] {
        const std::string_view text = b.text_between(body.token(), body.end_token());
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
    rule->actions = b.list(actions);
    return rule;
}

}  // namespace aerolith::build
