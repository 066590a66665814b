#include "wire/auth/pam_login.h"

#include <security/pam_appl.h>

#include <cstdlib>
#include <cstring>

#include "wire/auth/method_options.h"

namespace aerolith {
namespace {

/// Answers each hidden prompt with the password. The protocol cannot pass other questions to the client.
int answer_pam_prompts(int count, const pam_message** messages, pam_response** responses,
                       void* password) {
    if (count <= 0 || count > PAM_MAX_NUM_MSG) return PAM_CONV_ERR;
    for (int i = 0; i < count; ++i) {
        const int style = messages[i]->msg_style;
        if (style != PAM_PROMPT_ECHO_OFF && style != PAM_ERROR_MSG && style != PAM_TEXT_INFO)
            return PAM_CONV_ERR;
    }
    // PAM frees the responses, and modules treat a missing text as a failure.
    auto* answers = static_cast<pam_response*>(calloc(count, sizeof(pam_response)));
    if (!answers) return PAM_BUF_ERR;
    for (int i = 0; i < count; ++i)
        if (messages[i]->msg_style == PAM_PROMPT_ECHO_OFF)
            answers[i].resp = strdup(static_cast<const char*>(password));
    *responses = answers;
    return PAM_SUCCESS;
}

/// The throttling of logins replaces PAM's pause after a failure, which would only occupy a thread.
void skip_pam_delay(int, unsigned, void*) {}

}  // namespace

bool PamOptions::set(std::string_view name, const std::string& value) {
    return set_named_option(name, value,
                            {{"pamservice", &service}, {"pam_use_hostname", &use_host_name}});
}

Status PamOptions::check() const {
    return check_flag_option("pam_use_hostname", use_host_name);
}

Status check_pam_password(const std::string& service, const std::string& remote_host,
                          const std::string& user, const std::string& password) {
    if (password.empty()) return empty_password_error();
    const pam_conv conversation{answer_pam_prompts, const_cast<char*>(password.c_str())};
    pam_handle_t* handle = nullptr;
    int code = pam_start(service.c_str(), user.c_str(), &conversation, &handle);
    if (code != PAM_SUCCESS)
        return error(SqlState::kConnectionFailure, "could not create PAM authenticator: {}",
                     pam_strerror(nullptr, code));
    code = pam_set_item(handle, PAM_FAIL_DELAY, reinterpret_cast<const void*>(skip_pam_delay));
    if (code == PAM_SUCCESS && !remote_host.empty())
        code = pam_set_item(handle, PAM_RHOST, remote_host.c_str());
    // Without this flag, a module with `nullok` would accept any password for an account that has none.
    if (code == PAM_SUCCESS) code = pam_authenticate(handle, PAM_DISALLOW_NULL_AUTHTOK);
    const bool is_authenticated = code == PAM_SUCCESS;
    if (is_authenticated) code = pam_acct_mgmt(handle, PAM_DISALLOW_NULL_AUTHTOK);
    const std::string reason = pam_strerror(handle, code);
    pam_end(handle, code);
    if (code == PAM_SUCCESS) return {};
    // Modules do not distinguish an outage from a wrong password reliably, so every failure is throttled.
    return error(SqlState::kInvalidPassword, "{} failed: {}",
                 is_authenticated ? "pam_acct_mgmt" : "pam_authenticate", reason);
}

}  // namespace aerolith
