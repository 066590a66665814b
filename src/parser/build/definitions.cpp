#include "parser/build/definitions.h"

/// Aggregates, operators, casts and collations.

#include "parser/ast/collation.h"
#include "parser/ast/definition.h"
#include "parser/ast/drop.h"
#include "parser/ast/routine.h"
#include "parser/ast/type_name.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/options.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

ast::Option definition_item(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    ast::Option option = word_option(ident(b, c), location);
    if (!c.accept(sql::EQ)) return option;
    if (c.is(sql::K_NONE)) {
        option.text = "none";  // most statements treat NONE like a missing value
    } else if (c.is_rule(sql::RuleSignedNumber)) {
        number_option(b, c.enter(), option);
    } else if (c.is_rule(sql::RuleTypeName)) {
        option.type = ast::Option::Type::kType;
        option.type_name = type_name(b, c.enter());
    } else if (c.is_rule()) {
        option.type = ast::Option::Type::kName;
        std::vector<ast::Identifier> parts;
        for (std::string_view part : operator_or_qualified(b, c).parts) parts.push_back({part});
        option.names = b.list(parts);
    } else {
        option.type = ast::Option::Type::kString;
        option.text = string_or_ident(b, c);
    }
    return option;
}

}  // namespace

const ast::Statement* create_aggregate(BuildContext& b, Cursor c) {
    auto* aggregate = b.make<ast::CreateAggregateStatement>(b.place(c.token()));
    if (c.accept(sql::K_OR)) aggregate->replace = c.accept(sql::K_REPLACE);
    c.accept(sql::K_AGGREGATE);
    aggregate->name = object_name(b, c.enter());
    aggregate->has_parameters = c.is_rule(sql::RuleFunctionParameters);
    if (aggregate->has_parameters) {
        Cursor inside = c.enter().skipped(sql::LP);
        if (inside.is(sql::RP)) b.syntax_error(inside.token());
        std::vector<ast::RoutineParameter> parameters;
        const auto add_list = [&] {
            for (Cursor each = inside.enter(); !each.done(); each.accept(sql::COMMA))
                parameters.push_back(routine_parameter(b, each.enter()));
        };
        if (inside.is_rule()) add_list();
        if (inside.accept(sql::K_ORDER)) {
            inside.accept(sql::K_BY);
            aggregate->direct_count = static_cast<std::int32_t>(parameters.size());
            add_list();
        }
        aggregate->parameters = b.list(parameters);
    }
    aggregate->options = definition(b, c.enter());
    return aggregate;
}

const ast::Statement* create_operator(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateOperatorStatement>(b.place(c.token()));
    c.accept(sql::K_OPERATOR);
    create->name = operator_name(b, c.enter());
    create->options = definition(b, c.enter());
    return create;
}

const ast::Statement* create_cast(BuildContext& b, Cursor c) {
    auto* cast = b.make<ast::CreateCastStatement>(b.place(c.token()));
    c.accept(sql::K_CAST);
    cast->types = reference_by_types(b, c.enter());
    if (c.accept(sql::K_WITHOUT)) cast->method = 'b';
    c.accept(sql::K_WITH);
    if (c.accept(sql::K_INOUT)) cast->method = 'i';
    c.accept(sql::K_FUNCTION);
    if (c.is_rule()) cast->function = function_reference(b, c.enter());
    if (c.accept(sql::K_AS)) cast->context = c.is(sql::K_IMPLICIT) ? 'i' : 'a';
    return cast;
}

ast::ObjectReference transform_reference(BuildContext& b, Cursor& c) {
    ast::ObjectReference object;
    object.location = b.place(c.token());
    c.accept(sql::K_FOR);
    const ast::TypeName* type = type_name(b, c.enter());
    object.argument_types = b.one(type);
    c.accept(sql::K_LANGUAGE);
    object.name = plain_name(b, ident(b, c), object.location);
    return object;
}

const ast::Statement* create_transform(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateTransformStatement>(b.verb_place(c));
    if (c.accept(sql::K_OR)) create->replace = c.accept(sql::K_REPLACE);
    c.accept(sql::K_TRANSFORM);
    create->object = transform_reference(b, c);
    while (c.accept(sql::LP) || c.accept(sql::COMMA)) {
        Cursor clause = c.enter();
        auto& function = clause.is(sql::K_FROM) ? create->from_sql : create->to_sql;
        if (function) b.syntax_error(clause.token());
        while (!clause.is_rule()) clause.skip();
        function = &b.one(function_reference(b, clause.enter()))[0];
    }
    return create;
}

const ast::Statement* alter_operator(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    c.accept(sql::K_OPERATOR);
    const ast::ObjectReference object = reference_by_types(b, c.enter());
    Cursor options = c.skipped(sql::K_SET);
    if (!options.is_rule(sql::RuleDefinition))
        return alter_object(b, ast::ObjectType::kOperator, object, c, location);
    auto* alter = b.make<ast::AlterOperatorStatement>(location);
    alter->object = object;
    alter->options = definition(b, options.enter());
    return alter;
}

const ast::Statement* create_conversion(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateConversionStatement>(b.verb_place(c));
    create->is_default = c.accept(sql::K_DEFAULT);
    c.accept(sql::K_CONVERSION);
    create->name = object_name(b, c.enter());
    for (std::string_view* encoding : {&create->source, &create->target}) {
        c.skip();  // FOR, TO
        *encoding = string_next(b, c);
    }
    c.accept(sql::K_FROM);
    create->function = object_name(b, c.enter());
    return create;
}

const ast::Statement* create_access_method(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateAccessMethodStatement>(b.verb_place(c));
    c.accept(sql::K_ACCESS);
    c.accept(sql::K_METHOD);
    create->name = ident(b, c);
    c.accept(sql::K_TYPE);
    create->is_for_tables = c.is(sql::K_TABLE);
    c.skip();
    c.accept(sql::K_HANDLER);
    create->handler = object_name(b, c.enter());
    return create;
}

const ast::Statement* alter_conversion(BuildContext& b, Cursor c) {
    const int location = b.verb_place(c);
    const ast::ObjectType type = object_type(c);
    ast::ObjectReference conversion;
    conversion.name = object_name(b, c.enter());
    return alter_object(b, type, conversion, c, location);
}

ast::ObjectReference reference_by_types(BuildContext& b, Cursor c) {
    ast::ObjectReference object;
    object.location = b.place(c.token());
    object.arguments_given = true;
    if (c.is_rule(sql::RuleAnyOperator)) object.name = operator_name(b, c.enter());
    std::vector<const ast::TypeName*> types;
    for (; !c.is(sql::RP); c.skip()) {
        if (c.is(sql::K_NONE)) types.push_back(nullptr);
        if (c.is_rule()) types.push_back(type_name(b, c.peek()));
    }
    if (types.size() < 2)
        refuse(Error(SqlState::kSyntaxError, "missing argument")
                   .hint("Use NONE to denote the missing argument of a unary operator.")
                   .at(b.place(c.token())));
    object.argument_types = b.list(types);
    return object;
}

ast::List<ast::Option> definition(BuildContext& b, Cursor c) {
    c.accept(sql::LP);
    return comma_list(b, c, definition_item);
}

const ast::Statement* create_collation(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateCollationStatement>(b.place(c.token()));
    c.accept(sql::K_COLLATION);
    create->if_not_exists = flag(c, sql::RuleIfNotExists);
    create->name = object_name(b, c.enter());
    if (c.accept(sql::K_FROM))
        create->source.name = object_name(b, c.enter());
    else
        create->options = definition(b, c.enter());
    return create;
}

const ast::Statement* alter_collation(BuildContext& b, Cursor c) {
    auto* alter = b.make<ast::AlterCollationStatement>(b.place(c.token()));
    c.accept(sql::K_COLLATION);
    alter->object.name = object_name(b, c.enter());
    if (c.is(sql::K_REFRESH)) return alter;
    return alter_object(b, ast::ObjectType::kCollation, alter->object, c, alter->location);
}

}  // namespace aerolith::build
