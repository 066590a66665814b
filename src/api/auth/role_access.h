#pragma once

#include "api/auth/login.h"

namespace aerolith {
class Catalog;
class SettingFiles;
struct HbaRule;
}  // namespace aerolith

namespace aerolith::api {

/// Returns whether the role `user` is `group` or a member of it, as `+group` in pg_hba.conf requires. Being a superuser
/// does not count.
bool belongs_to_group(const Catalog& catalog, std::string_view user, std::string_view group);

/// Returns the rule of `login.rules` that admits the client. Fails with 28000 if there is none, or if the rule requires
/// something that the API cannot check, such as a client certificate.
Result<const HbaRule*> find_admitting_rule(const Login& login, const Catalog& catalog);

/// Checks that the credential of `login` is still stored and that its role may connect, and sets the derived members.
/// Fails with 28000, with 42501 without the CONNECT privilege, or with 3D000 if the database does not exist.
Status derive_role_access(Login& login, const Catalog& catalog, const SettingFiles& files);

}  // namespace aerolith::api
