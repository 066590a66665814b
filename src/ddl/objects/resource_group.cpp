#include "ddl/objects/resource_group.h"

#include <boost/algorithm/string/case_conv.hpp>

#include "catalog/resource_groups.h"
#include "ddl/access/authorize.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/errors.h"
#include "ddl/handlers.h"
#include "ddl/objects/object_kind.h"
#include "ddl/tables/storage_clauses.h"
#include "functions/text/text_functions.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

using GroupStatement = ast::ResourceGroupStatement;
using ResourceGroupPtr = std::shared_ptr<const ResourceGroupDescriptor>;

std::string_view resource_group_verb(const GroupStatement& statement) {
    if (statement.action == GroupStatement::Action::kCreate) return "create";
    return statement.action == GroupStatement::Action::kDrop ? "drop" : "alter";
}

ResourceGroupPtr find_resource_group(std::string_view name, StatementContext& context) {
    return context.catalog().objects<ResourceGroupDescriptor>().find(kInvalidOid, name);
}

Status check_resource_group_name(std::string_view name) {
    if (name != "none" && name != kDefaultResourceGroup) return {};
    return error(SqlState::kReservedName, "resource group name \"{}\" is reserved", name)
        .hint("To limit the roles without a group, use ALTER RESOURCE GROUP default SET (...).");
}

Result<const ResourceOption*> find_resource_option(const ast::Option& given) {
    std::vector<std::string_view> names;
    for (const ResourceOption& option : resource_options()) {
        if (option.name == given.name && given.name_space.empty()) return &option;
        names.push_back(option.name);
    }
    return error(SqlState::kInvalidParameterValue, "unrecognized resource group option \"{}{}{}\"",
                 given.name_space, given.name_space.empty() ? "" : ".", given.name)
        .hint(fmt::format("The options are {}.", fmt::join(names, ", ")))
        .at(given.location);
}

Status apply_resource_options(const GroupStatement& statement, ResourceGroupDescriptor& group) {
    const bool resets = statement.action == GroupStatement::Action::kReset;
    if (resets) TRY(check_reset(statement.options));
    std::set<std::string_view> seen;
    for (const ast::Option& given : statement.options) {
        const ResourceOption& option = *TRY(find_resource_option(given));
        if (!seen.insert(option.name).second) return conflicting_options().at(given.location);
        const std::int64_t value =
            resets ? option.default_value : TRY(option.parse(option_text(given)));
        erase_option(group.options, option.name);
        if (value != option.default_value)
            group.options.push_back(fmt::format("{}={}", option.name, option.print(value)));
    }
    return {};
}

Status create_resource_group(const GroupStatement& statement, StatementContext& context) {
    ResourceGroupDescriptor group;
    group.name = statement.name;
    TRY(apply_resource_options(statement, group));
    if (TRY(put_new_object(group, context))) return {};
    return report_existing(group.kWords, group.name, statement.is_conditional, context);
}

/// Waits for the transactions that assign members, and blocks later ones. The name can denote another group after the
/// wait. Returns nullptr if there is no such group.
Result<ResourceGroupPtr> lock_resource_group(std::string_view name, StatementContext& context) {
    for (Oid locked = kInvalidOid;;) {
        ResourceGroupPtr group = find_resource_group(name, context);
        if (!group || group->oid == locked) return group;
        locked = group->oid;
        TRY(context.transaction().lock_object(LockClass::kObject, group->kCatalog, locked,
                                              RelationLockMode::kAccessExclusive));
        TRY(context.storage().transactions().catch_up(context.cancel_token()));
        TRY(context.refresh_catalog());
    }
}

Status rename_resource_group(ResourceGroupDescriptor group, std::string_view name,
                             StatementContext& context) {
    TRY(check_resource_group_name(name));
    CatalogStore& store = context.store();
    if (name == group.name || !TRY(store.claim_name(class_of(group), kInvalidOid, name, group.oid)))
        return duplicate_object(group.kWords, name);
    TRY(store.release_name(class_of(group), kInvalidOid, group.name));
    const auto follow = [&](std::vector<std::string>& settings) {
        const bool is_member = resource_group_in(settings) == group.name;
        if (is_member) set_resource_group_in(settings, name);
        return is_member;
    };
    for (const auto& [oid, known] : context.catalog().roles()) {
        RoleDescriptor role = *known;
        bool has_changed = false;
        for (RoleSettings& entry : role.settings) has_changed |= follow(entry.settings);
        if (has_changed) TRY(store.put(role));
    }
    for (const auto& [oid, known] : context.catalog().databases())
        if (DatabaseDescriptor database = *known; follow(database.settings))
            TRY(store.put(database));
    group.name = name;
    return context.save(group);
}

Status drop_resource_group(const ResourceGroupDescriptor& group, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    std::vector<std::string> lines;
    for (const auto& [tenant, name] : resource_group_members(catalog)) {
        if (name != group.name) continue;
        std::string& line = lines.emplace_back();
        if (const RoleDescriptor* role = catalog.role(tenant.role))
            line = "role " + quoted_name(role->name);
        if (const auto found = catalog.databases().find(tenant.database);
            found != catalog.databases().end())
            line +=
                (line.empty() ? "database " : " in database ") + quoted_name(found->second->name);
    }
    if (!lines.empty())
        return error(SqlState::kDependentObjectsStillExist,
                     "resource group \"{}\" cannot be dropped because it has members", group.name)
            .detail(dependency_lines(lines))
            .hint(
                "Remove them with ALTER ROLE or ALTER DATABASE ... RESOURCE GROUP NONE, or with "
                "ALTER ROLE ... IN DATABASE ... RESET aerolith.resource_group.");
    TRY(erase_object(object_of(group, context), context.store()));
    return context.catalog_changed();
}

Status run_resource_group_statement(const GroupStatement& statement, StatementContext& context) {
    using enum GroupStatement::Action;
    const bool changes_options = statement.action == kSet || statement.action == kReset;
    if (!changes_options) TRY(check_resource_group_name(statement.name));
    const ResourceGroupPtr group = statement.action == kRename || statement.action == kDrop
                                       ? TRY(lock_resource_group(statement.name, context))
                                       : find_resource_group(statement.name, context);
    if (statement.action == kCreate || (!group && statement.name == kDefaultResourceGroup))
        return create_resource_group(statement, context);
    if (!group)
        return context.skip_or_fail(statement.is_conditional,
                                    undefined_object("resource group", statement.name));
    if (statement.action == kDrop) return drop_resource_group(*group, context);
    if (statement.action == kRename)
        return rename_resource_group(*group, statement.new_name, context);
    ResourceGroupDescriptor changed = *group;
    TRY(apply_resource_options(statement, changed));
    return context.save(changed);
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<ResourceGroupDescriptor>) {
    return {};
}

std::string resource_group_tag(const ast::ResourceGroupStatement& statement) {
    return boost::to_upper_copy(fmt::format("{} resource group", resource_group_verb(statement)));
}

Result<std::string> execute_resource_group(const ast::ResourceGroupStatement& statement,
                                           StatementContext& context) {
    TRY(require_superuser(resource_group_verb(statement), "resource group", statement.name,
                          context));
    TRY(run_resource_group_statement(statement, context));
    return resource_group_tag(statement);
}

std::string dump_resource_groups(const Catalog& catalog) {
    std::vector<std::string> statements;
    for (const auto& [oid, group] : catalog.objects<ResourceGroupDescriptor>()) {
        const std::string name = quoted_name(group->name, true);
        std::vector<std::string> options;
        for (const ResourceOption& option : resource_options())
            if (const std::int64_t value = option.value_in(*group); value != option.default_value)
                options.push_back(fmt::format("{} = '{}'", option.name, option.print(value)));
        std::string text;
        if (group->name != kDefaultResourceGroup)
            text = fmt::format("CREATE RESOURCE GROUP IF NOT EXISTS {};", name);
        if (!options.empty())
            text +=
                fmt::format("ALTER RESOURCE GROUP {} SET ({});", name, fmt::join(options, ", "));
        statements.push_back(std::move(text));
    }
    std::ranges::sort(statements);
    return fmt::to_string(fmt::join(statements, ""));
}

Status restore_resource_groups(std::string_view statements, StatementContext& context) {
    for (const RawStatement& raw : TRY(Parser().parse(statements))) {
        const auto* statement = raw.statement->try_as<GroupStatement>();
        if (!statement)
            return error(SqlState::kInvalidParameterValue,
                         "parameter \"{}\" must consist of statements on resource groups",
                         kResourceGroupsSetting);
        TRY(execute_resource_group(*statement, context));
    }
    return {};
}

}  // namespace aerolith
