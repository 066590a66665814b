#pragma once

#include "catalog/authority.h"
#include "types/type_parts.h"

namespace aerolith {

/// Returns the name under which the privileges on a setting are stored.
inline std::string parameter_acl_name(std::string_view setting) {
    return with_ascii_lower(setting);
}

/// Returns the access list of a setting, which need not exist.
inline Acl parameter_acl(std::string_view setting, const Catalog& catalog) {
    const auto found =
        catalog.objects<ParameterAclDescriptor>().find(kInvalidOid, parameter_acl_name(setting));
    return effective_acl(found ? found->acl : std::nullopt, AclKind::kParameter, kBootstrapRole);
}

/// Returns whether `role` is a superuser or has been granted `wanted` (SET or ALTER SYSTEM) on a setting.
inline bool has_parameter_privilege(Oid role, std::string_view setting, Privileges wanted,
                                    const Catalog& catalog, Oid database) {
    return AccessChecker(catalog, database)
               .granted(role, parameter_acl(setting, catalog), AclKind::kParameter) &
           wanted;
}

}  // namespace aerolith
