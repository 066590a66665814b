#include "parser/build/tree_builder.h"

/// Aggregates, operators and casts.
namespace aerolith::build {

const ast::Statement* TreeBuilder::create_aggregate(Cursor c) {
    auto* aggregate = make<ast::CreateAggregateStatement>(place(c.token()));
    if (c.accept(sql::K_OR)) aggregate->replace = c.accept(sql::K_REPLACE);
    c.accept(sql::K_AGGREGATE);
    aggregate->name = object_name(c.enter());
    aggregate->has_parameters = c.is_rule(sql::RuleFunctionParameters);
    if (aggregate->has_parameters) {
        Cursor inside = c.enter().skipped(sql::LP);
        if (inside.is(sql::RP)) syntax_error(inside.token());
        std::vector<ast::RoutineParameter> parameters;
        if (inside.is_rule())
            for (Cursor each = inside.enter(); !each.done(); each.accept(sql::COMMA))
                parameters.push_back(routine_parameter(each.enter()));
        if (inside.is(sql::K_ORDER))
            refuse(not_supported("a user-defined ordered-set aggregate", place(inside.token())));
        aggregate->parameters = list(parameters);
    }
    aggregate->options = definition(c.enter());
    return aggregate;
}

const ast::Statement* TreeBuilder::create_operator(Cursor c) {
    auto* create = make<ast::CreateOperatorStatement>(place(c.token()));
    c.accept(sql::K_OPERATOR);
    create->name = operator_name(c.enter());
    create->options = definition(c.enter());
    return create;
}

const ast::Statement* TreeBuilder::create_cast(Cursor c) {
    auto* cast = make<ast::CreateCastStatement>(place(c.token()));
    c.accept(sql::K_CAST);
    cast->types = reference_by_types(c.enter());
    if (c.accept(sql::K_WITHOUT)) cast->method = 'b';
    c.accept(sql::K_WITH);
    if (c.accept(sql::K_INOUT)) cast->method = 'i';
    c.accept(sql::K_FUNCTION);
    if (c.is_rule()) cast->function = function_reference(c.enter());
    if (c.accept(sql::K_AS)) cast->context = c.is(sql::K_IMPLICIT) ? 'i' : 'a';
    return cast;
}

const ast::Statement* TreeBuilder::alter_operator(Cursor c) {
    const int location = place(c.token());
    c.accept(sql::K_OPERATOR);
    const ast::ObjectReference object = reference_by_types(c.enter());
    Cursor options = c.skipped(sql::K_SET);
    if (!options.is_rule(sql::RuleDefinition))
        return alter_object(ast::ObjectType::kOperator, object, c, location);
    auto* alter = make<ast::AlterOperatorStatement>(location);
    alter->object = object;
    alter->options = definition(options.enter());
    return alter;
}

const ast::Statement* TreeBuilder::drop_operators_or_cast(Cursor c) {
    auto* drop = make<ast::DropStatement>(place(c.token()));
    drop->object_type = object_type(c);
    drop->if_exists = flag(c, sql::RuleIfExists);
    std::vector<ast::ObjectReference> objects;
    do {
        objects.push_back(reference_by_types(c.enter()));
    } while (c.accept(sql::COMMA));
    drop->objects = list(objects);
    drop->behavior = drop_behavior(c);
    return drop;
}

ast::ObjectReference TreeBuilder::reference_by_types(Cursor c) {
    ast::ObjectReference object;
    object.location = place(c.token());
    object.arguments_given = true;
    if (c.is_rule(sql::RuleAnyOperator)) object.name = operator_name(c.enter());
    std::vector<const ast::TypeName*> types;
    for (; !c.is(sql::RP); c.skip()) {
        if (c.is(sql::K_NONE)) types.push_back(nullptr);
        if (c.is_rule()) types.push_back(type_name(c.peek()));
    }
    if (types.size() < 2)
        refuse(Error(SqlState::kSyntaxError, "missing argument")
                   .hint("Use NONE to denote the missing argument of a unary operator.")
                   .at(place(c.token())));
    object.argument_types = list(types);
    return object;
}

ast::List<ast::Option> TreeBuilder::definition(Cursor c) {
    std::vector<ast::Option> options;
    while (!c.is(sql::RP)) {
        c.skip();
        options.push_back(definition_item(c.enter()));
    }
    return list(options);
}

ast::Option TreeBuilder::definition_item(Cursor c) {
    const int location = place(c.token());
    ast::Option option = word_option(ident(c), location);
    if (!c.accept(sql::EQ) || c.is(sql::K_NONE)) return option;
    if (c.is_rule(sql::RuleSignedNumber)) {
        number_option(c.enter(), option);
    } else if (c.is_rule(sql::RuleTypeName)) {
        option.type = ast::Option::Type::kType;
        option.type_name = type_name(c.enter());
    } else if (c.is_rule()) {
        option.type = ast::Option::Type::kName;
        std::vector<ast::Identifier> parts;
        for (std::string_view part : operator_or_qualified(c).parts) parts.push_back({part});
        option.names = list(parts);
    } else {
        option.type = ast::Option::Type::kString;
        option.text = c.is(sql::STRING) ? string_value(c.token()) : identifier(c.token());
    }
    return option;
}

}  // namespace aerolith::build
