#include "parser/build/objects.h"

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

void comment_target(BuildContext& b, Cursor c, ast::CommentStatement& comment) {
    ast::ObjectReference& object = comment.object;
    if (c.is(sql::K_TRANSFORM)) {
        c.skip();
        comment.object_type = ObjectType::kTransform;
        object = transform_reference(b, c);
        return;
    }
    if (c.accept(sql::K_CONSTRAINT)) {
        object.location = b.place(c.token());
        object.name = plain_name(b, ident(b, c), object.location);
        c.accept(sql::K_ON);
        comment.object_type =
            c.accept(sql::K_DOMAIN) ? ObjectType::kDomainConstraint : ObjectType::kTableConstraint;
        object.on = relation_name(b, c.enter());
        return;
    }
    comment.object_type = object_type(c);
    object.location = b.place(c.token());
    switch (comment.object_type) {
        case ObjectType::kTrigger:
        case ObjectType::kPolicy:
        case ObjectType::kRule:
            object.name = plain_name(b, ident(b, c), object.location);
            c.accept(sql::K_ON);
            object.on = relation_name(b, c.enter());
            return;
        case ObjectType::kFunction:
        case ObjectType::kProcedure:
        case ObjectType::kRoutine:
        case ObjectType::kAggregate:
            object = function_reference(b, c.enter());
            return;
        case ObjectType::kOperator:
        case ObjectType::kCast:
            object = reference_by_types(b, c.enter());
            return;
        case ObjectType::kType:
        case ObjectType::kDomain: {
            const ast::TypeName* type = type_name(b, c.enter());
            object.name = type->name;
            object.argument_types = b.one(type);
            return;
        }
        case ObjectType::kOperatorClass:
        case ObjectType::kOperatorFamily:
            object = reference_with_method(b, c);
            return;
        case ObjectType::kLargeObject:
            object.name = plain_name(b, b.arena().copy(number_text(b, c.token())), object.location);
            return;
        default:
            object.name = object_name(b, c.enter());
            return;
    }
}

}  // namespace

// Consumes the keywords that name an object type, such as MATERIALIZED VIEW.
ObjectType object_type(Cursor& c) {
    std::uint32_t word = c.symbol();
    c.skip();
    auto second = [&] {
        std::uint32_t next = c.symbol();
        c.skip();
        return next;
    };
    switch (word) {
        case sql::K_TABLE:
            return ObjectType::kTable;
        case sql::K_VIEW:
            return ObjectType::kView;
        case sql::K_INDEX:
            return ObjectType::kIndex;
        case sql::K_SEQUENCE:
            return ObjectType::kSequence;
        case sql::K_MATERIALIZED:
            second();
            return ObjectType::kMaterializedView;
        case sql::K_COLUMN:
            return ObjectType::kColumn;
        case sql::K_SCHEMA:
            return ObjectType::kSchema;
        case sql::K_DATABASE:
            return ObjectType::kDatabase;
        case sql::K_ROLE:
            return ObjectType::kRole;
        case sql::K_TABLESPACE:
            return ObjectType::kTablespace;
        case sql::K_TYPE:
            return ObjectType::kType;
        case sql::K_DOMAIN:
            return ObjectType::kDomain;
        case sql::K_EXTENSION:
            return ObjectType::kExtension;
        case sql::K_COLLATION:
            return ObjectType::kCollation;
        case sql::K_CONVERSION:
            return ObjectType::kConversion;
        case sql::K_STATISTICS:
            return ObjectType::kStatistics;
        case sql::K_LANGUAGE:
            return ObjectType::kLanguage;
        case sql::K_PROCEDURAL:
            second();
            return ObjectType::kLanguage;
        case sql::K_EVENT:
            second();
            return ObjectType::kEventTrigger;
        case sql::K_ACCESS:
            second();
            return ObjectType::kAccessMethod;
        case sql::K_PUBLICATION:
            return ObjectType::kPublication;
        case sql::K_SUBSCRIPTION:
            return ObjectType::kSubscription;
        case sql::K_SERVER:
            return ObjectType::kForeignServer;
        case sql::K_PARAMETER:
            return ObjectType::kParameter;
        case sql::K_FUNCTION:
            return ObjectType::kFunction;
        case sql::K_PROCEDURE:
            return ObjectType::kProcedure;
        case sql::K_ROUTINE:
            return ObjectType::kRoutine;
        case sql::K_AGGREGATE:
            return ObjectType::kAggregate;
        case sql::K_OPERATOR:
            return c.accept(sql::K_CLASS)    ? ObjectType::kOperatorClass
                   : c.accept(sql::K_FAMILY) ? ObjectType::kOperatorFamily
                                             : ObjectType::kOperator;
        case sql::K_CAST:
            return ObjectType::kCast;
        case sql::K_TRIGGER:
            return ObjectType::kTrigger;
        case sql::K_POLICY:
            return ObjectType::kPolicy;
        case sql::K_RULE:
            return ObjectType::kRule;
        case sql::K_LARGE:
            second();
            return ObjectType::kLargeObject;
        case sql::K_FOREIGN:
            switch (second()) {
                case sql::K_TABLE:
                    return ObjectType::kForeignTable;
                case sql::K_SERVER:
                    return ObjectType::kForeignServer;
                default:
                    second();
                    return ObjectType::kForeignDataWrapper;
            }
        default:  // TEXT SEARCH
            second();
            switch (second()) {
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
        ast::ObjectReference item;
        item.name = object_name(b, c.enter());
        item.location = item.name.location;
        items.push_back(item);
    } while (c.accept(sql::COMMA));
    return b.list(items);
}

ast::ObjectReference plain_reference(BuildContext& b, Cursor& c) {
    ast::ObjectReference object;
    object.location = b.place(c.token());
    object.name = plain_name(b, ident(b, c), object.location);
    return object;
}

ast::ObjectReference reference_with_method(BuildContext& b, Cursor& c) {
    ast::ObjectReference object;
    object.location = b.place(c.token());
    object.name = object_name(b, c.enter());
    c.accept(sql::K_USING);
    object.method = ident(b, c);
    return object;
}

const ast::Statement* drop_objects(BuildContext& b, Cursor c) {
    auto* drop = b.make<ast::DropStatement>(b.place(c.token()));
    drop->object_type = object_type(c);
    drop->concurrently = c.accept(sql::K_CONCURRENTLY);
    drop->if_exists = flag(c, sql::RuleIfExists);
    drop->objects = references(b, c.enter());
    drop->behavior = drop_behavior(c);
    return drop;
}

const ast::Statement* drop_on_relation(BuildContext& b, Cursor c) {
    auto* drop = b.make<ast::DropStatement>(b.place(c.token()));
    drop->object_type = object_type(c);
    drop->if_exists = flag(c, sql::RuleIfExists);
    ast::ObjectReference object;
    object.location = b.place(c.token());
    object.name = plain_name(b, ident(b, c), object.location);
    c.accept(sql::K_ON);
    object.on = relation_name(b, c.enter());
    drop->objects = b.one(object);
    drop->behavior = drop_behavior(c);
    return drop;
}

const ast::Statement* drop_functions(BuildContext& b, Cursor c) {
    auto* drop = b.make<ast::DropStatement>(b.place(c.token()));
    drop->object_type = object_type(c);
    drop->if_exists = flag(c, sql::RuleIfExists);
    std::vector<ast::ObjectReference> functions;
    do {
        functions.push_back(function_reference(b, c.enter()));
        bool complete =
            functions.back().arguments_given || drop->object_type != ObjectType::kAggregate;
        if (!complete) b.syntax_error(c.token());
    } while (c.accept(sql::COMMA));
    drop->objects = b.list(functions);
    drop->behavior = drop_behavior(c);
    return drop;
}

ast::ObjectReference function_reference(BuildContext& b, Cursor c) {
    ast::ObjectReference function;
    function.location = b.place(c.token());
    function.name = object_name(b, c.enter());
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
    std::vector<const ast::RelationRef*> relations;
    do {
        relations.push_back(relation(b, c.enter()));
    } while (c.accept(sql::COMMA));
    truncate->relations = b.list(relations);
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
    comment_target(b, c.enter(), *comment);
    c.accept(sql::K_IS);
    comment->is_null = c.is(sql::K_NULL);
    if (!comment->is_null) comment->text = string_value(b, c.token());
    return comment;
}

std::pair<ast::ObjectType, ast::ObjectReference> any_object(BuildContext& b, Cursor c) {
    auto* target = b.make<ast::CommentStatement>(b.place(c.token()));
    comment_target(b, c, *target);
    return {target->object_type, target->object};
}

std::string_view extension_version(BuildContext& b, Cursor& c) {
    if (!c.is(sql::STRING)) return ident(b, c);
    const std::string_view version = string_value(b, c.token());
    c.skip();
    return version;
}

const ast::Statement* security_label(BuildContext& b, Cursor c) {
    auto* label = b.make<ast::SecurityLabelStatement>(b.place(c.token()));
    c = c.skipped(sql::K_SECURITY).skipped(sql::K_LABEL);
    if (c.accept(sql::K_FOR))
        label->provider = c.is(sql::STRING) ? string_value(b, c.token()) : ident(b, c);
    return label;
}

}  // namespace aerolith::build
