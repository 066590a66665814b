#include "ddl/roles/role_dependents.h"

#include "catalog/built_in_access.h"
#include "catalog/system_columns.h"
#include "ddl/access/default_privileges.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/objects/large_object.h"
#include "ddl/objects/objects.h"
#include "ddl/subscriptions/subscription_store.h"
#include "functions/text/text_functions.h"
#include "txn/transaction_manager.h"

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

}  // namespace

Status check_no_dependents(const RoleDescriptor& role, StatementContext& context) {
    if (role.oid < kFirstUserOid) return required_by_system("role " + role.name);
    std::vector<std::string> lines =
        TRY(RoleDependents(role.oid, context.database(), context).collect(context.catalog()));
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

}  // namespace aerolith
