#include <set>

#include "parser/build/tree_builder.h"

/// Functions, procedures and triggers.
namespace aerolith::build {

using OptionKind = ast::RoutineOptionKind;

const ast::Statement* TreeBuilder::create_routine(Cursor c) {
    auto* routine = make<ast::CreateRoutineStatement>(place(c.token()));
    if (c.accept(sql::K_OR)) routine->replace = c.accept(sql::K_REPLACE);
    routine->is_procedure = c.is(sql::K_PROCEDURE);
    c.skip();
    routine->name = object_name(c.enter());
    c.accept(sql::LP);
    std::vector<ast::RoutineParameter> parameters;
    for (; !c.accept(sql::RP); c.accept(sql::COMMA))
        parameters.push_back(routine_parameter(c.enter()));
    if (c.accept(sql::K_RETURNS)) {
        if (c.accept(sql::K_TABLE)) {
            routine->returns_table = true;
            c.accept(sql::LP);
            for (; !c.accept(sql::RP); c.accept(sql::COMMA)) {
                Cursor column = c.enter();
                ast::RoutineParameter parameter;
                parameter.location = place(column.token());
                parameter.name = ident(column);
                parameter.mode = ast::ParameterMode::kTable;
                parameter.type = routine_type(column.enter());
                parameters.push_back(parameter);
            }
        } else {
            routine->returns = routine_type(c.enter());
        }
    }
    routine->parameters = list(parameters);
    std::vector<ast::RoutineOption> options;
    while (c.is_rule(sql::RuleRoutineOption)) options.push_back(routine_option(c.enter()));
    routine->options = list(options);
    for (const ast::RoutineOption& option : options)
        if (option.kind == ast::RoutineOptionKind::kAs)
            routine->body_location = static_cast<int>(
                text_.find(option.text, static_cast<std::size_t>(routine->location)));
    if (!c.done()) {
        routine->has_standard_body = true;
        routine->standard_body = standard_body(c.enter());
    }
    return routine;
}

ast::RoutineType TreeBuilder::routine_type(Cursor c) {
    ast::RoutineType type;
    type.name = type_name(c.enter());
    type.is_reference = !c.done();
    return type;
}

ast::RoutineParameter TreeBuilder::routine_parameter(Cursor c) {
    ast::RoutineParameter parameter;
    parameter.location = place(c.token());
    while (!c.is_rule(sql::RuleRoutineType) && !c.is_rule(sql::RuleTypeName)) {
        if (!c.is_rule(sql::RuleParameterMode)) {
            parameter.name = ident(c);
            continue;
        }
        Cursor mode = c.enter();
        parameter.mode = mode.is(sql::K_OUT)        ? ast::ParameterMode::kOut
                         : mode.is(sql::K_INOUT)    ? ast::ParameterMode::kInOut
                         : mode.is(sql::K_VARIADIC) ? ast::ParameterMode::kVariadic
                                                    : ast::ParameterMode::kIn;
        if (mode.accept(sql::K_IN) && !mode.done()) parameter.mode = ast::ParameterMode::kInOut;
    }
    parameter.type = c.is_rule(sql::RuleTypeName) ? ast::RoutineType{type_name(c.enter())}
                                                  : routine_type(c.enter());
    if (c.done()) return parameter;
    c.skip();
    parameter.default_value = expr_next(c);
    return parameter;
}

ast::RoutineOption TreeBuilder::routine_option(Cursor c) {
    ast::RoutineOption option;
    option.location = place(c.token());
    std::uint32_t word = c.symbol();
    auto text_at = [&](Cursor& at) {
        return at.is(sql::STRING) ? string_value(at.token()) : ident(at);
    };
    switch (word) {
        case sql::K_AS:
            c.skip();
            option.text = string_value(c.token());
            c.skip();
            if (c.accept(sql::COMMA)) option.text2 = string_value(c.token());
            return option;
        case sql::K_LANGUAGE:
            option.kind = OptionKind::kLanguage;
            c.skip();
            option.text = text_at(c);
            return option;
        case sql::K_TRANSFORM:
            option.kind = OptionKind::kTransform;
            return option;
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
            const std::uint32_t first = c.token();
            c.skip();
            option.text = text_between(first, c.token());
            return option;
        }
        case sql::K_SUPPORT:
            option.kind = OptionKind::kSupport;
            return option;
        case sql::K_PARALLEL:
            option.kind = OptionKind::kParallel;
            c.skip();
            option.text = ident(c);
            return option;
        default:
            break;
    }
    option.kind = OptionKind::kSetting;
    auto* set = make<ast::SetStatement>(option.location);
    c.skip();
    if (word == sql::K_SET) {
        setting_clause(c.enter(), *set);
    } else if (c.accept(sql::K_ALL)) {
        set->set_kind = ast::SetKind::kResetAll;
    } else {
        Cursor name = c.enter();
        set->name = setting_name(name);
        set->set_kind = ast::SetKind::kReset;
    }
    option.set = set;
    return option;
}

/// Returns the text of a SQL-standard routine body. RETURN x becomes SELECT x, and the statements of BEGIN ATOMIC ...
/// END are concatenated, each ending in a semicolon.
std::string_view TreeBuilder::standard_body(Cursor c) {
    std::string text;
    auto add_return = [&](Cursor& at) {
        at.accept(sql::K_RETURN);
        const std::uint32_t first = at.token();
        at.skip();
        text.append("SELECT ").append(text_between(first, at.token()));
    };
    if (c.is(sql::K_RETURN)) {
        add_return(c);
        return arena_.copy(text);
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
            text += text_between(first, c.token());
        text += ';';
    }
    return arena_.copy(text);
}

const ast::Statement* TreeBuilder::alter_routine(Cursor c) {
    const int location = place(c.token());
    const ast::ObjectType type = object_type(c);
    const ast::ObjectReference routine = function_reference(c.enter());
    if (c.is_rule(sql::RuleRoutineOption)) {
        auto* alter = make<ast::AlterRoutineStatement>(location);
        alter->object_type = type;
        alter->routine = routine;
        std::vector<ast::RoutineOption> options;
        while (c.is_rule(sql::RuleRoutineOption)) options.push_back(routine_option(c.enter()));
        alter->options = list(options);
        return alter;
    }
    return alter_object(type, routine, c, location);
}

/// Builds RENAME TO, OWNER TO or SET SCHEMA, which have the same syntax for every object type.
const ast::Statement* TreeBuilder::alter_object(ast::ObjectType type,
                                                const ast::ObjectReference& object, Cursor& c,
                                                int location) {
    if (c.accept(sql::K_RENAME)) {
        auto* rename = make<ast::RenameStatement>(location);
        rename->object_type = type;
        rename->object = object;
        c.accept(sql::K_TO);
        rename->new_name = ident(c);
        return rename;
    }
    if (c.accept(sql::K_OWNER)) {
        auto* owner = make<ast::AlterOwnerStatement>(location);
        owner->object_type = type;
        owner->object = object;
        c.accept(sql::K_TO);
        owner->owner = keep(role_spec(c.enter()));
        return owner;
    }
    if (!c.accept(sql::K_SET)) refuse(not_supported("DEPENDS ON EXTENSION", place(c.token())));
    auto* schema = make<ast::AlterObjectSchemaStatement>(location);
    schema->object_type = type;
    schema->object = object;
    c.accept(sql::K_SCHEMA);
    schema->new_schema = ident(c);
    return schema;
}

const ast::Statement* TreeBuilder::create_trigger(Cursor c) {
    auto* trigger = make<ast::CreateTriggerStatement>(place(c.token()));
    if (c.accept(sql::K_OR)) trigger->replace = c.accept(sql::K_REPLACE);
    trigger->is_constraint = c.accept(sql::K_CONSTRAINT);
    c.accept(sql::K_TRIGGER);
    trigger->name = ident(c);
    trigger->timing = c.is(sql::K_BEFORE)  ? ast::TriggerTiming::kBefore
                      : c.is(sql::K_AFTER) ? ast::TriggerTiming::kAfter
                                           : ast::TriggerTiming::kInsteadOf;
    c.skip();
    c.accept(sql::K_OF);
    std::set<std::uint32_t> events;
    do {
        Cursor event = c.enter();
        if (!events.insert(type(event.token())).second)
            refuse(error(SqlState::kSyntaxError,
                         "duplicate trigger events specified at or near \"{}\"", raw(c.token()))
                       .at(place(c.token())));
        trigger->events.insert |= event.is(sql::K_INSERT);
        trigger->events.remove |= event.is(sql::K_DELETE);
        trigger->events.truncate |= event.is(sql::K_TRUNCATE);
        if (!event.accept(sql::K_UPDATE)) continue;
        trigger->events.update = true;
        if (event.accept(sql::K_OF)) trigger->columns = identifiers(event.enter());
    } while (c.accept(sql::K_OR));
    c.accept(sql::K_ON);
    trigger->table = relation_name(c.enter());
    if (c.accept(sql::K_FROM)) trigger->referenced = relation_name(c.enter());
    ast::Constraint constraint;
    constraint_attributes(c, constraint);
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
        (is_new ? trigger->new_table : trigger->old_table) = ident(table);
    }
    if (c.accept(sql::K_FOR)) {
        c.accept(sql::K_EACH);
        trigger->each_row = c.is(sql::K_ROW);
        c.skip();
    }
    if (c.accept(sql::K_WHEN)) {
        c.accept(sql::LP);
        const std::uint32_t first = c.token();
        trigger->when = expr_next(c);
        trigger->when_text = text_between(first, c.token());
        c.accept(sql::RP);
    }
    c.accept(sql::K_EXECUTE);
    c.skip();
    trigger->function = object_name(c.enter());
    c.accept(sql::LP);
    std::vector<std::string_view> arguments;
    for (; !c.accept(sql::RP); c.accept(sql::COMMA)) {
        Cursor argument = c.enter();
        if (argument.is(sql::STRING)) {
            arguments.push_back(string_value(argument.token()));
        } else {
            const std::uint32_t first = argument.token();
            arguments.push_back(text_between(first, c.token()));
        }
    }
    trigger->arguments = list(arguments);
    return trigger;
}

const ast::Statement* TreeBuilder::alter_trigger(Cursor c) {
    const int location = place(c.token());
    c.accept(sql::K_TRIGGER);
    ast::ObjectReference trigger;
    trigger.location = place(c.token());
    trigger.name = plain_name(ident(c), trigger.location);
    c.accept(sql::K_ON);
    trigger.on = relation_name(c.enter());
    return alter_object(ast::ObjectType::kTrigger, trigger, c, location);
}

const ast::Statement* TreeBuilder::create_event_trigger(Cursor c) {
    auto* trigger = make<ast::CreateEventTriggerStatement>(place(c.token()));
    object_type(c);
    trigger->name = ident(c);
    c.accept(sql::K_ON);
    trigger->event = ident(c);
    std::vector<ast::CreateEventTriggerStatement::Filter> filters;
    while (c.accept(sql::K_WHEN) || c.accept(sql::K_AND)) {
        Cursor filter = c.enter();
        const std::string_view variable = ident(filter);
        std::vector<std::string_view> values;
        for (; !filter.done(); filter.skip())
            if (filter.is(sql::STRING)) values.push_back(string_value(filter.token()));
        filters.push_back({variable, list(values)});
    }
    trigger->filters = list(filters);
    c.accept(sql::K_EXECUTE);
    c.skip();
    trigger->function = object_name(c.enter());
    return trigger;
}

const ast::Statement* TreeBuilder::alter_event_trigger(Cursor c) {
    const int location = place(c.token());
    const ast::ObjectType kind = object_type(c);
    ast::ObjectReference trigger;
    trigger.location = place(c.token());
    trigger.name = plain_name(ident(c), trigger.location);
    if (!c.is(sql::K_DISABLE) && !c.accept(sql::K_ENABLE))
        return alter_object(kind, trigger, c, location);
    auto* alter = make<ast::AlterEventTriggerStatement>(location);
    alter->trigger = trigger;
    alter->enabled = c.is(sql::K_DISABLE)   ? 'D'
                     : c.is(sql::K_REPLICA) ? 'R'
                     : c.is(sql::K_ALWAYS)  ? 'A'
                                            : 'O';
    return alter;
}

}  // namespace aerolith::build
