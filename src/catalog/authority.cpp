#include "catalog/authority.h"

#include <boost/container/small_vector.hpp>
#include <boost/unordered/unordered_flat_set.hpp>

#include <cctype>

#include "catalog/built_in_access.h"
#include "catalog/languages.h"
#include "catalog/predefined_roles.h"
#include "functions/text/text_functions.h"
#include "types/type_info.h"

namespace aerolith {

bool AccessChecker::is_superuser(Oid role) const {
    const RoleDescriptor* found = catalog_.role(role);
    return found && found->superuser;
}

bool AccessChecker::bypasses_row_security(Oid role) const {
    return has_attribute(role, &RoleDescriptor::bypass_row_security);
}

bool AccessChecker::has_attribute(Oid role, bool RoleDescriptor::*attribute) const {
    const RoleDescriptor* found = catalog_.role(role);
    return found && (found->superuser || found->*attribute);
}

// Visits each role once: the number of paths can be exponential in the number of roles.
Oid AccessChecker::find_nearest(Oid role, Through through, const auto& matches) const {
    boost::container::small_vector<Oid, 8> queue{role};
    boost::unordered_flat_set<Oid> seen;
    for (std::size_t next = 0; next < queue.size(); ++next) {
        const RoleDescriptor* holder = catalog_.role(queue[next]);
        if (!holder) continue;
        if (matches(*holder)) return holder->oid;
        for (const Membership& membership : holder->member_of) {
            if (through == Through::kInherit && !membership.inherit) continue;
            if (through == Through::kSet && membership.no_set) continue;
            if (seen.insert(membership.role).second) queue.push_back(membership.role);
        }
    }
    return kInvalidOid;
}

bool AccessChecker::reaches(Oid role, Oid group, Through through) const {
    if (role == group) return true;
    if (group == kDatabaseOwnerRole) {
        const auto database = catalog_.databases().find(database_);
        if (database == catalog_.databases().end()) return false;
        group = database->second->owner;
    }
    return find_nearest(role, through, [&](const RoleDescriptor& each) {
               return each.oid == group;
           }) != kInvalidOid;
}

bool AccessChecker::acts_as(Oid role, Oid group) const {
    return is_superuser(role) || reaches(role, group, Through::kInherit);
}
bool AccessChecker::is_member(Oid role, Oid group) const {
    return is_superuser(role) || reaches(role, group, Through::kAny);
}

bool AccessChecker::may_become(Oid role, Oid group) const {
    return is_superuser(role) || reaches(role, group, Through::kSet);
}

Oid AccessChecker::nearest_admin(Oid role, Oid group, Through through) const {
    if (role == group) return kInvalidOid;
    return find_nearest(role, through, [&](const RoleDescriptor& holder) {
        return std::ranges::any_of(holder.member_of, [&](const Membership& membership) {
            return membership.role == group && membership.admin;
        });
    });
}

bool AccessChecker::is_admin_of(Oid role, Oid group) const {
    return is_superuser(role) || nearest_admin(role, group, Through::kAny) != kInvalidOid;
}

Privileges AccessChecker::granted(Oid role, const Acl& acl, AclKind kind) const {
    if (is_superuser(role)) return all_privileges(kind);
    Privileges sum = 0;
    for (const AclItem& item : acl) {
        if (item.grantee == kInvalidOid || acts_as(role, item.grantee)) sum |= item.granted;
    }
    if (kind != AclKind::kTable && kind != AclKind::kSequence && kind != AclKind::kSchema)
        return sum;
    const bool is_schema = kind == AclKind::kSchema;
    constexpr Privileges kWrites = privilege::kInsert | privilege::kUpdate | privilege::kDelete;
    if (acts_as(role, kReadAllDataRole)) sum |= is_schema ? privilege::kUsage : privilege::kSelect;
    if (acts_as(role, kWriteAllDataRole)) sum |= is_schema ? privilege::kUsage : kWrites;
    if (acts_as(role, kMaintainRole)) sum |= privilege::kMaintain;
    return sum & all_privileges(kind);
}

Privileges AccessChecker::grantable(Oid role, const Acl& acl, Oid owner, AclKind kind) const {
    if (owns(role, owner)) return all_privileges(kind);
    Privileges sum = 0;
    for (const AclItem& item : acl) {
        if (item.grantee != kInvalidOid && acts_as(role, item.grantee)) sum |= item.grantable;
    }
    return sum;
}

Privileges AccessChecker::on(Oid role, const RelationDescriptor& relation) const {
    AclKind kind = acl_kind(relation);
    return granted(role, effective_acl(relation.acl, kind, relation.owner), kind);
}

bool AccessChecker::has_any(Oid role, const std::optional<Acl>& acl, AclKind kind,
                            Oid owner) const {
    return granted(role, effective_acl(acl, kind, owner), kind) != 0;
}

Status AccessChecker::require_execute(Oid role, Oid function) const {
    constexpr AclKind kKind = AclKind::kFunction;
    if (const RoutinePtr own = catalog_.routines().find(function)) {
        const FunctionDescriptor& routine = own->descriptor;
        if (has_any(role, routine.acl, kKind, routine.owner)) return {};
        return error(SqlState::kInsufficientPrivilege, "permission denied for {} {}",
                     routine.aggregate     ? "aggregate"
                     : own->is_procedure() ? "procedure"
                                           : "function",
                     routine.name);
    }
    // SQL cannot name an internal function, so the server has chosen it and its arguments.
    if (is_internal_function(function)) return {};
    const std::optional<Acl> acl = built_in_acl(catalog_, kKind, function);
    if (function < kFirstUserOid && (!acl || granted(role, *acl, kKind))) return {};
    const BuiltInFunction* built_in = find_built_in_function(function);
    if (!built_in)
        return error(SqlState::kUndefinedFunction, "function with OID {} does not exist", function);
    return error(SqlState::kInsufficientPrivilege, "permission denied for {} {}",
                 built_in->kind == 'a' ? "aggregate" : "function", built_in->signature->name);
}

Status AccessChecker::require_type(Oid role, Oid type) const {
    constexpr AclKind kKind = AclKind::kType;
    if (const TypeInfo* info = find_type(type); info && info->is_array()) type = info->element;
    const TypePtr own = catalog_.types().find(type);
    if (own ? has_any(role, own->acl, kKind, own->owner)
            : has_any(role, built_in_acl(catalog_, kKind, type), kKind, kBootstrapRole))
        return {};
    return error(SqlState::kInsufficientPrivilege, "permission denied for type {}",
                 format_type({type}));
}

Status AccessChecker::require(Oid role, AclKind kind, Oid object) const {
    if (is_superuser(role)) return {};
    if (kind == AclKind::kFunction) return require_execute(role, object);
    if (kind == AclKind::kType) return require_type(role, object);
    if (kind == AclKind::kSchema) {
        const SchemaDescriptor* schema = catalog_.schema(object);
        if (schema && (on(role, *schema) & privilege::kUsage)) return {};
        return error(SqlState::kInsufficientPrivilege, "permission denied for schema {}",
                     schema ? schema->name : std::to_string(object));
    }
    ASSERT(kind == AclKind::kLanguage);
    const auto defined = catalog_.objects<LanguageDescriptor>().find(object);
    if (defined ? defined->is_trusted && has_any(role, defined->acl, kind, defined->owner)
                : find_language(object)->is_trusted &&
                      has_any(role, built_in_acl(catalog_, kind, object), kind,
                              built_in_owner(catalog_, kind, object)))
        return {};
    return error(SqlState::kInsufficientPrivilege, "permission denied for language {}",
                 language_name(object, catalog_));
}

Privileges AccessChecker::on_column(Oid role, const RelationDescriptor& relation,
                                    std::int16_t column) const {
    if (column <= 0) {
        for (const SystemColumnAcl& entry : relation.system_column_acls)
            if (entry.number == column) return granted(role, entry.acl, AclKind::kColumn);
        const Acl* acl = changed_built_in_acl(catalog_, AclKind::kColumn, relation.oid, column);
        return acl ? granted(role, *acl, AclKind::kColumn) : Privileges{0};
    }
    const ColumnDescriptor& found = relation.column(column);
    return found.acl ? granted(role, *found.acl, AclKind::kColumn) : Privileges{0};
}

Privileges AccessChecker::on(Oid role, const SchemaDescriptor& schema) const {
    return granted(role, effective_acl(schema.acl, AclKind::kSchema, schema.owner),
                   AclKind::kSchema);
}

Privileges AccessChecker::on(Oid role, const SchemaDescriptor& schema,
                             std::string_view temporary) const {
    if (schema.name != temporary) return on(role, schema);
    const bool creates = on(role, *catalog_.databases().at(database_)) & privilege::kTemporary;
    return creates ? all_privileges(AclKind::kSchema) : privilege::kUsage;
}

Privileges AccessChecker::on(Oid role, const DatabaseDescriptor& database) const {
    return granted(role, effective_acl(database.acl, AclKind::kDatabase, database.owner),
                   AclKind::kDatabase);
}

void set_initial_privileges(SchemaDescriptor& schema) {
    bool is_public = schema.oid == kPublicSchema;
    schema.owner = is_public ? kDatabaseOwnerRole : kBootstrapRole;
    schema.acl = Acl{{schema.owner, schema.owner, all_privileges(AclKind::kSchema), 0},
                     {kInvalidOid, schema.owner, privilege::kUsage, 0}};
    if (is_public) schema.comment = "standard public schema";
    if (schema.oid == kPgCatalogSchema) schema.comment = "system catalog schema";
}

std::string AccessChecker::item_text(const AclItem& item) const {
    auto name = [&](Oid oid) -> std::string {
        const RoleDescriptor* role = catalog_.role(oid);
        if (!role) return std::to_string(oid);
        bool plain = true;
        for (char c : role->name)
            plain = plain && (std::isalnum(static_cast<unsigned char>(c)) || c == '_');
        return plain ? role->name : quoted_name(role->name);
    };
    std::string text = item.grantee == kInvalidOid ? std::string() : name(item.grantee);
    text += '=';
    for (std::size_t i = 0; i < kAclLetters.size(); ++i) {
        if (item.granted >> i & 1) text += kAclLetters[i];
        if (item.grantable >> i & 1) text += '*';
    }
    return text + "/" + name(item.grantor);
}

}  // namespace aerolith
