#include "parser/build/routines.h"

#include <set>
/// Functions, procedures, their languages, and triggers.

#include "parser/ast/alter_object.h"
#include "parser/ast/constraint.h"
#include "parser/ast/create_extension.h"
#include "parser/ast/definition.h"
#include "parser/ast/setting.h"
#include "parser/ast/trigger.h"
#include "parser/build/constraints.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/operators.h"
#include "parser/build/session_statements.h"
#include "parser/build/statements.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

using OptionKind = ast::RoutineOptionKind;

ast::RoutineType routine_type(BuildContext& b, Cursor c) {
    ast::RoutineType type;
    type.name = type_name(b, c.enter());
    type.is_reference = !c.done();
    return type;
}

ast::RoutineOption routine_option(BuildContext& b, Cursor c) {
    ast::RoutineOption option;
    option.location = b.place(c.token());
    std::uint32_t word = c.symbol();
    switch (word) {
        case sql::K_AS:
            c.skip();
            option.text = string_next(b, c);
            if (c.accept(sql::COMMA)) option.text2 = string_value(b, c.token());
            return option;
        case sql::K_LANGUAGE:
            option.kind = OptionKind::kLanguage;
            c.skip();
            option.text = string_or_ident(b, c);
            return option;
        case sql::K_TRANSFORM: {
            option.kind = OptionKind::kTransform;
            std::vector<const ast::TypeName*> types;
            for (; !c.done(); c.skip())
                if (c.is_rule()) types.push_back(type_name(b, c.peek()));
            option.types = b.list(types);
            return option;
        }
        case sql::K_WINDOW:
            option.kind = OptionKind::kWindow;
            return option;
        case sql::K_IMMUTABLE:
        case sql::K_STABLE:
        case sql::K_VOLATILE:
            option.kind = OptionKind::kVolatility;
            option.text = word == sql::K_IMMUTABLE ? "immutable"
                          : word == sql::K_STABLE  ? "stable"
                                                   : "volatile";
            return option;
        case sql::K_NOT:
        case sql::K_LEAKPROOF:
            option.kind = OptionKind::kLeakproof;
            option.flag = word == sql::K_LEAKPROOF;
            return option;
        case sql::K_CALLED:
        case sql::K_RETURNS:
        case sql::K_STRICT:
            option.kind = OptionKind::kStrict;
            option.flag = word != sql::K_CALLED;
            return option;
        case sql::K_EXTERNAL:
        case sql::K_SECURITY:
            option.kind = OptionKind::kSecurity;
            while (!c.is(sql::K_INVOKER) && !c.is(sql::K_DEFINER)) c.skip();
            option.flag = c.is(sql::K_DEFINER);
            return option;
        case sql::K_COST:
        case sql::K_ROWS: {
            option.kind = word == sql::K_COST ? OptionKind::kCost : OptionKind::kRows;
            c.skip();
            const std::uint32_t first = c.take_token();
            option.text = b.text_between(first, c.token());
            return option;
        }
        case sql::K_SUPPORT: {
            option.kind = OptionKind::kSupport;
            c.skip();
            const ast::ObjectName name = object_name(b, c.enter());
            option.text = name.base();
            if (name.qualified()) option.text2 = name.parts[name.parts.size() - 2];
            return option;
        }
        case sql::K_PARALLEL:
            option.kind = OptionKind::kParallel;
            c.skip();
            option.text = ident(b, c);
            return option;
        default:
            break;
    }
    option.kind = OptionKind::kSetting;
    auto* set = b.make<ast::SetStatement>(option.location);
    c.skip();
    if (word == sql::K_SET) {
        setting_clause(b, c.enter(), *set);
    } else if (c.accept(sql::K_ALL)) {
        set->set_kind = ast::SetKind::kResetAll;
    } else {
        Cursor name = c.enter();
        set->name = setting_name(b, name);
        set->set_kind = ast::SetKind::kReset;
    }
    option.set = set;
    return option;
}

/// Returns the text of a SQL-standard routine body. RETURN x becomes SELECT x, and the statements of BEGIN ATOMIC ...
/// END are concatenated, each ending in a semicolon.
std::string_view standard_body(BuildContext& b, Cursor c) {
    std::string text;
    auto add_return = [&](Cursor& at) {
        at.accept(sql::K_RETURN);
        const std::uint32_t first = at.take_token();
        text.append("SELECT ").append(b.text_between(first, at.token()));
    };
    if (c.is(sql::K_RETURN)) {
        add_return(c);
        return b.arena().copy(text);
    }
    c.accept(sql::K_BEGIN);
    c.accept(sql::K_ATOMIC);
    while (c.is_rule() || c.is(sql::SEMI)) {
        if (c.accept(sql::SEMI)) continue;
        const std::uint32_t first = c.token();
        Cursor statement = c.enter();
        if (!text.empty()) text += '\n';
        if (statement.is(sql::K_RETURN))
            add_return(statement);
        else
            text += b.text_between(first, c.token());
        text += ';';
    }
    return b.arena().copy(text);
}

}  // namespace

const ast::Statement* create_routine(BuildContext& b, Cursor c) {
    auto* routine = b.make<ast::CreateRoutineStatement>(b.place(c.token()));
    if (c.accept(sql::K_OR)) routine->replace = c.accept(sql::K_REPLACE);
    routine->is_procedure = c.is(sql::K_PROCEDURE);
    c.skip();
    routine->name = object_name(b, c.enter());
    c.accept(sql::LP);
    std::vector<ast::RoutineParameter> parameters;
    for (; !c.accept(sql::RP); c.accept(sql::COMMA))
        parameters.push_back(routine_parameter(b, c.enter()));
    if (c.accept(sql::K_RETURNS)) {
        if (c.accept(sql::K_TABLE)) {
            routine->returns_table = true;
            c.accept(sql::LP);
            for (; !c.accept(sql::RP); c.accept(sql::COMMA)) {
                Cursor column = c.enter();
                ast::RoutineParameter parameter;
                parameter.location = b.place(column.token());
                parameter.name = ident(b, column);
                parameter.mode = ast::ParameterMode::kTable;
                parameter.type = routine_type(b, column.enter());
                parameters.push_back(parameter);
            }
        } else {
            routine->returns = routine_type(b, c.enter());
        }
    }
    routine->parameters = b.list(parameters);
    routine->options = rule_list(b, c, sql::RuleRoutineOption, routine_option);
    for (const ast::RoutineOption& option : routine->options)
        if (option.kind == ast::RoutineOptionKind::kAs)
            routine->body_location = static_cast<int>(
                b.text().find(option.text, static_cast<std::size_t>(routine->location)));
    if (!c.done()) {
        routine->has_standard_body = true;
        routine->standard_body = standard_body(b, c.enter());
    }
    return routine;
}

ast::RoutineParameter routine_parameter(BuildContext& b, Cursor c) {
    ast::RoutineParameter parameter;
    parameter.location = b.place(c.token());
    while (!c.is_rule(sql::RuleRoutineType) && !c.is_rule(sql::RuleTypeName)) {
        if (!c.is_rule(sql::RuleParameterMode)) {
            parameter.name = ident(b, c);
            continue;
        }
        Cursor mode = c.enter();
        parameter.mode = mode.is(sql::K_OUT)        ? ast::ParameterMode::kOut
                         : mode.is(sql::K_INOUT)    ? ast::ParameterMode::kInOut
                         : mode.is(sql::K_VARIADIC) ? ast::ParameterMode::kVariadic
                                                    : ast::ParameterMode::kIn;
        if (mode.accept(sql::K_IN) && !mode.done()) parameter.mode = ast::ParameterMode::kInOut;
    }
    parameter.type = c.is_rule(sql::RuleTypeName) ? ast::RoutineType{type_name(b, c.enter())}
                                                  : routine_type(b, c.enter());
    if (c.done()) return parameter;
    c.skip();
    parameter.default_value = expr_next(b, c);
    return parameter;
}

const ast::Statement* alter_routine(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    const ast::ObjectType type = object_type(c);
    const ast::ObjectReference routine = function_reference(b, c.enter());
    if (c.is_rule(sql::RuleRoutineOption)) {
        auto* alter = b.make<ast::AlterRoutineStatement>(location);
        alter->object_type = type;
        alter->routine = routine;
        alter->options = rule_list(b, c, sql::RuleRoutineOption, routine_option);
        return alter;
    }
    return alter_object(b, type, routine, c, location);
}

ast::AlterDependsStatement* depends_on_extension(BuildContext& b, ast::ObjectType type, Cursor c) {
    auto* depends = b.make<ast::AlterDependsStatement>(b.place(c.token()));
    depends->object_type = type;
    depends->removes = c.is(sql::K_NO);
    while (!c.is_rule()) c.skip();
    depends->extension = ident(b, c);
    return depends;
}

ast::RenameStatement* rename_object(BuildContext& b, ast::ObjectType type,
                                    const ast::ObjectReference& object, Cursor& c, int location) {
    auto* rename = b.make<ast::RenameStatement>(location);
    rename->object_type = type;
    rename->object = object;
    c.accept(sql::K_RENAME);
    c.accept(sql::K_TO);
    rename->new_name = ident(b, c);
    return rename;
}

/// Builds RENAME TO, OWNER TO or SET SCHEMA, which have the same syntax for every object type.
const ast::Statement* alter_object(BuildContext& b, ast::ObjectType type,
                                   const ast::ObjectReference& object, Cursor& c, int location) {
    if (c.is(sql::K_RENAME)) return rename_object(b, type, object, c, location);
    if (c.accept(sql::K_OWNER)) {
        auto* owner = b.make<ast::AlterOwnerStatement>(location);
        owner->object_type = type;
        owner->object = object;
        c.accept(sql::K_TO);
        owner->owner = b.keep(role_spec(b, c.enter()));
        return owner;
    }
    if (!c.accept(sql::K_SET)) {
        ast::AlterDependsStatement* depends = depends_on_extension(b, type, c.enter());
        depends->object = object;
        return depends;
    }
    auto* schema = b.make<ast::AlterObjectSchemaStatement>(location);
    schema->object_type = type;
    schema->object = object;
    c.accept(sql::K_SCHEMA);
    schema->new_schema = ident(b, c);
    return schema;
}

const ast::Statement* create_trigger(BuildContext& b, Cursor c) {
    auto* trigger = b.make<ast::CreateTriggerStatement>(b.place(c.token()));
    if (c.accept(sql::K_OR)) trigger->replace = c.accept(sql::K_REPLACE);
    trigger->is_constraint = c.accept(sql::K_CONSTRAINT);
    c.accept(sql::K_TRIGGER);
    trigger->name = ident(b, c);
    trigger->timing = c.is(sql::K_BEFORE)  ? ast::TriggerTiming::kBefore
                      : c.is(sql::K_AFTER) ? ast::TriggerTiming::kAfter
                                           : ast::TriggerTiming::kInsteadOf;
    c.skip();
    c.accept(sql::K_OF);
    std::set<std::uint32_t> events;
    do {
        Cursor event = c.enter();
        if (!events.insert(b.type(event.token())).second)
            refuse(error(SqlState::kSyntaxError,
                         "duplicate trigger events specified at or near \"{}\"", b.raw(c.token()))
                       .at(b.place(c.token())));
        trigger->events.insert |= event.is(sql::K_INSERT);
        trigger->events.remove |= event.is(sql::K_DELETE);
        trigger->events.truncate |= event.is(sql::K_TRUNCATE);
        if (!event.accept(sql::K_UPDATE)) continue;
        trigger->events.update = true;
        if (event.accept(sql::K_OF)) trigger->columns = identifiers(b, event.enter());
    } while (c.accept(sql::K_OR));
    c.accept(sql::K_ON);
    trigger->table = relation_name(b, c.enter());
    if (c.accept(sql::K_FROM)) trigger->referenced = relation_name(b, c.enter());
    ast::Constraint constraint;
    constraint_attributes(b, c, constraint);
    if (constraint.enforced == false)
        refuse(Error(SqlState::kFeatureNotSupported,
                     "constraint triggers cannot be marked NOT ENFORCED"));
    trigger->deferrable = constraint.deferrable;
    trigger->initially_deferred = constraint.initially_deferred;
    c.accept(sql::K_REFERENCING);
    while (c.is_rule(sql::RuleTransitionTable)) {
        Cursor table = c.enter();
        const bool is_new = table.is(sql::K_NEW);
        table.skip();
        if (table.is(sql::K_ROW))
            refuse(Error(SqlState::kFeatureNotSupported,
                         "ROW variable naming in the REFERENCING "
                         "clause is not supported")
                       .hint("Use OLD TABLE or NEW TABLE for naming transition tables."));
        table.skip();
        table.accept(sql::K_AS);
        (is_new ? trigger->new_table : trigger->old_table) = ident(b, table);
    }
    if (c.accept(sql::K_FOR)) {
        c.accept(sql::K_EACH);
        trigger->each_row = c.is(sql::K_ROW);
        c.skip();
    }
    if (c.accept(sql::K_WHEN)) trigger->when = enclosed_expr(b, c);
    c.accept(sql::K_EXECUTE);
    c.skip();
    trigger->function = object_name(b, c.enter());
    c.accept(sql::LP);
    std::vector<std::string_view> arguments;
    for (; !c.accept(sql::RP); c.accept(sql::COMMA)) {
        Cursor argument = c.enter();
        arguments.push_back(argument.is_rule(sql::RuleSignedNumber)
                                ? b.text_between(argument.token(), c.token())
                                : string_or_ident(b, argument));
    }
    trigger->arguments = b.list(arguments);
    return trigger;
}

const ast::Statement* alter_on_relation(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    const ast::ObjectType type = object_type(c);
    const ast::ObjectReference object = reference_on_relation(b, c);
    return alter_object(b, type, object, c, location);
}

const ast::Statement* create_event_trigger(BuildContext& b, Cursor c) {
    auto* trigger = b.make<ast::CreateEventTriggerStatement>(b.place(c.token()));
    object_type(c);
    trigger->name = ident(b, c);
    c.accept(sql::K_ON);
    trigger->event = ident(b, c);
    std::vector<ast::CreateEventTriggerStatement::Filter> filters;
    while (c.accept(sql::K_WHEN) || c.accept(sql::K_AND)) {
        Cursor filter = c.enter();
        const std::string_view variable = ident(b, filter);
        std::vector<std::string_view> values;
        for (; !filter.done(); filter.skip())
            if (filter.is(sql::STRING)) values.push_back(string_value(b, filter.token()));
        filters.push_back({variable, b.list(values)});
    }
    trigger->filters = b.list(filters);
    c.accept(sql::K_EXECUTE);
    c.skip();
    trigger->function = object_name(b, c.enter());
    return trigger;
}

const ast::Statement* alter_event_trigger(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    const ast::ObjectType kind = object_type(c);
    const ast::ObjectReference trigger = plain_reference(b, c);
    if (!c.is(sql::K_DISABLE) && !c.accept(sql::K_ENABLE))
        return alter_object(b, kind, trigger, c, location);
    auto* alter = b.make<ast::AlterEventTriggerStatement>(location);
    alter->trigger = trigger;
    alter->enabled = c.is(sql::K_DISABLE)   ? 'D'
                     : c.is(sql::K_REPLICA) ? 'R'
                     : c.is(sql::K_ALWAYS)  ? 'A'
                                            : 'O';
    return alter;
}

const ast::Statement* create_language(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    auto* create = b.make<ast::CreateLanguageStatement>(location);
    if (c.accept(sql::K_OR)) create->replace = c.accept(sql::K_REPLACE);
    create->is_trusted = c.accept(sql::K_TRUSTED);
    while (!c.accept(sql::K_LANGUAGE)) c.skip();
    create->name = ident(b, c);
    if (!c.accept(sql::K_HANDLER)) {
        // Without a handler, the statement is another spelling of CREATE EXTENSION, as in PostgreSQL.
        auto* extension = b.make<ast::CreateExtensionStatement>(location);
        extension->name = create->name;
        extension->if_not_exists = create->replace;
        return extension;
    }
    create->handler = object_name(b, c.enter());
    if (c.accept(sql::K_INLINE)) create->inline_handler = object_name(b, c.enter());
    if (c.accept(sql::K_VALIDATOR)) create->validator = object_name(b, c.enter());
    return create;
}

const ast::Statement* alter_language(BuildContext& b, Cursor c) {
    const int location = b.place(c.token());
    while (!c.accept(sql::K_LANGUAGE)) c.skip();
    const ast::ObjectReference language = plain_reference(b, c);
    return alter_object(b, ast::ObjectType::kLanguage, language, c, location);
}

}  // namespace aerolith::build
