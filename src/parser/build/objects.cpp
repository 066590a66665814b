#include "parser/build/objects.h"

#include <tuple>

#include "parser/ast/comment.h"
#include "parser/ast/database.h"
#include "parser/ast/drop.h"
#include "parser/ast/role.h"
#include "parser/ast/table_ref.h"
#include "parser/ast/truncate.h"
#include "parser/ast/type_name.h"
#include "parser/build/definitions.h"
#include "parser/build/from.h"
#include "parser/build/names.h"
#include "parser/build/statements.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

using ast::ObjectType;

/// The object types that one keyword names.
constexpr std::pair<std::uint32_t, ObjectType> kOneWordTypes[] = {
    {sql::K_AGGREGATE, ObjectType::kAggregate},
    {sql::K_CAST, ObjectType::kCast},
    {sql::K_COLLATION, ObjectType::kCollation},
    {sql::K_COLUMN, ObjectType::kColumn},
    {sql::K_CONVERSION, ObjectType::kConversion},
    {sql::K_DATABASE, ObjectType::kDatabase},
    {sql::K_DOMAIN, ObjectType::kDomain},
    {sql::K_EXTENSION, ObjectType::kExtension},
    {sql::K_FUNCTION, ObjectType::kFunction},
    {sql::K_INDEX, ObjectType::kIndex},
    {sql::K_LANGUAGE, ObjectType::kLanguage},
    {sql::K_MODEL, ObjectType::kModel},
    {sql::K_PARAMETER, ObjectType::kParameter},
    {sql::K_POLICY, ObjectType::kPolicy},
    {sql::K_PROCEDURE, ObjectType::kProcedure},
    {sql::K_PUBLICATION, ObjectType::kPublication},
    {sql::K_ROLE, ObjectType::kRole},
    {sql::K_ROUTINE, ObjectType::kRoutine},
    {sql::K_RULE, ObjectType::kRule},
    {sql::K_SCHEMA, ObjectType::kSchema},
    {sql::K_SEQUENCE, ObjectType::kSequence},
    {sql::K_SERVER, ObjectType::kForeignServer},
    {sql::K_STATISTICS, ObjectType::kStatistics},
    {sql::K_SUBSCRIPTION, ObjectType::kSubscription},
    {sql::K_TABLE, ObjectType::kTable},
    {sql::K_TABLESPACE, ObjectType::kTablespace},
    {sql::K_TRANSFORM, ObjectType::kTransform},
    {sql::K_TRIGGER, ObjectType::kTrigger},
    {sql::K_TYPE, ObjectType::kType},
    {sql::K_VIEW, ObjectType::kView},
};

/// Reads the reference to one object, in the syntax of its type.
ast::ObjectReference object_reference(BuildContext& b, Cursor& c, ObjectType type) {
    switch (type) {
        case ObjectType::kTrigger:
        case ObjectType::kPolicy:
        case ObjectType::kRule:
            return reference_on_relation(b, c);
        case ObjectType::kFunction:
        case ObjectType::kProcedure:
        case ObjectType::kRoutine:
        case ObjectType::kAggregate:
        case ObjectType::kModel:
            return function_reference(b, c.enter());
        case ObjectType::kOperator:
        case ObjectType::kCast:
            return reference_by_types(b, c.enter());
        case ObjectType::kType:
        case ObjectType::kDomain: {
            const int location = b.place(c.token());
            const ast::TypeName* named = type_name(b, c.enter());
            return {.name = named->name, .argument_types = b.one(named), .location = location};
        }
        case ObjectType::kOperatorClass:
        case ObjectType::kOperatorFamily:
            return reference_with_method(b, c);
        case ObjectType::kTransform:
            return transform_reference(b, c);
        case ObjectType::kLargeObject:
            return number_reference(b, c);
        default:
            return qualified_reference(b, c);
    }
}

}  // namespace

// Consumes the keywords that name an object type, such as MATERIALIZED VIEW.
ObjectType object_type(Cursor& c) {
    const std::uint32_t word = c.take_symbol();
    if (const auto type = keyword_value(kOneWordTypes, word)) return *type;
    switch (word) {
        case sql::K_MATERIALIZED:
            c.skip();
            return ObjectType::kMaterializedView;
        case sql::K_PROPERTY:
            c.skip();
            return ObjectType::kPropertyGraph;
        case sql::K_PROCEDURAL:
            c.skip();
            return ObjectType::kLanguage;
        case sql::K_EVENT:
            c.skip();
            return ObjectType::kEventTrigger;
        case sql::K_ACCESS:
            c.skip();
            return ObjectType::kAccessMethod;
        case sql::K_OPERATOR:
            return c.accept(sql::K_CLASS)    ? ObjectType::kOperatorClass
                   : c.accept(sql::K_FAMILY) ? ObjectType::kOperatorFamily
                                             : ObjectType::kOperator;
        case sql::K_LARGE:
            c.skip();
            return ObjectType::kLargeObject;
        case sql::K_FOREIGN:
            switch (c.take_symbol()) {
                case sql::K_TABLE:
                    return ObjectType::kForeignTable;
                case sql::K_SERVER:
                    return ObjectType::kForeignServer;
                default:
                    c.skip();
                    return ObjectType::kForeignDataWrapper;
            }
        default:  // TEXT SEARCH
            c.skip();
            switch (c.take_symbol()) {
                case sql::K_PARSER:
                    return ObjectType::kTextSearchParser;
                case sql::K_DICTIONARY:
                    return ObjectType::kTextSearchDictionary;
                case sql::K_TEMPLATE:
                    return ObjectType::kTextSearchTemplate;
                default:
                    return ObjectType::kTextSearchConfiguration;
            }
    }
}

ast::List<ast::ObjectReference> references(BuildContext& b, Cursor c) {
    std::vector<ast::ObjectReference> items;
    do {
        items.push_back(qualified_reference(b, c));
    } while (c.accept(sql::COMMA));
    return b.list(items);
}

ast::ObjectReference plain_reference(BuildContext& b, Cursor& c) {
    const auto [name, location] = identifier_at(b, c);
    return {.name = plain_name(b, name, location), .location = location};
}

ast::ObjectReference qualified_reference(BuildContext& b, Cursor& c) {
    const ast::ObjectName name = object_name(b, c.enter());
    return {.name = name, .location = name.location};
}

ast::ObjectReference number_reference(BuildContext& b, Cursor& c) {
    const int location = b.place(c.token());
    Cursor digits = c.enter();
    const char* sign = digits.accept(sql::MINUS) ? "-" : "";
    digits.accept(sql::PLUS);
    const std::string_view number = b.arena().copy(sign + number_text(b, digits.token()));
    return {.name = plain_name(b, number, location), .location = location};
}

ast::ObjectReference reference_on_relation(BuildContext& b, Cursor& c) {
    ast::ObjectReference object = plain_reference(b, c);
    c.accept(sql::K_ON);
    object.on = relation_name(b, c.enter());
    return object;
}

ast::ObjectReference reference_with_method(BuildContext& b, Cursor& c) {
    ast::ObjectReference object = qualified_reference(b, c);
    c.accept(sql::K_USING);
    object.method = ident(b, c);
    return object;
}

const ast::Statement* drop_objects(BuildContext& b, Cursor c) {
    auto* drop = b.make<ast::DropStatement>(b.place(c.token()));
    drop->object_type = object_type(c);
    drop->concurrently = c.accept(sql::K_CONCURRENTLY);
    drop->if_exists = flag(c, sql::RuleIfExists);
    if (c.is_rule(sql::RuleNameList)) {
        drop->objects = references(b, c.enter());
    } else {
        std::vector<ast::ObjectReference> objects;
        do {
            objects.push_back(object_reference(b, c, drop->object_type));
            if (drop->object_type == ObjectType::kAggregate && !objects.back().arguments_given)
                b.syntax_error(c.token());
        } while (c.accept(sql::COMMA));
        drop->objects = b.list(objects);
    }
    drop->behavior = drop_behavior(c);
    return drop;
}

ast::ObjectReference function_reference(BuildContext& b, Cursor c) {
    ast::ObjectReference function = qualified_reference(b, c);
    if (c.done()) return function;
    function.arguments_given = true;
    std::vector<const ast::TypeName*> types;
    Cursor parameters = c.enter();
    // In (VARIADIC "any" ORDER BY VARIADIC "any"), both lists denote the same parameter.
    for (bool is_variadic = false; !parameters.done() && !is_variadic; parameters.skip()) {
        if (!parameters.is_rule(sql::RuleFunctionParameterList)) continue;
        for (Cursor inner = parameters.peek(); !inner.done(); inner.skip()) {
            if (!inner.is_rule(sql::RuleFunctionParameter)) continue;
            Cursor parameter = inner.peek();
            bool output = false;
            for (; !parameter.is_rule(sql::RuleTypeName); parameter.skip()) {
                function.has_modes |= parameter.is_rule(sql::RuleParameterMode);
                is_variadic |= parameter.is_rule(sql::RuleParameterMode) &&
                               parameter.peek().is(sql::K_VARIADIC);
                output = output || (parameter.is_rule(sql::RuleParameterMode) &&
                                    parameter.peek().is(sql::K_OUT));
            }
            if (!output) types.push_back(type_name(b, parameter.enter()));
        }
    }
    function.argument_types = b.list(types);
    return function;
}

const ast::Statement* drop_database(BuildContext& b, Cursor c) {
    auto* drop = b.make<ast::DropDatabaseStatement>(b.place(c.token()));
    c.accept(sql::K_DATABASE);
    drop->if_exists = flag(c, sql::RuleIfExists);
    drop->name = ident(b, c);
    drop->force = !c.done();
    return drop;
}

const ast::Statement* drop_role(BuildContext& b, Cursor c) {
    auto* drop = b.make<ast::DropRoleStatement>(b.place(c.token()));
    c.skip();
    drop->if_exists = flag(c, sql::RuleIfExists);
    drop->roles = role_list(b, c.enter());
    return drop;
}

const ast::Statement* truncate(BuildContext& b, Cursor c) {
    auto* truncate = b.make<ast::TruncateStatement>(b.place(c.token()));
    c.accept(sql::K_TRUNCATE);
    c.accept(sql::K_TABLE);
    truncate->relations = comma_list(b, c, relation);
    truncate->restart_identity = c.accept(sql::K_RESTART);
    c.accept(sql::K_CONTINUE);
    c.accept(sql::K_IDENTITY);
    truncate->behavior = drop_behavior(c);
    return truncate;
}

const ast::Statement* comment(BuildContext& b, Cursor c) {
    auto* comment = b.make<ast::CommentStatement>(b.place(c.token()));
    c.accept(sql::K_COMMENT);
    c.accept(sql::K_ON);
    std::tie(comment->object_type, comment->object) = any_object(b, c.enter());
    c.accept(sql::K_IS);
    comment->is_null = c.is(sql::K_NULL);
    if (!comment->is_null) comment->text = string_value(b, c.token());
    return comment;
}

std::pair<ast::ObjectType, ast::ObjectReference> any_object(BuildContext& b, Cursor c) {
    if (!c.accept(sql::K_CONSTRAINT)) {
        const ObjectType type = object_type(c);
        return {type, object_reference(b, c, type)};
    }
    ast::ObjectReference constraint = plain_reference(b, c);
    c.accept(sql::K_ON);
    const bool is_on_domain = c.accept(sql::K_DOMAIN);
    constraint.on = relation_name(b, c.enter());
    return {is_on_domain ? ObjectType::kDomainConstraint : ObjectType::kTableConstraint,
            constraint};
}

const ast::Statement* security_label(BuildContext& b, Cursor c) {
    auto* label = b.make<ast::SecurityLabelStatement>(b.place(c.token()));
    c = c.skipped(sql::K_SECURITY).skipped(sql::K_LABEL);
    if (c.accept(sql::K_FOR)) label->provider = string_or_ident(b, c);
    return label;
}

}  // namespace aerolith::build
