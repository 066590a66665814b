#include "api/auth/authenticator.h"

#include "api/auth/role_access.h"
#include "api/core/fibers.h"
#include "catalog/api_tokens.h"
#include "monitoring/api_counters.h"
#include "runtime/blocking.h"
#include "security/base64.h"
#include "security/digest.h"
#include "security/hash.h"
#include "security/md5_password.h"
#include "security/secure_random.h"
#include "session/instance.h"
#include "session/instance_parts.h"
#include "session/settings/settings.h"
#include "types/json/json_writer.h"
#include "wire/auth/hba.h"
#include "wire/shared.h"

namespace aerolith::api {
namespace {

constexpr std::size_t kLoginsPerGeneration = 4096, kMaxLoginNameBytes = 63;
constexpr std::chrono::seconds kExternalCheckInterval{60};

Error bad_credentials(std::string message) {
    return Error(SqlState::kInvalidAuthorizationSpecification, std::move(message));
}

/// Returns the rest of an Authorization header, or nullopt if it has another scheme.
std::optional<std::string_view> credential_of_scheme(std::string_view header,
                                                     std::string_view scheme) {
    if (!same_setting_word(header.substr(0, header.find(' ')), scheme)) return std::nullopt;
    return header.substr(std::min(header.find_first_not_of(' ', scheme.size()), header.size()));
}

struct BasicCredentials {
    std::string user, password;
};

std::optional<BasicCredentials> decode_basic_credentials(std::string_view header) {
    const std::string pair =
        base64_decode(credential_of_scheme(header, "basic").value_or("")).value_or("");
    const std::size_t colon = pair.find(':');
    if (colon > kMaxLoginNameBytes || !check_request_text(pair).ok()) return std::nullopt;
    return BasicCredentials{pair.substr(0, colon), pair.substr(colon + 1)};
}

Status check_login_expiry(const Login& login) {
    if (login.expiry == INT64_MAX || system_clock().wall_micros() < login.expiry) return {};
    return bad_credentials(fmt::format("credentials of role \"{}\" have expired", login.role));
}

Status verify_api_token(std::string_view token, const Catalog& catalog, Login& login) {
    login.method = LoginMethod::kToken;
    login.verifier = to_hex(sha256(token));
    for (const auto& [oid, role] : catalog.roles()) {
        for (const ApiToken& stored : api_tokens_of(*role)) {
            if (stored.hash != login.verifier) continue;
            login.role = role->name;
            login.session.system_user = "token:" + stored.name;
            return {};
        }
    }
    return bad_credentials("API token is unknown or has been revoked");
}

}  // namespace

std::string user_of_basic_credentials(std::string_view authorization) {
    return decode_basic_credentials(authorization).value_or(BasicCredentials()).user;
}

Authenticator::Authenticator(const ApiOptions& options, Instance& instance, const WireShared& wire)
    : options_(options),
      instance_(instance),
      wire_(wire),
      jwt_(options.jwt, wire.options.log),
      salt_(secure_random_bytes(16)) {}

Result<LoginPtr> Authenticator::authenticate(std::string_view authorization,
                                             const ClientAddress& client,
                                             const SessionTarget& target, const Catalog& catalog) {
    const char variant = static_cast<char>(client.is_encrypted + 2 * target.has_fixed_settings +
                                           4 * target.reads_locally);
    const std::string key =
        sha256((salt_ + client.host + variant + target.database + '\0').append(authorization));
    LoginPtr login = find_cached(key, catalog);
    if (!login) {
        login = TRY(log_in(authorization, client, target, catalog));
        cache(key, login);
    } else if (login->has_password()) {
        // Otherwise a throttled client could still recognize the right password.
        TRY(admit(*login, {}));
    }
    if (rates_.admit(login->role_id, login->requests_per_second, system_clock().monotonic_nanos()))
        return login;
    ++api_counters.rate_limited;
    return error(SqlState::kConfigurationLimitExceeded,
                 "role \"{}\" exceeds its limit of {} requests per second", login->role,
                 login->requests_per_second)
        .hint("Retry later. A superuser can raise aerolith.api_rate_limit.");
}

Result<LoginPtr> Authenticator::refresh(const Login& login, const Catalog& catalog) {
    const SettingFiles& files = *instance_.parts().setting_files;
    std::shared_ptr<Login> updated;
    if (auto rules = wire_.rules(); login.rules != rules ||
                                    login.catalog_number != catalog.number() ||
                                    login.files_generation != files.generation()) {
        updated = std::make_shared<Login>(login);
        updated->rules = std::move(rules);
        TRY(derive_role_access(*updated, catalog, files));
    }
    TRY(check_login_expiry(updated ? *updated : login));
    return LoginPtr(std::move(updated));
}

LoginPtr Authenticator::find_cached(const std::string& key, const Catalog& catalog) {
    LoginPtr login;
    {
        const std::lock_guard lock(mutex_);
        if (const auto found = recent_.find(key); found != recent_.end())
            login = found->second;
        else if (auto entry = older_.extract(key))
            login = recent_.insert(std::move(entry)).position->second;
    }
    if (!login || login->verify_again.passed()) return nullptr;
    const Result<LoginPtr> updated = refresh(*login, catalog);
    if (!updated.ok()) return nullptr;
    if (!*updated) return login;
    cache(key, *updated);
    return *updated;
}

void Authenticator::cache(const std::string& key, LoginPtr login) {
    const std::lock_guard lock(mutex_);
    if (recent_.size() >= kLoginsPerGeneration) older_ = std::exchange(recent_, {});
    recent_[key] = std::move(login);
}

Result<LoginPtr> Authenticator::log_in(std::string_view authorization, const ClientAddress& client,
                                       const SessionTarget& target, const Catalog& catalog) {
    if (authorization.empty() && options_.anonymous_role.empty())
        return bad_credentials("request has no credentials")
            .hint("Send a password, an API token or a JWT in the Authorization header.");
    auto login = std::make_shared<Login>();
    login->client = client;
    login->rules = wire_.rules();
    SessionOptions& session = login->session;
    session.database = target.database.empty() ? options_.database : target.database;
    session.application_name = options_.application_name;
    session.client_address = client.host;
    session.client_port = 0;  // The connections of one host share sessions.
    session.settings = options_.session_settings;
    session.settings.emplace_back("client_encoding", "UTF8");
    if (target.has_fixed_settings)
        session.settings.insert(session.settings.end(), {{"search_path", "pg_catalog"},
                                                         {"DateStyle", "ISO"},
                                                         {"TimeZone", "UTC"},
                                                         {"standard_conforming_strings", "on"}});
    if (target.reads_locally) session.settings.emplace_back("read_from", "local");
    if (client.is_encrypted) session.encryption.emplace();

    const std::optional<BasicCredentials> basic = decode_basic_credentials(authorization);
    if (basic) {
        login->method = LoginMethod::kPassword;
        login->role = session.user = basic->user;
        TRY(admit(*login, {}));  // A throttled attempt takes as long as one with a cached password.
    }

    // Key derivation takes milliseconds, which the other clients of this I/O thread must not wait for.
    FiberExecutor& home = Fiber::current()->executor();
    Fiber::current()->move_to(*instance_.parts().workers);
    Status verified = basic ? verify_basic(basic->password, catalog, *login)
                            : verify_bearer(authorization, catalog, *login);
    session.user = login->role;
    if (verified.ok())
        verified = derive_role_access(*login, catalog, *instance_.parts().setting_files);
    if (verified.ok()) verified = check_login_expiry(*login);
    verified = admit(*login, std::move(verified));
    return_to(home);
    TRY(std::move(verified));
    if (login->claims.empty())
        login->claims = JsonWriter().open('{').member("role", login->role).close('}').take();
    return LoginPtr(std::move(login));
}

Status Authenticator::admit(const Login& login, Status verified) {
    // Wrong passwords must not lock a role's tokens out, which cannot be guessed.
    if (login.has_password() || !verified.ok())
        verified = instance_.admit_login(login.session, std::move(verified));
    if (verified.ok()) return verified;
    ++api_counters.failed_logins;
    wire_.log(Severity::kLog, fmt::format("API login from {} failed: {}", login.client.host,
                                          verified.error().message()));
    return verified;
}

/// Also handles a request without credentials.
Status Authenticator::verify_bearer(std::string_view authorization, const Catalog& catalog,
                                    Login& login) {
    if (authorization.empty()) {
        login.role = options_.anonymous_role;
        login.is_anonymous = true;
        return {};
    }
    const std::string_view credential = credential_of_scheme(authorization, "bearer").value_or("");
    if (credential.empty())
        return bad_credentials("Authorization header is malformed")
            .hint("Use Bearer with a token, or Basic with \"user:password\" in UTF-8 and base64.");
    if (credential.starts_with(kApiTokenPrefix))
        return verify_api_token(credential, catalog, login);

    login.method = LoginMethod::kJwt;
    VerifiedJwt token = TRY(jwt_.verify(credential));
    login.role = std::move(token.role);
    login.claims = std::move(token.claims);
    login.jwt_expiry = token.expiry;
    login.verify_again = Deadline::after(kExternalCheckInterval);
    login.session.system_user = "jwt:" + login.role;
    return {};
}

Status Authenticator::verify_basic(const std::string& password, const Catalog& catalog,
                                   Login& login) {
    const HbaRule& rule = *TRY(find_admitting_rule(login, catalog));
    const bool uses_ldap = rule.method == HbaMethod::kLdap;
    const std::hash<std::string> hash;
    FairShare place(waiting_checks_);
    if (!place.claim(hash(login.client.host), 1,
                     static_cast<std::uint64_t>(options_.max_connections) / 2))
        return Error(SqlState::kTooManyConnections, "too many password checks are in progress")
            .hint("Retry later.");
    const std::lock_guard turn(
        lanes_[uses_ldap ? kLanes + hash(login.role) % kLanes : hash(login.client.host) % kLanes]);
    if (uses_ldap) {
        login.method = LoginMethod::kLdap;
        login.session.system_user = "ldap:" + login.role;
        login.verify_again = Deadline::after(kExternalCheckInterval);
        Status checked;
        run_blocking(nullptr, [&](std::atomic<bool>&) {
            checked = check_ldap_password(rule.ldap, login.role, password);
        });
        if (checked.ok()) return {};
        wire_.log(Severity::kLog, checked.error().message());
        return external_rejection("LDAP", login.role, checked.error());
    }
    // A `trust` rule also needs the password, because browsers and proxies send requests on behalf of strangers.
    const RoleDescriptor* role = catalog.find_role(login.role);
    if (role && !(rule.method == HbaMethod::kScram && is_md5_password(role->password)))
        login.verifier = role->password;
    login.session.system_user = "password:" + login.role;
    if (matches_password(login.verifier, login.role, password)) return {};
    return error(SqlState::kInvalidPassword, "password authentication failed for user \"{}\"",
                 login.role);
}

}  // namespace aerolith::api
