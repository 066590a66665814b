#include "ddl/extensions/extension.h"

#include "ddl/access/authorize.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/extensions/extension_members.h"
#include "extensions/available_extensions.h"
#include "parser/ast/create_extension.h"

namespace aerolith {
namespace {

constexpr std::string_view kPlpgsql = "plpgsql";

Error no_such_extension(std::string_view name) {
    return error(SqlState::kUndefinedObject, "extension \"{}\" does not exist", name);
}

Status put_plpgsql(std::optional<std::string> comment, StatementContext& context) {
    DatabaseDescriptor changed = *context.catalog().find_database(context.database_name());
    if (changed.plpgsql == comment) return {};
    changed.plpgsql = std::move(comment);
    TRY(context.store().put(changed));
    return context.catalog_changed();
}

Status require_superuser(StatementContext& context) {
    if (authority_of(context).is_superuser(context.current_role())) return {};
    return error(SqlState::kInsufficientPrivilege, "must be owner of extension {}", kPlpgsql);
}

Status require_owner(const ExtensionDescriptor& extension, StatementContext& context) {
    if (authority_of(context).owns(context.current_role(), extension.owner)) return {};
    return error(SqlState::kInsufficientPrivilege, "must be owner of extension {}", extension.name);
}

Status install(const AvailableExtension& source, std::string_view schema,
               StatementContext& context) {
    // The other extensions are trusted, as in PostgreSQL.
    if (source.name == "pg_stat_statements" &&
        !authority_of(context).is_superuser(context.current_role()))
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied to create extension \"{}\"", source.name)
            .hint("Must be superuser to create this extension.");
    const DatabaseDescriptor& database = *context.catalog().databases().at(context.database());
    if (!(authority_of(context).on(context.current_role(), database) & privilege::kCreate))
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied to create extension \"{}\"", source.name)
            .hint("Must have CREATE privilege on current database to create this extension.");
    ast::RelationName name;
    name.schema = schema;
    name.name = source.name;
    if (schema.starts_with("pg_")) return not_supported("an extension in a system schema");
    std::vector<ExtensionDescriptor> all = extensions_of(context);
    ExtensionDescriptor& made = all.emplace_back();
    made.oid = TRY(context.new_oid());
    made.name = source.name;
    made.schema = TRY(creation_schema(name, context));
    made.owner = context.current_role();
    made.comment = source.comment;
    made.members = TRY(put_members(source, made.schema, context));
    return put_extensions(std::move(all), context);
}

}  // namespace

bool has_plpgsql(CatalogView& context) {
    return context.catalog().find_database(context.database_name())->plpgsql.has_value();
}

std::vector<ExtensionDescriptor> extensions_of(CatalogView& context) {
    return context.catalog().databases().at(context.database())->extensions;
}

Status put_extensions(std::vector<ExtensionDescriptor> extensions, StatementContext& context) {
    DatabaseDescriptor database = *context.catalog().databases().at(context.database());
    database.extensions = std::move(extensions);
    TRY(context.store().put(database));
    return context.catalog_changed();
}

Status check_not_of_extension(Oid object, std::string_view described, StatementContext& context) {
    for (const ExtensionDescriptor& extension : extensions_of(context))
        if (std::ranges::count(extension.members, object) > 0)
            return error(SqlState::kDependentObjectsStillExist,
                         "cannot drop {} because extension {} requires it", described,
                         extension.name)
                .hint(fmt::format("You can drop extension {} instead.", extension.name));
    return {};
}

Result<std::string> execute_create_extension(const ast::Statement& syntax,
                                             StatementContext& context) {
    const auto& statement = syntax.as<ast::CreateExtensionStatement>();
    const std::string tag = "CREATE EXTENSION";
    const std::vector<AvailableExtension> available = available_extensions();
    const auto source = std::ranges::find(available, statement.name, &AvailableExtension::name);
    const bool is_language = statement.name == kPlpgsql;
    if (!is_language && source == available.end()) {
        return error(SqlState::kFeatureNotSupported, "extension \"{}\" is not available",
                     statement.name)
            .hint("Query pg_available_extensions to list the available extensions.");
    }
    if (is_language ? has_plpgsql(context)
                    : std::ranges::count(extensions_of(context), statement.name,
                                         &ExtensionDescriptor::name) > 0) {
        if (!statement.if_not_exists) {
            return error(SqlState::kDuplicateObject, "extension \"{}\" already exists",
                         statement.name);
        }
        context.notice(Severity::kNotice,
                       fmt::format("extension \"{}\" already exists, skipping", statement.name));
        return tag;
    }
    if (is_language && !statement.schema.empty() && statement.schema != "pg_catalog") {
        return error(SqlState::kFeatureNotSupported,
                     "extension \"{}\" must be installed in schema \"pg_catalog\"", kPlpgsql);
    }
    if (!statement.version.empty() &&
        statement.version != (is_language ? "1.0" : source->version)) {
        return error(SqlState::kInvalidParameterValue,
                     "extension \"{}\" has no installation script nor update path for version "
                     "\"{}\"",
                     statement.name, statement.version);
    }
    if (!is_language) {
        TRY(install(*source, statement.schema, context));
        return tag;
    }
    TRY(require_superuser(context));
    TRY(put_plpgsql(DatabaseDescriptor().plpgsql, context));
    return tag;
}

Status drop_extension(std::string_view name, bool if_exists, bool cascade,
                      StatementContext& context) {
    std::vector<ExtensionDescriptor> all = extensions_of(context);
    if (const auto found = std::ranges::find(all, name, &ExtensionDescriptor::name);
        found != all.end()) {
        TRY(require_owner(*found, context));
        DropPlan plan(context);
        for (Oid member : found->members) {
            if (const RelationPtr view = context.catalog().relation(member))
                plan.add_relation(view);
            else if (context.catalog().catalog_of(member))
                plan.add_object(object_of(member, context));
        }
        TRY(plan.check_dependents(cascade, "extension " + found->name));
        all.erase(found);
        TRY(put_extensions(std::move(all), context));
        return plan.execute();
    }
    if (name != kPlpgsql || !has_plpgsql(context)) {
        if (!if_exists) return no_such_extension(name);
        context.notice(Severity::kNotice,
                       fmt::format("extension \"{}\" does not exist, skipping", name));
        return {};
    }
    TRY(require_superuser(context));
    return put_plpgsql(std::nullopt, context);
}

Status move_extension(std::string_view name, Oid schema, StatementContext& context) {
    if (name == kPlpgsql && has_plpgsql(context))
        return error(SqlState::kFeatureNotSupported, "extension \"{}\" does not support SET SCHEMA",
                     name);
    std::vector<ExtensionDescriptor> all = extensions_of(context);
    const auto found = std::ranges::find(all, name, &ExtensionDescriptor::name);
    if (found == all.end()) return no_such_extension(name);
    TRY(require_owner(*found, context));
    if (found->schema == schema) return {};
    if (context.catalog().schema(schema)->name.starts_with("pg_"))
        return not_supported("an extension in a system schema");
    TRY(move_members(*found, schema, context));
    found->schema = schema;
    return put_extensions(std::move(all), context);
}

Status comment_on_extension(std::string_view name, std::string text, StatementContext& context) {
    std::vector<ExtensionDescriptor> all = extensions_of(context);
    if (const auto found = std::ranges::find(all, name, &ExtensionDescriptor::name);
        found != all.end()) {
        TRY(require_owner(*found, context));
        found->comment = std::move(text);
        return put_extensions(std::move(all), context);
    }
    if (name != kPlpgsql || !has_plpgsql(context)) return no_such_extension(name);
    TRY(require_superuser(context));
    return put_plpgsql(std::move(text), context);
}

}  // namespace aerolith
