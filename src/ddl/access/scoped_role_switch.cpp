#include "ddl/access/scoped_role_switch.h"

#include "ddl/access/authorize.h"

namespace aerolith {

ScopedRoleSwitch::ScopedRoleSwitch(Oid role, StatementContext& context, std::string_view reason,
                                   SearchPath path)
    : context_(context),
      before_(context.current_role()),
      pinned_(context.role_restriction(), reason) {
    if (role == before_) return;
    // Every role may set search_path. The role changes last, because the destructor does not run after an exception.
    const Status guarded = path == SearchPath::kGuarded ? guard_search_path(role) : Status();
    ASSERT(guarded.ok());
    context_.become(role);
}

Status ScopedRoleSwitch::guard_search_path(Oid role) const {
    return authority_of(context_).owns(before_, role) ? Status() : use_safe_search_path();
}

}  // namespace aerolith
