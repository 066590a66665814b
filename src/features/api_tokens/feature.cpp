#include "session/feature.h"
#include "catalog/api_tokens.h"
#include "ddl/access/role_privileges.h"
#include "security/digest.h"
#include "security/hash.h"
#include "security/secure_random.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"

namespace aerolith {
namespace {

/// Returns the role if the caller may change its password.
Result<RoleDescriptor> role_for_token_change(SessionContext& session, std::string_view name,
                                             std::string_view function) {
    TRY(require_writable(fmt::format("aerolith.{}()", function), session));
    TRY(session.roles().check_not_shared(fmt::format("call aerolith.{}()", function)));
    const RoleDescriptor* role = session.catalog().find_role(name);
    if (!role) return error(SqlState::kUndefinedObject, "role \"{}\" does not exist", name);
    TRY(check_may_alter(*role, {}, session));
    return *role;
}

Status store_api_tokens(StatementContext& session, RoleDescriptor& role,
                        std::span<const ApiToken> tokens) {
    set_api_tokens(role, tokens);
    TRY(session.store().put(role));
    return session.catalog_changed();
}

Status check_api_token_name(std::string_view name) {
    const auto is_allowed = [](unsigned char byte) { return byte > ' ' && byte < 0x7F; };
    if (!name.empty() && name.size() <= 63 && std::ranges::all_of(name, is_allowed)) return {};
    return error(SqlState::kInvalidName, "invalid API token name \"{}\"", name)
        .hint("Use 1 to 63 printable ASCII characters without spaces.");
}

Result<Value> create_api_token(SessionContext& session, SessionFeatures& features,
                               const std::vector<Value>& arguments) {
    constexpr std::size_t kMaxTokensPerRole = 100;
    RoleDescriptor role = TRY(
        role_for_token_change(session, arguments[0].as<std::string_view>(), "create_api_token"));
    const std::string name(arguments[1].as<std::string_view>());
    TRY(check_api_token_name(name));
    std::vector<ApiToken> tokens = api_tokens_of(role);
    if (std::ranges::count(tokens, name, &ApiToken::name) > 0)
        return error(SqlState::kDuplicateObject, "API token \"{}\" of role \"{}\" already exists",
                     name, role.name);
    if (tokens.size() >= kMaxTokensPerRole)
        return error(SqlState::kProgramLimitExceeded,
                     "role \"{}\" cannot have more than {} API tokens", role.name,
                     kMaxTokensPerRole)
            .hint("Remove one with aerolith.revoke_api_token().");
    const std::string secret = std::string(kApiTokenPrefix) + to_hex(secure_random_bytes(32));
    tokens.push_back({name, to_hex(sha256(secret)), session.eval().transaction_time()});
    if (arguments.size() > 2) tokens.back().expires_at = arguments[2].as<std::int64_t>();
    TRY(features.check(&SessionHooks::before_role_change, "CREATE API TOKEN", role, name));
    TRY(store_api_tokens(session, role, tokens));
    return Value::text(secret);
}

Result<Value> revoke_api_token(SessionContext& session, SessionFeatures& features,
                               const std::vector<Value>& arguments) {
    RoleDescriptor role = TRY(
        role_for_token_change(session, arguments[0].as<std::string_view>(), "revoke_api_token"));
    const auto name = arguments[1].as<std::string_view>();
    std::vector<ApiToken> tokens = api_tokens_of(role);
    if (std::erase_if(tokens, [&](const ApiToken& token) { return token.name == name; }) == 0)
        return error(SqlState::kUndefinedObject, "API token \"{}\" of role \"{}\" does not exist",
                     name, role.name);
    TRY(features.check(&SessionHooks::before_role_change, "REVOKE API TOKEN", role, name));
    TRY(store_api_tokens(session, role, tokens));
    return Value::boolean(true);
}

constexpr FunctionSpec kApiTokenCalls[] = {
    volatile_call<create_api_token>(15540, "aerolith.create_api_token(text, text) -> text",
                                    "Creates and returns an API token for a role, under a name."),
    volatile_call<create_api_token>(
        15541, "aerolith.create_api_token(text, text, timestamptz) -> text",
        "Creates and returns an API token that expires at the given time."),
    volatile_call<revoke_api_token>(15542, "aerolith.revoke_api_token(text, text) -> boolean",
                                    "Revokes the API token of a role that has the given name."),
};

}  // namespace

Feature api_tokens_feature() {
    return {.functions = {kApiTokenCalls}};
}

}  // namespace aerolith
