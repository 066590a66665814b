/// CREATE and ALTER of types and domains.

#include "parser/ast/constraint.h"
#include "parser/ast/create_table.h"
#include "parser/ast/object.h"
#include "parser/ast/user_type.h"
#include "parser/build/constraints.h"
#include "parser/build/definitions.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/operators.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

using TypeAction = ast::AlterTypeKind;

ast::ColumnDefinition type_attribute(BuildContext& b, Cursor c) {
    ast::ColumnDefinition attribute;
    attribute.location = b.place(c.token());
    attribute.name = ident(b, c);
    attribute.type = type_name(b, c.enter());
    if (c.accept(sql::K_COLLATE)) attribute.collation = object_name(b, c.enter());
    return attribute;
}

ast::AlterTypeAction type_action(BuildContext& b, Cursor& c) {
    ast::AlterTypeAction action;
    action.location = b.place(c.token());
    if (c.accept(sql::K_ADD)) {
        c.accept(sql::K_VALUE);
        action.missing_ok = flag(c, sql::RuleIfNotExists);
        action.text = string_next(b, c);
        action.after = c.is(sql::K_AFTER);
        if (c.done()) return action;
        c.skip();
        action.text2 = string_next(b, c);
        return action;
    }
    if (!c.accept(sql::K_RENAME))
        refuse(not_supported("ALTER TYPE ... SET (...)", action.location));
    if (c.accept(sql::K_VALUE)) {
        action.kind = TypeAction::kRenameValue;
        action.text = string_next(b, c);
        c.accept(sql::K_TO);
        action.text2 = string_next(b, c);
        return action;
    }
    action.kind = TypeAction::kRenameAttribute;
    c.accept(sql::K_ATTRIBUTE);
    action.text = ident(b, c);
    c.accept(sql::K_TO);
    action.text2 = ident(b, c);
    action.behavior = drop_behavior(c);
    return action;
}

ast::AlterTypeAction attribute_action(BuildContext& b, Cursor c) {
    ast::AlterTypeAction action;
    action.location = b.place(c.token());
    if (c.accept(sql::K_ADD)) {
        action.kind = TypeAction::kAddAttribute;
        c.accept(sql::K_ATTRIBUTE);
        action.definition = type_attribute(b, c.enter());
    } else if (c.accept(sql::K_DROP)) {
        action.kind = TypeAction::kDropAttribute;
        c.accept(sql::K_ATTRIBUTE);
        action.missing_ok = flag(c, sql::RuleIfExists);
        action.text = ident(b, c);
    } else {
        action.kind = TypeAction::kChangeAttribute;
        c.accept(sql::K_ALTER);
        c.accept(sql::K_ATTRIBUTE);
        action.text = ident(b, c);
        while (!c.is_rule(sql::RuleTypeName)) c.skip();
        action.definition.type = type_name(b, c.enter());
    }
    action.behavior = drop_behavior(c);
    return action;
}

ast::AlterTypeAction domain_action(BuildContext& b, Cursor& c) {
    ast::AlterTypeAction action;
    action.location = b.place(c.token());
    const std::uint32_t word = c.take_symbol();
    if (c.accept(sql::K_DEFAULT)) {
        action.kind = TypeAction::kSetDefault;
        if (word == sql::K_SET) action.constraint.expr = expr_next(b, c);
        return action;
    }
    if (c.accept(sql::K_NOT)) {
        action.kind = word == sql::K_DROP ? TypeAction::kDropNotNull : TypeAction::kSetNotNull;
        return action;
    }
    if (word == sql::K_ADD && !c.is_rule(sql::RuleTableConstraint)) {
        action.kind = TypeAction::kSetNotNull;
        if (c.accept(sql::K_CONSTRAINT)) action.constraint.name = ident(b, c);
        return action;
    }
    if (word == sql::K_ADD) {
        action.kind = TypeAction::kAddConstraint;
        action.constraint = table_constraint(b, c.enter());
        if (action.constraint.kind == ast::ConstraintKind::kNotNull) b.syntax_error(c.token() - 1);
        return action;
    }
    c.accept(sql::K_CONSTRAINT);
    action.missing_ok = flag(c, sql::RuleIfExists);
    action.text = ident(b, c);
    action.kind = word == sql::K_DROP       ? TypeAction::kDropConstraint
                  : word == sql::K_VALIDATE ? TypeAction::kValidateConstraint
                                            : TypeAction::kRenameConstraint;
    if (c.accept(sql::K_TO)) action.text2 = ident(b, c);
    if (word == sql::K_DROP) action.behavior = drop_behavior(c);
    return action;
}

}  // namespace

const ast::Statement* create_type(BuildContext& b, Cursor c) {
    auto* type = b.make<ast::CreateTypeStatement>(b.place(c.token()));
    c.accept(sql::K_TYPE);
    type->name = object_name(b, c.enter());
    type->form = ast::UserTypeForm::kBase;
    if (c.is_rule(sql::RuleDefinition)) type->options = definition(b, c.enter());
    if (!c.accept(sql::K_AS)) return type;
    if (c.accept(sql::K_RANGE)) {
        type->form = ast::UserTypeForm::kRange;
        type->options = definition(b, c.enter());
        return type;
    }
    const bool is_enum = c.accept(sql::K_ENUM);
    type->form = is_enum ? ast::UserTypeForm::kEnum : ast::UserTypeForm::kComposite;
    c.accept(sql::LP);
    std::vector<std::string_view> labels;
    std::vector<ast::ColumnDefinition> attributes;
    for (; !c.is(sql::RP); c.accept(sql::COMMA)) {
        if (is_enum)
            labels.push_back(string_next(b, c));
        else
            attributes.push_back(type_attribute(b, c.enter()));
    }
    type->labels = b.list(labels);
    type->attributes = b.list(attributes);
    return type;
}

const ast::Statement* create_domain(BuildContext& b, Cursor c) {
    auto* domain = b.make<ast::CreateDomainStatement>(b.place(c.token()));
    c.accept(sql::K_DOMAIN);
    domain->name = object_name(b, c.enter());
    c.accept(sql::K_AS);
    domain->definition.location = b.place(c.token());
    domain->definition.type = type_name(b, c.enter());
    std::vector<ast::Constraint> constraints;
    while (!c.done()) column_constraint(b, c.enter(), domain->definition, constraints);
    domain->definition.constraints = b.list(constraints);
    return domain;
}

const ast::Statement* alter_type(BuildContext& b, Cursor c) {
    const bool is_domain = c.is(sql::K_DOMAIN);
    const int location = b.place(c.take_token());
    const ast::ObjectReference object = qualified_reference(b, c);
    const bool of_object = c.is(sql::K_OWNER) ||
                           (c.is(sql::K_RENAME) && c.skipped(sql::K_RENAME).is(sql::K_TO)) ||
                           (c.is(sql::K_SET) && c.skipped(sql::K_SET).is(sql::K_SCHEMA));
    if (of_object)
        return alter_object(b, is_domain ? ast::ObjectType::kDomain : ast::ObjectType::kType,
                            object, c, location);
    auto* alter = b.make<ast::AlterTypeStatement>(location);
    alter->is_domain = is_domain;
    alter->name = object.name;
    if (c.is_rule(sql::RuleAttributeAction))
        alter->actions = comma_list(b, c, attribute_action);
    else
        alter->actions = b.one(is_domain ? domain_action(b, c) : type_action(b, c));
    return alter;
}

}  // namespace aerolith::build
