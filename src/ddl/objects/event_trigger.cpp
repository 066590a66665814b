#include "ddl/access/authorize.h"
#include "ddl/command_tag.h"
#include "ddl/handlers.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "functions/text/text_functions.h"
#include "parser/ast/trigger.h"
#include "types/type_info.h"

/// CREATE and ALTER EVENT TRIGGER; features/event_triggers fires them.
namespace aerolith {
namespace {

Result<std::vector<std::string>> tags_of(const ast::CreateEventTriggerStatement& statement) {
    std::vector<std::string> tags;
    for (const auto& filter : statement.filters) {
        if (filter.variable != "tag")
            return error(SqlState::kSyntaxError, "unrecognized filter variable \"{}\"",
                         filter.variable);
        if (!tags.empty())
            return Error(SqlState::kSyntaxError,
                         "filter variable \"tag\" specified more than once");
        for (std::string_view value : filter.values) {
            std::string& tag = tags.emplace_back();
            upper_text(value, tag);
            if (statement.event == "table_rewrite" && tag != "ALTER TABLE" && tag != "ALTER TYPE" &&
                tag != "ALTER MATERIALIZED VIEW")
                return error(SqlState::kFeatureNotSupported,
                             "event triggers are not supported for {}", value);
            if (is_event_tag(tag)) continue;
            for (std::string_view object : {" DATABASE", " ROLE", " TABLESPACE", " EVENT TRIGGER"})
                if (tag.ends_with(object))
                    return error(SqlState::kFeatureNotSupported,
                                 "event triggers are not supported for {}", value);
            return error(SqlState::kSyntaxError,
                         "filter value \"{}\" not recognized for filter variable \"tag\"", value);
        }
    }
    return tags;
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<EventTriggerDescriptor>) {
    return {{ast::ObjectType::kEventTrigger, "EVENT TRIGGER", EventTriggerDescriptor::kWords,
             find_in_database<EventTriggerDescriptor>}};
}

Result<std::string> execute_create_event_trigger(const ast::CreateEventTriggerStatement& statement,
                                                 StatementContext& context) {
    TRY(require_superuser("create", "event trigger", statement.name, context));
    EventTriggerDescriptor trigger;
    trigger.name = statement.name;
    trigger.owner = context.current_role();
    trigger.event = statement.event;
    if (trigger.event != "ddl_command_start" && trigger.event != "ddl_command_end" &&
        trigger.event != "sql_drop" && trigger.event != "login" && trigger.event != "table_rewrite")
        return error(SqlState::kSyntaxError, "unrecognized event name \"{}\"", trigger.event);
    if (trigger.event == "login" && !statement.filters.empty())
        return Error(SqlState::kFeatureNotSupported,
                     "tag filtering is not supported for login event triggers");
    trigger.tags = TRY(tags_of(statement));
    const ScalarFunction* function =
        TRY(exact_function(QualifiedName(statement.function), {}, context));
    if (type_info(function->signature.result).name != "event_trigger")
        return error(SqlState::kInvalidObjectDefinition,
                     "function {} must return type event_trigger",
                     written_name(statement.function));
    trigger.function = function->spec->oid;
    if (!TRY(put_new_object(trigger, context)))
        return duplicate_object("event trigger", trigger.name);
    return std::string("CREATE EVENT TRIGGER");
}

Result<std::string> execute_alter_event_trigger(const ast::AlterEventTriggerStatement& statement,
                                                StatementContext& context) {
    auto changed = TRY(get_owned<EventTriggerDescriptor>(ast::ObjectType::kEventTrigger,
                                                         statement.trigger, context));
    changed.enabled = statement.enabled;
    TRY(context.save(changed));
    return alter_tag(ast::ObjectType::kEventTrigger);
}

}  // namespace aerolith
