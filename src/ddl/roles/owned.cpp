#include "catalog/built_in_access.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/extensions/extension.h"
#include "ddl/handlers.h"
#include "ddl/objects/large_object.h"
#include "ddl/roles/memberships.h"
#include "ddl/subscriptions/subscription_objects.h"
#include "parser/ast/role.h"

namespace aerolith {
namespace {

/// Executes DROP OWNED and REASSIGN OWNED for the current database's objects and for databases.
class Owned {
  public:
    Owned(std::set<Oid> roles, StatementContext& context)
        : roles_(std::move(roles)), context_(context) {}

    Status reassign(Oid heir) {
        TRY(lock_relations());
        TRY(check_may_reassign(heir));
        return change_all([&](Oid& owner, std::optional<Acl>& acl) {
            if (roles_.contains(owner)) change_owner(acl, std::exchange(owner, heir), heir);
            return Status();
        });
    }

    Status drop(bool cascade) {
        if (const BuiltInAcl* entry = owned_built_in()) return required_by_system(describe(*entry));
        TRY(lock_relations());
        TRY(leave_policies());
        TRY(drop_objects(cascade));
        TRY(change_all([&](Oid& owner, std::optional<Acl>& acl) {
            return acl && !roles_.contains(owner) ? revoke(owner, *acl) : Status();
        }));
        auto discard = [&](std::vector<DefaultAcl>& entries) -> Status {
            std::erase_if(entries,
                          [&](const DefaultAcl& entry) { return roles_.contains(entry.role); });
            for (DefaultAcl& entry : entries) TRY(revoke(entry.role, entry.acl));
            return {};
        };
        return change_default_acls(discard, context_);
    }

  private:
    using Change = std::function<Status(Oid& owner, std::optional<Acl>& acl)>;

    /// Returns copies of the descriptors, which remain valid across catalog changes.
    static auto all(const auto& by_oid) {
        std::vector<std::decay_t<decltype(*by_oid.begin()->second)>> objects;
        objects.reserve(by_oid.size());
        for (const auto& [oid, object] : by_oid) objects.push_back(*object);
        return objects;
    }

    /// Returns the entry of a built-in object that one of the roles other than `except` owns, or nullptr.
    const BuiltInAcl* owned_built_in(Oid except = kInvalidOid) const {
        for (const BuiltInAcl& entry : context_.catalog().schema(kPgCatalogSchema)->built_in_acls) {
            if (entry.column != kBuiltInOwnerEntry) continue;
            const Oid owner = entry.acl.front().grantee;
            if (owner != except && roles_.contains(owner)) return &entry;
        }
        return nullptr;
    }

    /// PostgreSQL makes the checks of ALTER ... OWNER TO, except for relations and types.
    Status check_may_reassign(Oid heir) const {
        const auto moves = [&](Oid owner) { return owner != heir && roles_.contains(owner); };
        for (const auto& [oid, database] : context_.catalog().databases())
            if (moves(database->owner)) TRY(require_database_creator("change owner of", context_));
        for (const auto& [oid, schema] : context_.catalog().schemas())
            if (moves(schema->owner)) TRY(require_create_in_database(context_));
        for (const SchemaObject& object : all_objects(context_))
            if (moves(object.head.owner) && object.object_class != ObjectClass::kType &&
                object.head.schema != kInvalidOid)
                TRY(require_new_owner_can_create(heir, object.head.schema, context_));
        if (owned_built_in(heir))
            TRY(require_new_owner_can_create(heir, kPgCatalogSchema, context_));
        return {};
    }

    bool has_policy_for_roles(const RelationDescriptor& table) const {
        return std::ranges::any_of(table.policies, [&](const PolicyDescriptor& policy) {
            return std::ranges::find_first_of(policy.roles, roles_) != policy.roles.end();
        });
    }

    /// Without this check, a role could free itself from a restrictive policy.
    bool may_change_policies(const RelationDescriptor& table) const {
        return acts_as_owner(table.owner, context_);
    }

    void warn_of_kept_policies(const RelationDescriptor& table) const {
        for (const PolicyDescriptor& policy : table.policies)
            for (Oid oid : roles_)
                if (const RoleDescriptor* role = context_.catalog().role(oid);
                    role && std::ranges::count(policy.roles, oid) > 0)
                    context_.notice(
                        Severity::kWarning,
                        "role \"{}\" could not be removed from policy \"{}\" for table \"{}\"",
                        role->name, policy.name, table.name);
    }

    Status lock_relations() {
        for (const RelationDescriptor& relation : all(context_.catalog().relations())) {
            if (roles_.contains(relation.owner) ||
                (has_policy_for_roles(relation) && may_change_policies(relation)))
                TRY(context_.transaction().lock_relation(relation.oid,
                                                         RelationLockMode::kAccessExclusive));
        }
        return context_.refresh_catalog();
    }

    /// Removes the roles from policies, and drops policies that have no role left.
    Status leave_policies() {
        for (RelationDescriptor& table : all(context_.catalog().relations())) {
            if (!has_policy_for_roles(table)) continue;
            if (!may_change_policies(table)) {
                warn_of_kept_policies(table);
                continue;
            }
            for (PolicyDescriptor& policy : std::exchange(table.policies, {})) {
                const bool is_public = policy.roles.empty();
                std::erase_if(policy.roles, [&](Oid role) { return roles_.contains(role); });
                if (is_public || !policy.roles.empty()) table.policies.push_back(std::move(policy));
            }
            TRY(context_.store().put(table));
        }
        return context_.catalog_changed();
    }

    Status drop_objects(bool cascade) {
        DropPlan plan(context_);
        std::vector<std::string> names;
        for (const auto& [oid, relation] : context_.catalog().relations()) {
            const bool is_part =
                relation->sequence && relation->sequence->owner_table != kInvalidOid;
            if (is_part || !roles_.contains(relation->owner)) continue;
            plan.add_relation(relation);
            names.push_back(plan.describe(*relation));
        }
        for (const SchemaObject& object : all_objects(context_)) {
            if (!roles_.contains(object.head.owner) || is_shared(object.object_class)) continue;
            plan.add_object(object);
            names.push_back(object.text());
        }
        for (const ExtensionDescriptor& extension : extensions_of(context_))
            if (roles_.contains(extension.owner)) plan.add_extension(extension);
        std::vector<SchemaDescriptor> schemas = all(context_.catalog().schemas());
        std::erase_if(schemas, [&](const SchemaDescriptor& schema) {
            return !roles_.contains(schema.owner) ||
                   (schema.oid < kFirstUserOid && schema.oid != kPublicSchema);
        });
        for (const SchemaDescriptor& schema : schemas) {
            plan.add_schema(schema);
            names.push_back("schema " + schema.name);
        }
        TRY(plan.check_dependents(cascade, names.size() == 1 ? names[0] : ""));
        TRY(plan.execute());
        for (const SchemaDescriptor& schema : schemas) TRY(erase_schema(schema, context_));
        LargeObjectStore store(context_);
        return store.for_each([&](const LargeObjectDescriptor& object) -> Status {
            if (!roles_.contains(object.owner) ||
                !roles_.contains(TRY(store.lock(object.oid)).owner))
                return {};
            return store.erase(object.oid);
        });
    }

    /// Revokes the roles' privileges, as far as the current role could with REVOKE.
    Status revoke(Oid owner, Acl& acl) const {
        for (const AclItem& item : Acl(acl)) {
            if (!roles_.contains(item.grantee) || !acts_as_owner(item.grantor, context_)) continue;
            const AclChange change{.is_grant = false,
                                   .cascade = true,
                                   .grantor = item.grantor,
                                   .grantees = {item.grantee},
                                   .privileges = item.granted};
            TRY(apply_change(change, owner, authority_of(context_), acl));
        }
        return {};
    }

    Status change_all(const Change& change) {
        auto changes = [&](Oid& owner, std::optional<Acl>& acl) -> Result<bool> {
            const std::pair before(owner, acl);
            TRY(change(owner, acl));
            return before != std::pair(owner, acl);
        };
        for (DatabaseDescriptor& database : all(context_.catalog().databases())) {
            bool changed = TRY(changes(database.owner, database.acl));
            std::optional<Acl> none;
            for (ExtensionDescriptor& extension : database.extensions)
                if (database.oid == context_.database())
                    changed |= TRY(changes(extension.owner, none));
            if (changed) TRY(context_.store().put(database));
        }
        for (SchemaDescriptor& schema : all(context_.catalog().schemas())) {
            bool changed = TRY(changes(schema.owner, schema.acl));
            for (BuiltInAcl& entry : schema.built_in_acls) {
                if (std::optional<Acl> none; entry.column == kBuiltInOwnerEntry) {
                    changed |= TRY(changes(entry.acl.front().grantee, none));
                    continue;
                }
                Oid owner = built_in_owner(context_.catalog(), static_cast<AclKind>(entry.kind),
                                           entry.object);
                std::optional<Acl> acl = entry.acl;
                changed |= TRY(changes(owner, acl));
                entry.acl = std::move(*acl);
            }
            if (changed) TRY(context_.store().put(schema));
        }
        for (RelationDescriptor& relation : all(context_.catalog().relations())) {
            bool changed = false;
            for (ColumnDescriptor& column : relation.columns) {
                Oid owner = relation.owner;
                changed |= TRY(changes(owner, column.acl));
                if (column.acl && column.acl->empty()) column.acl.reset();
            }
            for (const SystemColumnAcl& column : std::exchange(relation.system_column_acls, {})) {
                Oid owner = relation.owner;
                std::optional<Acl> acl = column.acl;
                changed |= TRY(changes(owner, acl));
                if (acl && !acl->empty())
                    relation.system_column_acls.push_back({column.number, *acl});
            }
            if (TRY(changes(relation.owner, relation.acl)) || changed)
                TRY(context_.store().put(relation));
        }
        TRY(context_.catalog_changed());
        for (SchemaObject& object : all_objects(context_)) {
            if (object.object_class == ObjectClass::kUserMapping)
                continue;  // it stays with its role
            if (TRY(changes(object.head.owner, object.head.acl)))
                TRY(change_head(
                    object, [&](ObjectHead& head) { head = object.head; }, context_));
        }
        LargeObjectStore store(context_);
        return store.for_each([&](LargeObjectDescriptor object) -> Status {
            if (!TRY(changes(object.owner, object.acl))) return {};
            object = TRY(store.lock(object.oid));
            TRY(change(object.owner, object.acl));
            return store.put(object);
        });
    }

    const std::set<Oid> roles_;
    StatementContext& context_;
};

}  // namespace

Result<std::string> execute_owned(const ast::OwnedStatement& statement, StatementContext& context) {
    auto allowed = [&](const ast::RoleSpec& spec,
                       std::string_view action) -> Result<const RoleDescriptor*> {
        const RoleDescriptor* role = TRY(role_of(spec, context));
        if (acts_as_owner(role->oid, context)) return role;
        return error(SqlState::kInsufficientPrivilege, "permission denied to {} objects",
                     statement.reassigns ? "reassign" : "drop")
            .detail(only_for_privileges_of(role->name, action));
    };
    std::set<Oid> roles;
    for (const ast::RoleSpec& spec : statement.roles) {
        const RoleDescriptor* role =
            TRY(allowed(spec, statement.reassigns ? "reassign objects owned by it"
                                                  : "drop objects owned by it"));
        if (role->oid < kFirstUserOid)
            return error(SqlState::kDependentObjectsStillExist,
                         "cannot {} objects owned by role {} because they are required by the "
                         "database system",
                         statement.reassigns ? "reassign ownership of" : "drop", role->name);
        roles.insert(role->oid);
    }
    Owned owned(roles, context);
    if (statement.reassigns) {
        const Oid heir = TRY(allowed(statement.new_owner, "reassign objects to it"))->oid;
        TRY(reassign_subscriptions(roles, heir, context));
        TRY(owned.reassign(heir));
        return std::string("REASSIGN OWNED");
    }
    TRY(owned.drop(statement.behavior == ast::DropBehavior::kCascade));
    TRY(revoke_granted_memberships(roles, context));
    return std::string("DROP OWNED");
}

}  // namespace aerolith
