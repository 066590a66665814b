#include "ddl/extensions/extension.h"

#include "ddl/access/authorize.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/names.h"

namespace aerolith {

bool has_plpgsql(CatalogView& context) {
    return context.catalog().find_database(context.database_name())->plpgsql.has_value();
}

Status put_plpgsql(std::optional<std::string> comment, StatementContext& context) {
    if (!is_superuser(context))
        return error(SqlState::kInsufficientPrivilege, "must be owner of extension {}",
                     kPlpgsqlName);
    DatabaseDescriptor changed = *context.catalog().find_database(context.database_name());
    if (changed.plpgsql == comment) return {};
    changed.plpgsql = std::move(comment);
    return context.save(changed);
}

const std::vector<ExtensionDescriptor>& extensions_of(CatalogView& context) {
    return context.catalog().databases().at(context.database())->extensions;
}

const ExtensionDescriptor* find_extension(std::string_view name, CatalogView& context) {
    for (const ExtensionDescriptor& extension : extensions_of(context))
        if (extension.name == name) return &extension;
    return nullptr;
}

const ExtensionDescriptor* extension_of_member(Oid object, CatalogView& context) {
    for (const ExtensionDescriptor& extension : extensions_of(context))
        if (std::ranges::count(extension.members, object) > 0) return &extension;
    return nullptr;
}

bool has_extension(std::string_view name, CatalogView& context) {
    return name == kPlpgsqlName ? has_plpgsql(context) : find_extension(name, context) != nullptr;
}

Result<ExtensionDescriptor> owned_extension(std::string_view name, StatementContext& context) {
    const ExtensionDescriptor* found = find_extension(name, context);
    if (!found) return undefined_object("extension", name);
    TRY(require_owner(found->owner, "extension", name, context));
    return *found;
}

Status put_extensions(std::vector<ExtensionDescriptor> extensions, StatementContext& context) {
    DatabaseDescriptor database = *context.catalog().databases().at(context.database());
    database.extensions = std::move(extensions);
    return context.save(database);
}

Status put_extension(const ExtensionDescriptor& extension, StatementContext& context) {
    std::vector<ExtensionDescriptor> all = extensions_of(context);
    const auto found = std::ranges::find(all, extension.oid, &ExtensionDescriptor::oid);
    (found == all.end() ? all.emplace_back() : *found) = extension;
    return put_extensions(std::move(all), context);
}

Status drop_extensions(const ast::DropStatement& statement, StatementContext& context) {
    std::vector<ExtensionDescriptor> dropped;
    for (const ast::ObjectReference& object : statement.objects) {
        const std::string_view name = object.name.base();
        if (statement.if_exists && !has_extension(name, context))
            skip_notice("extension", name, context);
        else if (name == kPlpgsqlName && has_plpgsql(context))
            TRY(put_plpgsql(std::nullopt, context));
        else
            dropped.push_back(TRY(owned_extension(name, context)));
    }
    DropPlan plan(context);
    for (const ExtensionDescriptor& extension : dropped) plan.add_extension(extension);
    TRY(plan.check_dependents(statement.behavior == ast::DropBehavior::kCascade,
                              dropped.size() == 1 ? "extension " + dropped[0].name : ""));
    return plan.execute();
}

Status comment_on_extension(std::string_view name, std::string text, StatementContext& context) {
    if (name == kPlpgsqlName && has_plpgsql(context)) return put_plpgsql(std::move(text), context);
    ExtensionDescriptor extension = TRY(owned_extension(name, context));
    extension.comment = std::move(text);
    return put_extension(extension, context);
}

}  // namespace aerolith
