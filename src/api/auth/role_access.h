#pragma once

#include "api/auth/login.h"

namespace aerolith {
class Catalog;
class SettingFiles;
struct HbaRule;
}  // namespace aerolith

namespace aerolith::api {

/// Returns the rule of `login.rules` that admits the client. Fails with 28000 if there is none, or if the rule requires
/// a client certificate.
Result<const HbaRule*> find_admitting_rule(const Login& login);

/// Checks that the credential of `login` is still stored and that its role may connect, and sets the derived members.
/// Fails with 28000, with 42501 without the CONNECT privilege, or with 3D000 if the database does not exist.
Status derive_role_access(Login& login, const Catalog& catalog, const SettingFiles& files);

}  // namespace aerolith::api
