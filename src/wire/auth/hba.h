#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "wire/auth/gss_login.h"
#include "wire/auth/hba_address.h"
#include "wire/auth/ident_maps.h"
#include "wire/auth/ldap_login.h"
#include "wire/auth/method_options.h"
#include "wire/auth/oauth_options.h"
#include "wire/auth/pam_login.h"
#include "wire/auth/radius_login.h"

namespace aerolith {

/// The authentication methods of pg_hba.conf.
enum class HbaMethod : std::uint8_t {
    kTrust,
    kReject,
    kPeer,
    kScram,
    kPassword,
    kCertificate,
    kLdap,
    kMd5,  ///< SCRAM, or MD5 if the role's password is stored as an MD5 hash
    kOAuth,
    kGss,
    kPam,
    kRadius
};
/// The keywords of the methods, in the order of HbaMethod.
inline constexpr std::string_view kHbaMethodNames[] = {
    "trust", "reject", "peer",  "scram-sha-256", "password", "cert",
    "ldap",  "md5",    "oauth", "gss",           "pam",      "radius"};

/// Returns whether the method checks the password that is stored with the role.
inline bool uses_stored_password(HbaMethod method) {
    return method == HbaMethod::kScram || method == HbaMethod::kPassword ||
           method == HbaMethod::kMd5;
}
/// Returns whether the method passes a password to another service.
inline bool uses_external_password(HbaMethod method) {
    return method == HbaMethod::kLdap || method == HbaMethod::kPam || method == HbaMethod::kRadius;
}

/// The client certificate that a rule requires in addition to its method: none, any that the CA has signed (verify-ca),
/// or one whose name also maps to the role (verify-full).
enum class ClientCertificate : std::uint8_t { kNone, kAny, kOfUser };

/// The properties of a connection attempt that rules are matched against.
struct HbaRequest {
    bool is_local = false;
    bool is_encrypted = false;
    std::string_view address;  // IP address, 4 or 16 bytes
    std::string_view database;
    std::string_view user;
    // These are called only for a rule that needs them. Their errors end the search.
    MembershipTest is_member;
    HostNameLookup host_name;
};

/// One line of pg_hba.conf.
struct HbaRule {
    enum class Kind : std::uint8_t { kLocal, kHost, kHostSsl, kHostNoSsl };

    Kind kind = Kind::kLocal;
    std::vector<NamePattern> databases, users;
    HbaAddress address;
    HbaMethod method = HbaMethod::kReject;
    ClientCertificate certificate = ClientCertificate::kNone;
    std::string certificate_name;  ///< "CN", "DN", or empty for the common name
    std::string map;               ///< of pg_ident.conf
    LdapOptions ldap;
    OAuthOptions oauth;
    GssOptions gss;
    PamOptions pam;
    RadiusOptions radius;
    std::vector<std::string> options;  // "name=value", for pg_hba_file_rules
    int line = 0;

    /// Fails with F0000 if the line is invalid.
    static Result<HbaRule> parse(const AuthLine& line);
    Result<bool> matches(const HbaRequest& request) const;
};

/// Splits the rules of the whole cluster, which cannot include a node's files.
std::vector<AuthLine> split_cluster_rules(std::string_view text);

/// The parsed rules of pg_hba.conf. The first rule that matches a connection decides how it is authenticated.
class HbaRules {
  public:
    /// Parses the contents of pg_hba.conf. Fails with F0000 if there are no rules or a line is invalid. The error's
    /// context has the line number.
    static Result<HbaRules> parse(std::string_view text, const std::string& file = "pg_hba.conf",
                                  AuthIncludes includes = AuthIncludes::kReject);
    /// Returns the pg_hba.conf for a new data directory: peer authentication on the Unix socket, and SCRAM on the
    /// loopback addresses.
    static std::string_view default_text();

    /// Parses the rules of the whole cluster. Like parse(), but there may be none, and `local` rules and included files are invalid.
    static Result<HbaRules> parse_of_cluster(std::string_view text);
    /// Replaces the rules for TCP with those of `cluster`, if it has any.
    void apply(const HbaRules& cluster);

    const std::vector<HbaRule>& rules() const { return rules_; }
    /// Returns the first matching rule, or nullptr if there is none and the connection must be rejected.
    Result<const HbaRule*> find(const HbaRequest& request) const;

    /// The maps that the rules name. They are reloaded together with the rules.
    IdentMaps maps;

  private:
    std::vector<HbaRule> rules_;
};

}  // namespace aerolith
