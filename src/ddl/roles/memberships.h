#pragma once

#include <set>

#include "ddl/statement_context.h"

// Changes of role memberships. They lock the granted role and each member until the transaction ends.
namespace aerolith {

/// Gives the current role the ADMIN option on the role that it has just created, and the options of
/// createrole_self_grant. Does nothing for a superuser.
Status grant_to_creator(Oid role, StatementContext& context);

/// Removes the memberships in and of a role that is being dropped.
Status remove_memberships(Oid role, StatementContext& context);

/// Removes the memberships that one of `grantors` has granted, and those that depend on them.
Status revoke_granted_memberships(const std::set<Oid>& grantors, StatementContext& context);

}  // namespace aerolith
