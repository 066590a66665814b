#include "parser/ast/role.h"

#include "catalog/built_in_access.h"
#include "catalog/storage_quotas.h"
#include "catalog/system_columns.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/access/resource_group_access.h"
#include "ddl/access/role_privileges.h"
#include "ddl/catalog/shared_locks.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/large_object.h"
#include "ddl/objects/objects.h"
#include "ddl/organizations/node_roles.h"
#include "ddl/roles/memberships.h"
#include "ddl/statement_context.h"
#include "ddl/subscriptions/subscription_store.h"
#include "functions/text/text_functions.h"
#include "parser/ast/grant.h"
#include "security/md5_password.h"
#include "security/scram.h"
#include "security/secure_random.h"
#include "txn/transaction_manager.h"
#include "types/text/database_encoding.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Collects the objects of one database that refer to a role.
class RoleDependents {
  public:
    RoleDependents(Oid role, Oid database, StatementContext& context)
        : role_(role), database_(database), context_(context) {}

    /// Returns one line per dependent object, oldest first. For a database other than the session's, the lines are
    /// empty because the session cannot name its objects.
    Result<std::vector<std::string>> collect(const Catalog& catalog) {
        if (database_ == context_.database())
            for (const auto& [oid, database] : catalog.databases())
                add(*database, [&] { return "database " + quoted_name(database->name); });
        for (const auto& [oid, schema] : catalog.schemas()) {
            add(*schema, [&] { return "schema " + quoted_name(schema->name); });
            for (const BuiltInAcl& entry : schema->built_in_acls) {
                const Oid owner =
                    built_in_owner(catalog, static_cast<AclKind>(entry.kind), entry.object);
                const bool is_listed_by_acl =
                    entry.column == kBuiltInOwnerEntry &&
                    changed_built_in_acl(catalog, AclKind::kFunction, entry.object);
                if (!is_listed_by_acl)
                    add(entry.object, owner, entry.acl, [&] { return describe(entry); });
            }
        }
        for (const auto& [oid, relation] : catalog.relations()) add_relation(*relation);
        const DatabaseDescriptor& database = *catalog.databases().at(database_);
        for (const DefaultAcl& entry : database.default_acls)
            add(entry.oid, entry.role, entry.acl, [&] { return describe(entry, catalog); });
        for (const ExtensionDescriptor& extension : database.extensions)
            add(extension.oid, extension.owner, {}, [&] { return "extension " + extension.name; });
        catalog.for_each_object([&](const auto& object) {
            if (is_shared(class_of(object)) && database_ != context_.database()) return;
            add(object, [&] { return object_of(object.oid, context_).text(); });
        });
        for (const auto& each :
             TRY(SubscriptionStore(context_.transaction()).list<SubscriptionRecord>()))
            if (each.database == database_)
                add(each.oid, each.owner, {}, [&] { return "subscription " + each.name; });
        LargeObjectStore large_objects(context_, database_);
        TRY(large_objects.for_each(
            large_objects.now(), [&](const LargeObjectDescriptor& object) -> Status {
                add(object, [&] { return fmt::format("large object {}", object.oid); });
                return {};
            }));
        std::vector<std::string> lines;
        for (auto& [oid, line] : found_) lines.push_back(std::move(line));
        return lines;
    }

  private:
    using Name = std::function<std::string()>;

    void note(Oid object, std::string_view relationship, const Name& name) {
        found_.emplace(object, database_ == context_.database()
                                   ? fmt::format("{} {}", relationship, name())
                                   : std::string());
    }

    void add(Oid object, Oid owner, const std::optional<Acl>& acl, const Name& name) {
        const auto mentions_role = [&](const AclItem& item) {
            return item.grantee == role_ || item.grantor == role_;
        };
        if (owner == role_)
            note(object, "owner of", name);
        else if (acl && std::ranges::any_of(*acl, mentions_role))
            note(object, "privileges for", name);
    }
    void add(const auto& object, const Name& name) {
        add(object.oid, object.owner, object.acl, name);
    }

    void add_relation(const RelationDescriptor& relation) {
        const auto name = [&] { return DropPlan(context_).describe(relation); };
        add(relation, name);
        for (const PolicyDescriptor& policy : relation.policies)
            if (std::ranges::count(policy.roles, role_) > 0)
                note(policy.oid, "target of", [&] {
                    return fmt::format("policy {} on {}", quoted_name(policy.name), name());
                });
        if (relation.owner == role_) return;
        for (const SystemColumnAcl& column : relation.system_column_acls)
            add(relation.oid, kInvalidOid, column.acl, [&] {
                return fmt::format("column {} of {}", system_column(column.number).name, name());
            });
        for (const ColumnDescriptor& column : relation.columns)
            if (!column.dropped)
                add(relation.oid, kInvalidOid, column.acl, [&] {
                    return fmt::format("column {} of {}", quoted_name(column.name), name());
                });
    }

    const Oid role_, database_;
    StatementContext& context_;
    std::multimap<Oid, std::string> found_;
};

/// Fails with 2BP01 if the role owns an object or has a privilege in any database, or has granted a membership.
Status check_no_dependents(const RoleDescriptor& role, StatementContext& context) {
    std::vector<std::string> lines =
        TRY(RoleDependents(role.oid, context.database(), context).collect(context.catalog()));
    for (const auto& [oid, member] : context.catalog().roles())
        for (const Membership& membership : member->member_of)
            if (const RoleDescriptor* group = context.catalog().role(membership.role);
                group && membership.grantor == role.oid)
                lines.push_back(fmt::format("privileges for membership of role {} in role {}",
                                            member->name, group->name));
    for (const auto& [oid, database] : context.catalog().databases()) {
        if (oid == context.database()) continue;
        TRY(context.eval().check_interrupts());
        const std::shared_ptr<Catalog> other =
            TRY(CatalogStore(context.transaction(), oid)
                    .load(context.storage().transactions().visible()));
        if (!other->databases().contains(oid)) continue;  // dropped meanwhile
        const std::size_t count =
            TRY(RoleDependents(role.oid, oid, context).collect(*other)).size();
        if (count > 0)
            lines.push_back(fmt::format("{} object{} in database {}", count, count == 1 ? "" : "s",
                                        database->name));
    }
    if (lines.empty()) return {};
    return error(SqlState::kDependentObjectsStillExist,
                 "role \"{}\" cannot be dropped because some objects depend on it", role.name)
        .detail(dependency_lines(lines));
}

/// Checking a cleartext password against a verifier cannot be cancelled, and blocks a thread that other clients share.
Status check_scram_iterations(std::string_view password) {
    constexpr int kMaxIterations = 1'000'000;
    const std::optional<ScramVerifier> verifier = ScramVerifier::parse(password);
    if (!verifier || verifier->iterations <= kMaxIterations) return {};
    return error(SqlState::kProgramLimitExceeded,
                 "cannot set password: its SCRAM verifier has more than {} iterations",
                 kMaxIterations);
}

Result<const RoleDescriptor*> role_named(const ast::RoleSpec& spec, StatementContext& context) {
    if (spec.type == ast::RoleSpec::Type::kPublic)
        return error(SqlState::kReservedName, "role name \"public\" is reserved");
    return role_of(spec, context);
}

Status check_not_reserved(std::string_view name) {
    if (!name.starts_with("pg_")) return {};
    return error(SqlState::kReservedName, "role name \"{}\" is reserved", name)
        .detail("Role names starting with \"pg_\" are reserved.");
}

bool is_hashed(std::string_view password) {
    return ScramVerifier::parse(password) || is_md5_password(password);
}

bool names_members(const ast::RoleOption& entry) {
    return entry.option.name == "rolemembers" || entry.option.name == "adminmembers";
}

/// Applies the ROLE, ADMIN and USER clauses through GRANT or REVOKE, once the role exists.
Status change_members(const std::string& role, ast::List<ast::RoleOption> options, bool adds,
                      StatementContext& context) {
    ast::Privilege granted;
    granted.name = role;
    for (const ast::RoleOption& entry : options) {
        if (!names_members(entry)) continue;
        ast::GrantRoleStatement grant;
        grant.is_grant = adds;
        grant.granted_roles = {&granted, 1};
        grant.grantees = entry.roles;
        if (entry.option.name == "adminmembers") grant.admin = adds;
        TRY(execute_grant_role(grant, context));
    }
    return {};
}

/// Applies the clause IN ROLE through GRANT, once the role exists.
Status join_groups(const std::string& role, ast::List<ast::RoleOption> options,
                   StatementContext& context) {
    ast::RoleSpec member;
    member.name = role;
    for (const ast::RoleOption& entry : options) {
        if (entry.option.name != "addroleto") continue;
        for (const ast::RoleSpec& spec : entry.roles) {
            const std::string group = TRY(role_of(spec, context))->name;
            ast::Privilege granted;
            granted.name = group;
            ast::GrantRoleStatement grant;
            grant.granted_roles = {&granted, 1};
            grant.grantees = {&member, 1};
            TRY(execute_grant_role(grant, context));
        }
    }
    return {};
}

Result<std::string> hashed_password(std::string_view password, std::string_view role,
                                    StatementContext& context) {
    constexpr std::size_t kSaltSize = 16;
    std::string buffer;
    password = database_bytes(password, buffer);
    if (TRY(context.eval().setting("password_encryption", true)) == "md5")
        return md5_password(password, role);
    const int iterations = std::stoi(TRY(context.eval().setting("scram_iterations", true)));
    return ScramVerifier::from_password(password, secure_random_bytes(kSaltSize), iterations)
        .print();
}

Status check_stored_password(std::string_view stored, StatementContext& context) {
    constexpr std::size_t kMaxBytes = 512;
    if (stored.size() > kMaxBytes)
        return Error(SqlState::kProgramLimitExceeded, "encrypted password is too long")
            .detail(fmt::format("Encrypted passwords must be no longer than {} bytes.", kMaxBytes));
    if (stored.starts_with("md5") &&
        TRY(context.eval().setting("md5_password_warnings", false)) == "on")
        context.notice({.severity = Severity::kWarning,
                        .state = SqlState::kDeprecatedFeature,
                        .message = "setting an MD5-encrypted password",
                        .detail = "MD5 password support is deprecated and will be removed in a "
                                  "future release of PostgreSQL.",
                        .hint = "Refer to the PostgreSQL documentation for details about migrating "
                                "to another password type."});
    return {};
}

Status apply_option(const ast::RoleOption& entry, RoleDescriptor& role, StatementContext& context) {
    const ast::Option& option = entry.option;
    bool on = option.integer != 0;
    if (option.name == "superuser") {
        if (!on && role.oid == kBootstrapRole)
            return Error(SqlState::kFeatureNotSupported, "permission denied to alter role")
                .detail("The bootstrap superuser must have the SUPERUSER attribute.");
        role.superuser = on;
    } else if (option.name == "inherit") {
        role.inherit = on;
    } else if (option.name == "createrole") {
        role.create_role = on;
    } else if (option.name == "createdb") {
        role.create_database = on;
    } else if (option.name == "canlogin") {
        role.can_login = on;
    } else if (option.name == "isreplication") {
        role.replication = on;
    } else if (option.name == "bypassrls") {
        role.bypass_row_security = on;
    } else if (option.name == "connectionlimit") {
        if (option.integer < -1)
            return error(SqlState::kInvalidParameterValue, "invalid connection limit: {}",
                         option.integer);
        role.connection_limit = static_cast<std::int32_t>(option.integer);
    } else if (option.name == "validUntil") {
        const Value until =
            TRY(parse_typed(option.text, {type_oid::kTimestamptz}, context.eval().format()));
        role.valid_until = until.as<std::int64_t>();
    } else if (option.name == "password") {
        TRY(check_scram_iterations(option.text));
        if (option.type == ast::Option::Type::kNone) {
            role.password.clear();
        } else if (option.text.empty() ||
                   (is_hashed(option.text) && matches_password(option.text, role.name, ""))) {
            context.notice(Severity::kNotice,
                           "empty string is not a valid password, clearing password");
            role.password.clear();
        } else if (is_hashed(option.text)) {
            role.password = option.text;
        } else {
            role.password = TRY(hashed_password(option.text, role.name, context));
        }
        TRY(check_stored_password(role.password, context));
    } else if (option.name == "resource_group") {
        if (role.settings.empty() || role.settings.front().database != kInvalidOid)
            role.settings.emplace(role.settings.begin());
        TRY(assign_resource_group(option.text, role.settings.front().settings, context));
        if (role.settings.front().settings.empty()) role.settings.erase(role.settings.begin());
    } else if (names_members(entry) || option.name == "addroleto") {
        // See change_members() and join_groups().
    } else if (option.name == "sysid") {
        context.notice(Severity::kNotice, "SYSID can no longer be specified");
    } else {
        return not_supported(fmt::format("the role option {}", option.name), option.location);
    }
    return {};
}

/// Returns nullptr if there is no such role. The name can denote another role after a lock wait.
Result<const RoleDescriptor*> lock_role_for_drop(std::string_view name, StatementContext& context) {
    for (Oid locked = kInvalidOid;;) {
        const RoleDescriptor* role = context.catalog().find_role(name);
        if (!role) return role;
        if (role->oid == context.current_role())
            return Error(SqlState::kObjectInUse, "current user cannot be dropped");
        if (role->oid == context.session_role())
            return Error(SqlState::kObjectInUse, "session user cannot be dropped");
        TRY(check_may_manage(*role, "drop", context));
        if (role->oid < kFirstUserOid) return required_by_system("role " + role->name);
        if (role->oid == locked) return role;
        locked = role->oid;
        TRY(lock_shared_object_for_drop(ObjectClass::kRole, locked, context));
        TRY(context.refresh_catalog());
    }
}

Status erase_role(const RoleDescriptor& role, StatementContext& context) {
    TRY(check_no_dependents(role, context));
    TRY(context.store().release_name(ObjectClass::kRole, kInvalidOid, role.name));
    TRY(context.store().erase(ObjectClass::kRole, role.oid));
    return context.catalog_changed();
}

}  // namespace

Result<std::string> execute_create_role(const ast::CreateRoleStatement& statement,
                                        StatementContext& context) {
    TRY(check_may_create(statement.options, context));
    TRY(check_not_reserved(statement.name));
    RoleDescriptor role;
    role.name = statement.name;
    role.can_login = statement.type == ast::CreateRoleStatement::Type::kUser;
    role.oid = TRY(context.new_oid());
    RoleSettings inherited;
    TRY(inherit_resource_group(inherited.settings, context));
    set_shared_quotas(
        inherited.settings, context.catalog(),
        creator_quotas(context.catalog(), context.current_role(), context.session_role()));
    if (const RoleDescriptor* creator = context.catalog().role(context.session_role());
        creator && !is_superuser(context) && !organization_of_role(*creator).empty())
        inherited.settings.push_back(
            fmt::format("{}={}", kOrganizationSetting, organization_of_role(*creator)));
    if (!inherited.settings.empty()) role.settings.push_back(std::move(inherited));
    for (const ast::RoleOption& option : statement.options)
        TRY(apply_option(option, role, context));
    if (!TRY(context.store().claim_name(ObjectClass::kRole, kInvalidOid, role.name, role.oid))) {
        return duplicate_object("role", role.name);
    }
    TRY(context.save(role));
    TRY(join_groups(role.name, statement.options, context));
    TRY(grant_to_creator(role.oid, context));
    TRY(change_members(role.name, statement.options, true, context));
    return std::string("CREATE ROLE");
}

Result<std::string> execute_alter_role(const ast::AlterRoleStatement& statement,
                                       StatementContext& context) {
    RoleDescriptor changed = *TRY(role_named(statement.role, context));
    TRY(check_may_alter(changed, statement.options, context));
    for (const ast::RoleOption& option : statement.options)
        TRY(apply_option(option, changed, context));
    TRY(context.save(changed));
    TRY(change_members(changed.name, statement.options, statement.action > 0, context));
    return std::string("ALTER ROLE");
}

Status rename_role(std::string_view name, std::string_view new_name, StatementContext& context) {
    RoleDescriptor role = *TRY(get_role(name, context));
    if (role.oid == context.session_role() || role.oid == context.current_role())
        return error(SqlState::kFeatureNotSupported, "{} user cannot be renamed",
                     role.oid == context.session_role() ? "session" : "current");
    if (role.oid == kBootstrapRole) return not_supported("renaming the bootstrap superuser");
    if (new_name == "public" || new_name == "none")
        return error(SqlState::kReservedName, "role name \"{}\" is reserved", new_name);
    TRY(check_not_reserved(name));
    TRY(check_not_reserved(new_name));
    if (!TRY(context.store().claim_name(ObjectClass::kRole, kInvalidOid, new_name, role.oid)))
        return duplicate_object("role", new_name);
    TRY(check_may_manage(role, "rename", context));
    TRY(context.store().release_name(ObjectClass::kRole, kInvalidOid, role.name));
    role.name = new_name;
    if (is_md5_password(role.password)) {  // salted with the old name
        role.password.clear();
        context.notice(Severity::kNotice, "MD5 password cleared because of role rename");
    }
    return context.save(role);
}

Result<std::string> execute_drop_role(const ast::DropRoleStatement& statement,
                                      StatementContext& context) {
    TRY(check_may_drop_roles(context));
    std::vector<Oid> dropped;
    for (const ast::RoleSpec& spec : statement.roles) {
        if (spec.type != ast::RoleSpec::Type::kName)
            return Error(SqlState::kInvalidParameterValue,
                         "cannot use special role specifier in DROP ROLE");
        const RoleDescriptor* role = TRY(lock_role_for_drop(spec.name, context));
        if (!role) {
            TRY(context.skip_or_fail(statement.if_exists, undefined_object("role", spec.name)));
        } else if (std::ranges::count(dropped, role->oid) == 0) {
            dropped.push_back(role->oid);
            TRY(remove_memberships(dropped.back(), context));
        }
    }
    // One of the roles can have granted a membership that has ended with another.
    for (const Oid role : dropped) TRY(erase_role(*context.catalog().role(role), context));
    return std::string("DROP ROLE");
}

}  // namespace aerolith
