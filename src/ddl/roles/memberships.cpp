#include "ddl/roles/memberships.h"

#include <boost/algorithm/string/predicate.hpp>

#include "catalog/predefined_roles.h"
#include "ddl/access/authorize.h"
#include "ddl/access/role_grants.h"
#include "ddl/access/role_privileges.h"
#include "ddl/catalog/shared_locks.h"
#include "ddl/handlers.h"
#include "parser/ast/grant.h"

namespace aerolith {
namespace {

/// The options that a statement names.
struct MembershipOptions {
    std::optional<bool> admin, inherit, set;

    /// Returns whether that changes the membership.
    bool apply_to(Membership& membership) const {
        const auto before = std::tuple(membership.admin, membership.inherit, membership.no_set);
        if (admin) membership.admin = *admin;
        if (inherit) membership.inherit = *inherit;
        if (set) membership.no_set = !*set;
        return before != std::tuple(membership.admin, membership.inherit, membership.no_set);
    }
};

/// Returns the newest descriptor of the role.
Result<RoleDescriptor> lock_latest_role(Oid role, StatementContext& context) {
    TRY(lock_role_for_memberships(role, context));
    TRY(context.refresh_catalog());
    if (const RoleDescriptor* found = context.catalog().role(role)) return *found;
    return error(SqlState::kUndefinedObject, "role {} was concurrently dropped", role);
}

/// Changes the memberships in one role, without checking the privilege for that.
class RoleMembers {
  public:
    static Result<RoleMembers> lock(Oid group, StatementContext& context) {
        return RoleMembers(TRY(lock_latest_role(group, context)), context);
    }

    const RoleDescriptor& group() const { return group_; }

    Status grant(Oid member_oid, Oid grantor, const MembershipOptions& options) {
        RoleDescriptor member = TRY(lock_latest_role(member_oid, context_));
        TRY(check_acyclic(member));
        if (options.admin == true) TRY(check_independent(grantor, member_oid));
        if (const auto found = find(member, grantor); found == member.member_of.end()) {
            options.apply_to(member.member_of.emplace_back(
                Membership{group_.oid, grantor, false, member.inherit}));
        } else if (!options.apply_to(*found)) {
            context_.notice(
                Severity::kNotice,
                "role \"{}\" has already been granted membership in role \"{}\" by role \"{}\"",
                member.name, group_.name, name_of(grantor));
            return {};
        }
        return context_.save(member);
    }

    /// Revokes the named options, or the membership if there are none.
    Status revoke(Oid member_oid, Oid grantor, const MembershipOptions& options = {}) {
        RoleDescriptor member = TRY(lock_latest_role(member_oid, context_));
        const auto found = find(member, grantor);
        if (found == member.member_of.end()) {
            context_.notice(
                Severity::kWarning,
                "role \"{}\" has not been granted membership in role \"{}\" by role \"{}\"",
                member.name, group_.name, name_of(grantor));
            return {};
        }
        if (options.admin || options.inherit || options.set)
            options.apply_to(*found);
        else
            member.member_of.erase(found);
        return context_.save(member);
    }

    /// Revokes the memberships whose grantors have lost the ADMIN option, or fails with 2BP01 if there are any.
    Status revoke_abandoned(bool cascades) {
        std::vector<RoleGrant> grants = grants_of_role(group_.oid, context_.catalog());
        for (const auto& [member, membership] : extract_abandoned(grants)) {
            if (!cascades)
                return Error(SqlState::kDependentObjectsStillExist, "dependent privileges exist")
                    .hint("Use CASCADE to revoke them too.");
            TRY(revoke(member, membership.grantor));
        }
        return {};
    }

    Status revoke_if(const std::function<bool(const RoleGrant&)>& matches) {
        for (const RoleGrant& grant : grants_of_role(group_.oid, context_.catalog()))
            if (matches(grant)) TRY(revoke(grant.member, grant.membership.grantor));
        return {};
    }

  private:
    RoleMembers(RoleDescriptor group, StatementContext& context)
        : group_(std::move(group)), context_(context) {}

    std::vector<Membership>::iterator find(RoleDescriptor& member, Oid grantor) const {
        return std::ranges::find_if(member.member_of, [&](const Membership& membership) {
            return membership.role == group_.oid && membership.grantor == grantor;
        });
    }

    std::string name_of(Oid role) const {
        const RoleDescriptor* found = context_.catalog().role(role);
        return found ? found->name : std::to_string(role);
    }

    Status check_acyclic(const RoleDescriptor& member) const {
        if (member.oid == kDatabaseOwnerRole)
            return error(SqlState::kFeatureNotSupported,
                         "role \"{}\" cannot be a member of any role", member.name);
        if (!authority_of(context_).belongs_to(group_.oid, member.oid)) return {};
        return error(SqlState::kInvalidGrantOperation, "role \"{}\" is a member of role \"{}\"",
                     group_.name, member.name);
    }

    /// The grantor's ADMIN option must not depend on that of the member, or neither could be revoked.
    Status check_independent(Oid grantor, Oid member) const {
        if (grantor == kBootstrapRole) return {};
        std::vector<RoleGrant> grants = grants_of_role(group_.oid, context_.catalog());
        std::erase_if(grants, [&](const RoleGrant& grant) { return grant.member == member; });
        extract_abandoned(grants);
        const auto is_grantors = [&](const RoleGrant& grant) {
            return grant.member == grantor && grant.membership.admin;
        };
        if (member != kBootstrapRole && std::ranges::any_of(grants, is_grantors)) return {};
        return Error(SqlState::kInvalidGrantOperation,
                     "ADMIN option cannot be granted back to your own grantor");
    }

    RoleDescriptor group_;
    StatementContext& context_;
};

/// Returns the grantor whose memberships in `group` the statement changes. `named` is that of GRANTED BY, if any.
Result<Oid> choose_grantor(const RoleDescriptor& group, const std::optional<RoleDescriptor>& named,
                           bool is_grant, StatementContext& context) {
    constexpr SqlState kDenied = SqlState::kInsufficientPrivilege;
    const AccessChecker authority = authority_of(context);
    if (!named) {
        if (is_superuser(context)) return kBootstrapRole;
        if (const Oid admin = authority.best_admin(context.current_role(), group.oid)) return admin;
        return error(kDenied, "permission denied to {} role \"{}\"", is_grant ? "grant" : "revoke",
                     group.name)
            .detail("The current role does not inherit from the role that has the ADMIN option.")
            .hint("Use SET ROLE to become that role.");
    }
    const bool acts_as_grantor = authority.acts_as(context.current_role(), named->oid);
    if (!is_grant) {
        if (acts_as_grantor) return named->oid;
        return error(kDenied, "permission denied to revoke privileges granted by role \"{}\"",
                     named->name)
            .detail(only_for_privileges_of(named->name, "revoke privileges granted by this role"));
    }
    if (acts_as_grantor &&
        (named->oid == kBootstrapRole || authority.best_admin(named->oid, group.oid) == named->oid))
        return named->oid;
    // Dumps of PostgreSQL 15 and older name grantors that are superusers or have CREATEROLE, and in any order.
    if (is_superuser(context)) {
        context.notice(Severity::kWarning,
                       "role \"{}\" lacks the ADMIN option on role \"{}\", so the bootstrap "
                       "superuser becomes the grantor",
                       named->name, group.name);
        return kBootstrapRole;
    }
    return error(kDenied, "permission denied to grant privileges as role \"{}\"", named->name)
        .detail(
            acts_as_grantor
                ? fmt::format("The grantor must have the ADMIN option on role \"{}\".", group.name)
                : only_for_privileges_of(named->name, "grant privileges as this role"));
}

}  // namespace

Result<std::string> execute_grant_role(const ast::GrantRoleStatement& statement,
                                       StatementContext& context) {
    const MembershipOptions options{statement.admin, statement.inherit, statement.set};
    std::optional<RoleDescriptor> named;
    if (statement.granted_by) named = *TRY(role_of(*statement.granted_by, context));
    std::vector<Oid> grantees;
    for (const ast::RoleSpec& spec : statement.grantees)
        grantees.push_back(TRY(role_of(spec, context))->oid);
    std::vector<Oid> groups;
    for (const ast::Privilege& granted : statement.granted_roles) {
        const RoleDescriptor* group = TRY(get_role(granted.name, context));
        // This first check keeps an unprivileged role from taking the locks.
        TRY(check_may_grant(*group, statement.is_grant, context));
        groups.push_back(group->oid);
    }
    // A fixed order keeps two such statements from deadlocking.
    std::set<Oid> locked(groups.begin(), groups.end());
    locked.insert(grantees.begin(), grantees.end());
    for (const Oid role : locked) TRY(lock_role_for_memberships(role, context));
    for (const Oid group : groups) {
        RoleMembers members = TRY(RoleMembers::lock(group, context));
        TRY(check_may_grant(members.group(), statement.is_grant, context));
        const Oid grantor =
            TRY(choose_grantor(members.group(), named, statement.is_grant, context));
        for (const Oid member : grantees)
            TRY(statement.is_grant ? members.grant(member, grantor, options)
                                   : members.revoke(member, grantor, options));
        if (!statement.is_grant || statement.admin == false)
            TRY(members.revoke_abandoned(statement.behavior == ast::DropBehavior::kCascade));
    }
    return std::string(statement.is_grant ? "GRANT ROLE" : "REVOKE ROLE");
}

Status grant_to_creator(Oid role, StatementContext& context) {
    if (is_superuser(context)) return {};
    const Oid creator = context.current_role();
    RoleMembers members = TRY(RoleMembers::lock(role, context));
    TRY(members.grant(creator, kBootstrapRole, {.admin = true, .inherit = false, .set = false}));
    const std::string wanted = TRY(context.eval().setting("createrole_self_grant", true));
    const MembershipOptions options{.inherit = boost::icontains(wanted, "inherit"),
                                    .set = boost::icontains(wanted, "set")};
    return *options.inherit || *options.set ? members.grant(creator, creator, options) : Status();
}

Status remove_memberships(Oid role, StatementContext& context) {
    RoleMembers members = TRY(RoleMembers::lock(role, context));
    TRY(members.revoke_if([](const RoleGrant&) { return true; }));
    RoleDescriptor emptied = *context.catalog().role(role);
    if (emptied.member_of.empty()) return {};
    emptied.member_of.clear();
    return context.save(emptied);
}

Status revoke_granted_memberships(const std::set<Oid>& grantors, StatementContext& context) {
    std::set<Oid> groups;
    for (const auto& [oid, role] : context.catalog().roles())
        for (const Membership& membership : role->member_of)
            if (grantors.contains(membership.grantor) && context.catalog().role(membership.role))
                groups.insert(membership.role);
    for (const Oid group : groups) {
        RoleMembers members = TRY(RoleMembers::lock(group, context));
        TRY(members.revoke_if(
            [&](const RoleGrant& grant) { return grantors.contains(grant.membership.grantor); }));
        TRY(members.revoke_abandoned(true));
    }
    return {};
}

}  // namespace aerolith
