#include "wire/auth/gss_login.h"

#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>

#include "wire/auth/login_attempt.h"
#include "wire/auth/login_call.h"

namespace aerolith {
namespace {

/// Returns the contents of a buffer that the library has allocated, and frees it.
std::string take_gss_buffer(gss_buffer_desc& buffer) {
    std::string bytes(static_cast<const char*>(buffer.value), buffer.length);
    OM_uint32 minor = 0;
    gss_release_buffer(&minor, &buffer);
    return bytes;
}

Error gss_failure(std::string_view what, OM_uint32 major, OM_uint32 minor) {
    const auto text = [](OM_uint32 code, int type) {
        OM_uint32 ignored = 0, position = 0;
        gss_buffer_desc message{};
        gss_display_status(&ignored, code, type, GSS_C_NO_OID, &position, &message);
        return take_gss_buffer(message);
    };
    return error(SqlState::kInvalidAuthorizationSpecification, "{}: {}: {}", what,
                 text(major, GSS_C_GSS_CODE), text(minor, GSS_C_MECH_CODE));
}

/// The server's side of a security context. Reads the keytab and writes the replay cache, so it blocks.
class GssAcceptor {
  public:
    struct Step {
        std::string reply;
        std::optional<std::string> principal;  ///< set when the exchange is complete
    };

    GssAcceptor(std::string key_file, const std::string& replay_file)
        : key_file_(std::move(key_file)), replay_cache_("file2:" + replay_file) {}
    GssAcceptor(const GssAcceptor&) = delete;
    GssAcceptor& operator=(const GssAcceptor&) = delete;
    ~GssAcceptor() {
        OM_uint32 minor = 0;
        gss_release_name(&minor, &client_);
        gss_delete_sec_context(&minor, &context_, GSS_C_NO_BUFFER);
        gss_release_cred(&minor, &keys_);
    }

    Result<Step> accept(std::string token) {
        if (keys_ == GSS_C_NO_CREDENTIAL) TRY(acquire_keys());
        OM_uint32 minor = 0, flags = 0;
        gss_release_name(&minor, &client_);
        gss_buffer_desc input{token.size(), token.data()}, output{};
        OM_uint32 major =
            gss_accept_sec_context(&minor, &context_, keys_, &input, GSS_C_NO_CHANNEL_BINDINGS,
                                   &client_, nullptr, &output, &flags, nullptr, nullptr);
        Step step{take_gss_buffer(output)};
        if (major == GSS_S_CONTINUE_NEEDED) return step;
        if (major != GSS_S_COMPLETE)
            return gss_failure("accepting GSS security context failed", major, minor);
        if (flags & GSS_C_ANON_FLAG)
            return Error(SqlState::kInvalidAuthorizationSpecification,
                         "the Kerberos ticket is anonymous");
        major = gss_display_name(&minor, client_, &output, nullptr);
        if (major != GSS_S_COMPLETE)
            return gss_failure("retrieving GSS user name failed", major, minor);
        step.principal = take_gss_buffer(output);
        return step;
    }

  private:
    /// Accepts tickets for any key of the keytab, and no other mechanism that the system may have.
    Status acquire_keys() {
        gss_key_value_element_desc entries[] = {{"rcache", replay_cache_.c_str()},
                                                {"keytab", key_file_.c_str()}};
        const gss_key_value_set_desc store{key_file_.empty() ? 1u : 2u, entries};
        OM_uint32 minor = 0;
        const OM_uint32 major =
            gss_acquire_cred_from(&minor, GSS_C_NO_NAME, GSS_C_INDEFINITE, gss_mech_set_krb5,
                                  GSS_C_ACCEPT, &store, &keys_, nullptr, nullptr);
        if (major == GSS_S_COMPLETE) return {};
        return gss_failure("could not read krb_server_keyfile", major, minor);
    }

    const std::string key_file_, replay_cache_;
    gss_cred_id_t keys_ = GSS_C_NO_CREDENTIAL;
    gss_ctx_id_t context_ = GSS_C_NO_CONTEXT;
    gss_name_t client_ = GSS_C_NO_NAME;
};

Result<std::string> exchange_gss_tokens(LoginAttempt& attempt) {
    static LoginCalls calls("Kerberos");
    const auto acceptor = std::make_shared<GssAcceptor>(
        attempt.shared.backend.kerberos_key_file(), attempt.shared.options.kerberos_replay_file);
    attempt.peer.set_stage(FrameStage::kAuthenticationToken);
    attempt.request(AuthenticationCode::kGss);
    for (;;) {
        const std::string token = TRY(attempt.next_response());
        Result<GssAcceptor::Step> step = calls.run(
            attempt.peer.login_token(), [acceptor, token] { return acceptor->accept(token); });
        if (!step.ok() && is_unfinished_call(step.error())) return step.take_error();
        if (!step.ok()) return attempt.rejection("GSSAPI", step.error().message());
        if (!step->reply.empty()) attempt.request(AuthenticationCode::kGssContinue, step->reply);
        if (step->principal) return *step->principal;
    }
}

/// Returns the position of the "@" before the realm, or the size. A backslash escapes an "@" within a name.
std::size_t realm_separator(std::string_view principal) {
    for (std::size_t at = 0; at < principal.size(); at += principal[at] == '\\' ? 2 : 1)
        if (principal[at] == '@') return at;
    return principal.size();
}

}  // namespace

bool GssOptions::set(std::string_view name, const std::string& value) {
    return set_named_option(name, value,
                            {{"include_realm", &include_realm}, {"krb_realm", &realm}});
}

Status GssOptions::check() const {
    return check_flag_option("include_realm", include_realm);
}

Result<std::string> authenticate_gss(LoginAttempt& attempt, const HbaRule& rule) {
    std::string principal = TRY(exchange_gss_tokens(attempt));
    const std::size_t separator = realm_separator(principal);
    if (!rule.gss.realm.empty() && principal.substr(separator) != "@" + rule.gss.realm)
        return attempt.rejection("GSSAPI", fmt::format("principal \"{}\" is not in realm \"{}\"",
                                                       principal, rule.gss.realm));
    TRY(attempt.check_mapped(
        rule.map, rule.gss.include_realm == "1" ? principal : principal.substr(0, separator),
        "GSSAPI"));
    return principal;
}

}  // namespace aerolith
