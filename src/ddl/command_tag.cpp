#include "ddl/command_tag.h"

#include "ddl/objects/object_kind.h"
#include "parser/ast/all.h"

namespace aerolith {
namespace {

using ast::ObjectType;

/// The keywords of object types that belong to one database and have no ObjectKind.
constexpr std::pair<ObjectType, std::string_view> kObjectWords[] = {
    {ObjectType::kExtension, "EXTENSION"},
    {ObjectType::kForeignTable, "FOREIGN TABLE"},
    {ObjectType::kIndex, "INDEX"},
    {ObjectType::kLargeObject, "LARGE OBJECT"},
    {ObjectType::kMaterializedView, "MATERIALIZED VIEW"},
    {ObjectType::kPropertyGraph, "PROPERTY GRAPH"},
    {ObjectType::kSchema, "SCHEMA"},
    {ObjectType::kSequence, "SEQUENCE"},
    {ObjectType::kTable, "TABLE"},
    {ObjectType::kView, "VIEW"},
};

/// Tags that depend only on the statement kind.
constexpr std::pair<ast::StatementKind, std::string_view> kFixedTags[] = {
#define AEROLITH_HANDLER(kind, function, tag) {ast::StatementKind::k##kind, tag},
#include "ddl/handlers.def"
#undef AEROLITH_HANDLER
    {ast::StatementKind::kCreateModel, "CREATE MODEL"},
    {ast::StatementKind::kReindex, "REINDEX"},
    {ast::StatementKind::kCreateSubscription, "CREATE SUBSCRIPTION"},
    {ast::StatementKind::kAlterSubscription, "ALTER SUBSCRIPTION"},
    {ast::StatementKind::kDropSubscription, "DROP SUBSCRIPTION"},
};

constexpr std::string_view kOtherTags[] = {
    "ALTER DEFAULT PRIVILEGES",  "COMMENT", "CREATE TABLE AS", "DROP OWNED", "GRANT",
    "REFRESH MATERIALIZED VIEW", "REINDEX", "REVOKE",          "SELECT INTO"};

/// Commands on shared objects and on event triggers themselves do not fire event triggers.
bool has_events(ObjectType type) {
    return type != ObjectType::kDatabase && type != ObjectType::kRole &&
           type != ObjectType::kTablespace && type != ObjectType::kEventTrigger &&
           type != ObjectType::kParameter;
}

std::string tag_of(std::string_view verb, ObjectType type) {
    return has_events(type) ? std::string(verb) + " " + std::string(object_words(type)) : "";
}

}  // namespace

std::string_view object_words(ObjectType type) {
    for (const auto& [each, words] : kObjectWords)
        if (each == type) return words;
    const ObjectKind* kind = find_object_kind(type);
    return kind ? kind->keywords : std::string_view();
}

std::string event_tag(const ast::Statement& statement) {
    for (const auto& [kind, tag] : kFixedTags)
        if (kind == statement.kind && !tag.empty()) return std::string(tag);
    if (const auto* create = statement.try_as<ast::CreateTableStatement>())
        return create->server.empty() ? "CREATE TABLE" : "CREATE FOREIGN TABLE";
    if (const auto* drop = statement.try_as<ast::DropStatement>())
        return tag_of("DROP", drop->object_type);
    if (const auto* alter = statement.try_as<ast::AlterTableStatement>())
        return tag_of("ALTER", alter->object_type);
    if (const auto* alter = statement.try_as<ast::AlterRoutineStatement>())
        return tag_of("ALTER", alter->object_type);
    if (const auto* alter = statement.try_as<ast::AlterDependsStatement>())
        return tag_of("ALTER", alter->object_type);
    if (const auto* alter = statement.try_as<ast::AlterOwnerStatement>())
        return tag_of("ALTER", alter->object_type);
    if (const auto* alter = statement.try_as<ast::AlterObjectSchemaStatement>())
        return tag_of("ALTER", alter->object_type);
    if (const auto* alter = statement.try_as<ast::AlterTypeStatement>())
        return alter->is_domain ? "ALTER DOMAIN" : "ALTER TYPE";
    if (const auto* rename = statement.try_as<ast::RenameStatement>()) {
        const bool is_part = rename->object_type == ObjectType::kColumn ||
                             rename->object_type == ObjectType::kTableConstraint;
        return tag_of("ALTER", is_part ? rename->relation_type : rename->object_type);
    }
    if (const auto* create = statement.try_as<ast::CreateRoutineStatement>())
        return create->is_procedure ? "CREATE PROCEDURE" : "CREATE FUNCTION";
    if (const auto* create = statement.try_as<ast::CreateTableAsStatement>()) {
        if (create->materialized_view) return "CREATE MATERIALIZED VIEW";
        // SELECT INTO is the only form that begins with its query.
        return create->location == create->query->location ? "SELECT INTO" : "CREATE TABLE AS";
    }
    if (const auto* search = statement.try_as<ast::TextSearchStatement>())
        return tag_of(
            search->change == ast::TextSearchStatement::Change::kCreate ? "CREATE" : "ALTER",
            search->object_type);
    if (const auto* policy = statement.try_as<ast::PolicyStatement>())
        return policy->is_new ? "CREATE POLICY" : "ALTER POLICY";
    if (const auto* owned = statement.try_as<ast::OwnedStatement>())
        return owned->reassigns ? "" : "DROP OWNED";
    if (const auto* comment = statement.try_as<ast::CommentStatement>())
        return has_events(comment->object_type) ? "COMMENT" : "";
    const auto* grant = statement.try_as<ast::GrantStatement>();
    if (!grant || !has_events(grant->object_type)) return "";
    if (grant->target == ast::GrantTarget::kDefaults) return "ALTER DEFAULT PRIVILEGES";
    return grant->is_grant ? "GRANT" : "REVOKE";
}

bool is_event_tag(std::string_view tag) {
    for (std::string_view verb : {"CREATE", "ALTER", "DROP"}) {
        for (const auto& [type, words] : kObjectWords)
            if (tag == tag_of(verb, type)) return true;
        for (const ObjectKind& kind : object_kinds())
            if (has_events(kind.type) && tag == tag_of(verb, kind.type)) return true;
    }
    return std::ranges::count(kOtherTags, tag) > 0;
}

}  // namespace aerolith
