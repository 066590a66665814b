#include "api/auth/role_access.h"

#include "catalog/api_tokens.h"
#include "catalog/authority.h"
#include "catalog/global_settings.h"
#include "common/uri_text.h"
#include "security/hash.h"
#include "session/settings/setting_files.h"
#include "session/settings/setting_values.h"
#include "types/datetime/epoch.h"
#include "wire/auth/hba.h"

namespace aerolith::api {
namespace {

constexpr SqlState kLoginRejected = SqlState::kInvalidAuthorizationSpecification;

/// Returns the "name=value" entries of ALTER ROLE and ALTER DATABASE that apply, by increasing priority.
std::vector<std::string_view> stored_settings_of(const RoleDescriptor& role,
                                                 const DatabaseDescriptor& database,
                                                 const Catalog& catalog) {
    std::vector<std::string_view> all;
    const auto add = [&](const RoleDescriptor& holder, Oid scope) {
        for (const RoleSettings& entry : holder.settings)
            if (entry.database == scope)
                all.insert(all.end(), entry.settings.begin(), entry.settings.end());
    };
    add(*catalog.role(kBootstrapRole), kGlobalSettings);
    all.insert(all.end(), database.settings.begin(), database.settings.end());
    add(role, kInvalidOid);
    add(role, database.oid);
    return all;
}

Result<std::int64_t> limit_setting(std::string_view name, std::span<const std::string_view> stored,
                                   const SettingFiles& files) {
    std::int64_t value = files.integer(name);
    for (const std::string_view entry : stored)
        if (entry.substr(0, entry.find('=')) == name)
            value = std::stoll(
                TRY(canonical_setting(*find_setting(name), entry.substr(name.size() + 1))));
    return value;
}

Status check_stored_credential(Login& login, const RoleDescriptor& role, const HbaRule& rule) {
    login.expiry = login.jwt_expiry;
    const auto expire_at = [&](std::int64_t timestamp) {
        if (timestamp < login.expiry - kUnixMicrosAt2000)
            login.expiry = std::max<std::int64_t>(timestamp, 0) + kUnixMicrosAt2000;
    };
    if (role.valid_until) expire_at(*role.valid_until);
    if (login.method == LoginMethod::kToken) {
        const std::vector<ApiToken> tokens = api_tokens_of(role);
        const auto token = std::ranges::find(tokens, login.verifier, &ApiToken::hash);
        if (token == tokens.end()) return Error(kLoginRejected, "API token has been revoked");
        expire_at(token->expires_at);
    } else if (login.has_password()) {
        const bool uses_ldap = login.method == LoginMethod::kLdap;
        if (uses_ldap != (rule.method == HbaMethod::kLdap) ||
            (!uses_ldap && role.password != login.verifier))
            return error(kLoginRejected, "password of role \"{}\" has changed", role.name);
    }
    return {};
}

Status check_role_may_connect(const Login& login, const RoleDescriptor& role,
                              const DatabaseDescriptor& database, const Catalog& catalog) {
    if (login.needs_login_attribute() && !role.can_login)
        return error(kLoginRejected, "role \"{}\" is not permitted to log in", role.name);
    if (!login.needs_login_attribute() && role.superuser)
        return error(kLoginRejected, "superuser \"{}\" must use a password or an API token",
                     role.name);
    if (!(AccessChecker(catalog, database.oid).on(role.oid, database) & privilege::kConnect))
        return error(SqlState::kInsufficientPrivilege, "permission denied for database \"{}\"",
                     database.name)
            .detail("User does not have CONNECT privilege.");
    if (!database.allow_connections)
        return error(SqlState::kCannotConnectNow,
                     "database \"{}\" is not currently accepting connections", database.name);
    return {};
}

}  // namespace

bool belongs_to_group(const Catalog& catalog, std::string_view user, std::string_view group) {
    const RoleDescriptor *member = catalog.find_role(user), *found = catalog.find_role(group);
    return member && found &&
           AccessChecker(catalog, kInvalidOid).belongs_to(member->oid, found->oid);
}

Result<const HbaRule*> find_admitting_rule(const Login& login, const Catalog& catalog) {
    const auto is_member = [&](std::string_view group) {
        return belongs_to_group(catalog, login.role, group);
    };
    // Skipping such a rule could admit a client that it rejects.
    const auto host_name = [] {
        return Error(kLoginRejected,
                     "pg_hba.conf requires a host name, which the API does not look up");
    };
    const HbaRule* rule = TRY(login.rules->find({.is_encrypted = login.client.is_encrypted,
                                                 .address = ip_address_bytes(login.client.host),
                                                 .database = login.session.database,
                                                 .user = login.role,
                                                 .is_member = is_member,
                                                 .host_name = host_name}));
    if (!rule || rule->method == HbaMethod::kReject)
        return error(kLoginRejected, "{} host \"{}\", user \"{}\", database \"{}\", {}",
                     rule ? "pg_hba.conf rejects connection for" : "no pg_hba.conf entry for",
                     login.client.host, login.role, login.session.database,
                     login.client.is_encrypted ? "SSL encryption" : "no encryption");
    if (rule->method == HbaMethod::kCertificate || rule->certificate != ClientCertificate::kNone)
        return Error(kLoginRejected,
                     "pg_hba.conf requires a client certificate, which the API does not support");
    // Neither a stored password nor a token proves what another method requires, such as a second factor.
    if (!uses_stored_password(rule->method) && rule->method != HbaMethod::kTrust &&
        rule->method != HbaMethod::kLdap)
        return error(kLoginRejected,
                     "pg_hba.conf requires the method \"{}\", which the API does not support",
                     kHbaMethodNames[static_cast<int>(rule->method)]);
    return rule;
}

Status derive_role_access(Login& login, const Catalog& catalog, const SettingFiles& files) {
    const HbaRule& rule = *TRY(find_admitting_rule(login, catalog));
    const RoleDescriptor* role = catalog.find_role(login.role);
    if (!role || (login.role_id != kInvalidOid && login.role_id != role->oid))
        return error(kLoginRejected, "role \"{}\" does not exist", login.role);
    login.role_id = role->oid;
    TRY(check_stored_credential(login, *role, rule));
    const DatabaseDescriptor* found = catalog.find_database(login.session.database);
    if (!found)
        return error(SqlState::kInvalidCatalogName, "database \"{}\" does not exist",
                     login.session.database);
    const DatabaseDescriptor& database = *found;
    TRY(check_role_may_connect(login, *role, database, catalog));

    login.catalog_number = catalog.number();
    login.files_generation = files.generation();
    const std::vector<std::string_view> stored = stored_settings_of(*role, database, catalog);
    login.requests_per_second = TRY(limit_setting("aerolith.api_rate_limit", stored, files));
    login.max_request_bytes = static_cast<std::uint64_t>(TRY(
                                  limit_setting("aerolith.api_max_request_size", stored, files)))
                              << 10;
    login.max_import_bytes = static_cast<std::uint64_t>(
                                 TRY(limit_setting("aerolith.api_max_import_size", stored, files)))
                             << 10;
    login.session_key = sha256(fmt::format(
        "{} {} {} {} {} {} {} {} {} {}", role->oid, role->name, role->superuser,
        role->connection_limit, database.oid, database.connection_limit, login.client.host,
        login.client.is_encrypted, login.session.system_user, fmt::join(stored, "\n")));
    return {};
}

}  // namespace aerolith::api
