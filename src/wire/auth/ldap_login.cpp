#include "wire/auth/ldap_login.h"

#include <ldap.h>

#include <memory>
#include <sstream>

#include "wire/auth/method_options.h"

namespace aerolith {
namespace {

constexpr timeval kLdapTimeout{10, 0};

struct Unbind {
    void operator()(LDAP* directory) const { ldap_unbind_ext(directory, nullptr, nullptr); }
};
using Directory = std::unique_ptr<LDAP, Unbind>;

Status checked(int code, std::string_view what) {
    if (code == LDAP_SUCCESS) return {};
    return error(SqlState::kConnectionFailure, "{}: {}", what, ldap_err2string(code));
}

Result<Directory> connect_to(const LdapOptions& options) {
    std::string uris;
    std::istringstream servers(options.server);
    for (std::string server; servers >> server;)
        uris += fmt::format("{}://{}{}{} ", options.scheme.empty() ? "ldap" : options.scheme,
                            server, options.port.empty() ? "" : ":", options.port);
    LDAP* opened = nullptr;
    TRY(checked(ldap_initialize(&opened, uris.c_str()), "could not initialize LDAP"));
    Directory directory(opened);
    const int version = LDAP_VERSION3;
    ldap_set_option(opened, LDAP_OPT_PROTOCOL_VERSION, &version);
    ldap_set_option(opened, LDAP_OPT_NETWORK_TIMEOUT, &kLdapTimeout);
    ldap_set_option(opened, LDAP_OPT_TIMEOUT, &kLdapTimeout);
    ldap_set_option(opened, LDAP_OPT_REFERRALS, LDAP_OPT_OFF);
    if (options.tls == "1")
        TRY(checked(ldap_start_tls_s(opened, nullptr, nullptr),
                    "could not start LDAP TLS session"));
    return directory;
}

int bind_as(LDAP* directory, const std::string& name, std::string password) {
    berval credentials{password.size(), password.data()};
    return ldap_sasl_bind_s(directory, name.c_str(), LDAP_SASL_SIMPLE, &credentials, nullptr,
                            nullptr, nullptr);
}

Result<std::string> find_user(LDAP* directory, const LdapOptions& options,
                              const std::string& user) {
    constexpr std::string_view kPlace = "$username";
    std::string filter = options.search_filter;
    if (filter.empty())
        filter = fmt::format(
            "({}={})", options.search_attribute.empty() ? "uid" : options.search_attribute, kPlace);
    for (std::size_t at = 0; (at = filter.find(kPlace, at)) != filter.npos; at += user.size())
        filter.replace(at, kPlace.size(), user);
    TRY(checked(
        bind_as(directory, options.bind_dn, options.bind_password),
        fmt::format("could not perform initial LDAP bind for ldapbinddn \"{}\"", options.bind_dn)));
    char no_attributes[] = LDAP_NO_ATTRS;
    char* attributes[] = {no_attributes, nullptr};
    LDAPMessage* found = nullptr;
    const int code =
        ldap_search_ext_s(directory, options.base_dn.c_str(), LDAP_SCOPE_SUBTREE, filter.c_str(),
                          attributes, 0, nullptr, nullptr, nullptr, 0, &found);
    const std::unique_ptr<LDAPMessage, decltype(&ldap_msgfree)> owned(found, ldap_msgfree);
    TRY(checked(code, fmt::format("could not search LDAP for filter \"{}\"", filter)));
    const int count = ldap_count_entries(directory, found);
    const std::unique_ptr<char, decltype(&ldap_memfree)> name(
        count == 1 ? ldap_get_dn(directory, ldap_first_entry(directory, found)) : nullptr,
        ldap_memfree);
    if (name) return std::string(name.get());
    return error(SqlState::kInvalidAuthorizationSpecification, "LDAP user \"{}\" {}", user,
                 count > 1 ? "is not unique" : "does not exist");
}

}  // namespace

bool LdapOptions::set(std::string_view name, const std::string& value) {
    return set_named_option(name, value,
                            {{"ldapserver", &server},
                             {"ldapport", &port},
                             {"ldapscheme", &scheme},
                             {"ldaptls", &tls},
                             {"ldapprefix", &prefix},
                             {"ldapsuffix", &suffix},
                             {"ldapbasedn", &base_dn},
                             {"ldapbinddn", &bind_dn},
                             {"ldapbindpasswd", &bind_password},
                             {"ldapsearchattribute", &search_attribute},
                             {"ldapsearchfilter", &search_filter}});
}

Status LdapOptions::check() const {
    const auto wrong = [](std::string text) {
        return Error(SqlState::kConfigFileError, std::move(text));
    };
    const bool names = !(prefix + suffix).empty();
    if (server.empty()) return missing_method_option("ldap", "ldapserver");
    if (!scheme.empty() && scheme != "ldap" && scheme != "ldaps")
        return wrong(fmt::format("invalid ldapscheme value: \"{}\"", scheme));
    if (!tls.empty()) TRY(check_flag_option("ldaptls", tls));
    if (port.find_first_not_of("0123456789") != port.npos)
        return wrong(fmt::format("invalid LDAP port number: \"{}\"", port));
    if (names && !(base_dn + bind_dn + bind_password + search_attribute + search_filter).empty())
        return wrong(
            "cannot use ldapbasedn, ldapbinddn, ldapbindpasswd, ldapsearchattribute, "
            "ldapsearchfilter, or ldapurl together with ldapprefix");
    if (!names && base_dn.empty())
        return wrong(
            "authentication method \"ldap\" requires argument \"ldapbasedn\", "
            "\"ldapprefix\", or \"ldapsuffix\" to be set");
    if (!search_attribute.empty() && !search_filter.empty())
        return wrong("cannot use ldapsearchattribute together with ldapsearchfilter");
    return {};
}

Status check_ldap_password(const LdapOptions& options, const std::string& user,
                           const std::string& password) {
    // A bind with an empty password is an anonymous bind, which would succeed.
    if (password.empty()) return empty_password_error();
    // These characters are special in LDAP filters or distinguished names.
    if (user.find_first_of("*()\\/,+\"<>;=") != user.npos)
        return Error(SqlState::kInvalidAuthorizationSpecification,
                     "invalid character in user name for LDAP authentication");
    const Directory directory = TRY(connect_to(options));
    const std::string name = options.base_dn.empty()
                                 ? options.prefix + user + options.suffix
                                 : TRY(find_user(directory.get(), options, user));
    const int code = bind_as(directory.get(), name, password);
    Status bound = checked(code, fmt::format("LDAP login failed for user \"{}\"", name));
    if (bound.ok() || LDAP_API_ERROR(code) || code == LDAP_BUSY || code == LDAP_UNAVAILABLE)
        return bound;
    return Error(SqlState::kInvalidPassword, std::string(bound.error().message()));
}

}  // namespace aerolith
