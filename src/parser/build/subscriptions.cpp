#include "parser/ast/subscription.h"
#include "parser/build/definitions.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"

namespace aerolith::build {

namespace {

/// Reads the clauses that CREATE SUBSCRIPTION and ALTER SUBSCRIPTION have in common.
template <class Statement>
void subscription_clauses(BuildContext& b, Cursor c, Statement& statement) {
    for (; !c.done(); c.skip()) {
        if (c.is(sql::STRING)) statement.connection = string_value(b, c.token());
        if (c.is_rule(sql::RuleColIdList)) statement.publications = identifiers(b, c.peek());
        if (c.is_rule(sql::RuleDefinition)) statement.options = definition(b, c.peek());
    }
}

ast::AlterSubscriptionStatement::Action subscription_action(Cursor c) {
    using enum ast::AlterSubscriptionStatement::Action;
    if (c.accept(sql::K_SET)) return c.is(sql::K_PUBLICATION) ? kSetPublication : kOptions;
    if (c.is(sql::K_CONNECTION)) return kConnection;
    if (c.is(sql::K_ADD)) return kAddPublication;
    if (c.is(sql::K_DROP)) return kDropPublication;
    if (c.accept(sql::K_REFRESH)) return c.is(sql::K_SEQUENCES) ? kRefreshSequences : kRefresh;
    if (c.is(sql::K_SKIP)) return kSkip;
    return c.is(sql::K_ENABLE) ? kEnable : kDisable;
}

}  // namespace

const ast::Statement* create_subscription(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateSubscriptionStatement>(b.verb_place(c));
    c.accept(sql::K_SUBSCRIPTION);
    create->name = ident(b, c);
    subscription_clauses(b, c, *create);
    return create;
}

const ast::Statement* alter_subscription(BuildContext& b, Cursor c) {
    const int location = b.verb_place(c);
    const ast::ObjectType type = object_type(c);
    const ast::ObjectReference object = plain_reference(b, c);
    if (c.is(sql::K_RENAME) || c.is(sql::K_OWNER))
        return alter_object(b, type, object, c, location);
    auto* alter = b.make<ast::AlterSubscriptionStatement>(location);
    alter->name = object.name.base();
    alter->action = subscription_action(c);
    subscription_clauses(b, c, *alter);
    return alter;
}

const ast::Statement* drop_subscription(BuildContext& b, Cursor c) {
    auto* drop = b.make<ast::DropSubscriptionStatement>(b.verb_place(c));
    c.accept(sql::K_SUBSCRIPTION);
    drop->if_exists = flag(c, sql::RuleIfExists);
    drop->name = ident(b, c);
    return drop;
}

}  // namespace aerolith::build
