#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "wire/auth/ldap_login.h"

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
    kMd5  ///< SCRAM, or MD5 if the role's password is stored as an MD5 hash
};
/// The keywords of the methods, in the order of HbaMethod.
inline constexpr std::string_view kHbaMethodNames[] = {
    "trust", "reject", "peer", "scram-sha-256", "password", "cert", "ldap", "md5"};

/// The client certificate that a rule requires in addition to its method: none, any that the CA has signed (verify-ca),
/// or one whose common name is also the role name (verify-full).
enum class ClientCertificate : std::uint8_t { kNone, kAny, kOfUser };

/// The properties of a connection attempt that rules are matched against.
struct HbaRequest {
    bool is_local = false;
    bool is_encrypted = false;
    std::string_view address;  // IP address, 4 or 16 bytes
    std::string_view database;
    std::string_view user;
};

/// One line of pg_hba.conf.
struct HbaRule {
    enum class Kind : std::uint8_t { kLocal, kHost, kHostSsl, kHostNoSsl };
    /// A database or role name, or a keyword such as `all` if it is not quoted.
    struct Word {
        std::string text;
        bool quoted = false;
        bool is(std::string_view keyword) const { return !quoted && text == keyword; }
    };

    Kind kind = Kind::kLocal;
    std::vector<Word> databases;
    std::vector<Word> users;
    bool any_address = false;
    std::string network;  // 4 or 16 bytes
    std::string mask;
    HbaMethod method = HbaMethod::kReject;
    ClientCertificate certificate = ClientCertificate::kNone;
    LdapOptions ldap;
    std::vector<std::string> options;  // "name=value", for pg_hba_file_rules
    int line = 0;

    bool matches(const HbaRequest& request) const;
};

/// Parses one line of pg_hba.conf. Returns `nullopt` for a blank or comment line. Fails with F0000 if it is invalid.
Result<std::optional<HbaRule>> parse_hba_line(std::string_view line);

/// The parsed rules of pg_hba.conf. The first rule that matches a connection decides how it is authenticated.
class HbaRules {
  public:
    /// Parses the contents of pg_hba.conf. Fails with F0000 if there are no rules or a line is invalid. The error's
    /// context has the line number.
    static Result<HbaRules> parse(std::string_view text,
                                  std::string_view file_name = "pg_hba.conf");
    /// Returns the pg_hba.conf for a new data directory: peer authentication on the Unix socket, and SCRAM on the
    /// loopback addresses.
    static std::string_view default_text();

    /// Parses the rules of the whole cluster. Like parse(), but there may be none, and `local` rules are invalid.
    static Result<HbaRules> parse_of_cluster(std::string_view text);
    /// Replaces the rules for TCP with those of `cluster`, if it has any.
    void apply(const HbaRules& cluster);

    const std::vector<HbaRule>& rules() const { return rules_; }
    /// Returns the first matching rule, or nullptr if there is none and the connection must be rejected.
    const HbaRule* find(const HbaRequest& request) const;

  private:
    static Result<HbaRules> parse_lines(std::string_view text, std::string_view file_name);

    std::vector<HbaRule> rules_;
};

}  // namespace aerolith
