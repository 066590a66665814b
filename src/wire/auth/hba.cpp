#include "wire/auth/hba.h"

#include <algorithm>

namespace aerolith {

namespace {

Result<bool> names_database(const NamePattern& name, const HbaRequest& request) {
    const AuthWord& word = name.word();
    if (word.is("all")) return true;
    if (word.is("replication")) return false;  // stands for physical replication
    if (word.is("sameuser")) return request.database == request.user;
    if (word.is("samerole") || word.is("samegroup")) return request.is_member(request.database);
    return name.matches(request.database);
}

Result<bool> names_database_and_role(const HbaRule& rule, const HbaRequest& request) {
    for (const NamePattern& database : rule.databases) {
        if (!TRY(names_database(database, request))) continue;
        for (const NamePattern& user : rule.users)
            if (TRY(user.matches_role(request.user, request.is_member))) return true;
        break;
    }
    return false;
}

}  // namespace

Result<bool> HbaRule::matches(const HbaRequest& request) const {
    if (request.is_local != (kind == Kind::kLocal)) return false;
    if (kind == Kind::kHostSsl && !request.is_encrypted) return false;
    if (kind == Kind::kHostNoSsl && request.is_encrypted) return false;
    // A host name is the most costly condition, so it comes last.
    if (address.kind == HbaAddress::Kind::kHostName)
        return TRY(names_database_and_role(*this, request)) &&
               TRY(address.matches(request.address, request.host_name));
    return TRY(address.matches(request.address, request.host_name)) &&
           TRY(names_database_and_role(*this, request));
}

Result<const HbaRule*> HbaRules::find(const HbaRequest& request) const {
    for (const HbaRule& rule : rules_) {
        if (TRY(rule.matches(request))) return &rule;
    }
    return static_cast<const HbaRule*>(nullptr);
}

void HbaRules::apply(const HbaRules& cluster) {
    if (cluster.rules_.empty()) return;
    std::erase_if(rules_, [](const HbaRule& rule) { return rule.kind != HbaRule::Kind::kLocal; });
    rules_.insert(rules_.end(), cluster.rules_.begin(), cluster.rules_.end());
}

std::string_view HbaRules::default_text() {
    return "# Client authentication rules. The first line that matches a connection decides its "
           "method.\n"
           "# A connection that matches no line is rejected. The file is reloaded on SIGHUP.\n"
           "#\n"
           "# TYPE     local (Unix socket), host (TCP), hostssl (TLS only), hostnossl (no TLS)\n"
           "# METHOD   peer           the client's OS user name (data directory owner: also "
           "postgres)\n"
           "#          scram-sha-256  a password, verified without being sent\n"
           "#          password       a cleartext password; use only with hostssl\n"
           "#          cert           a certificate from --client-ca with the role as CN; hostssl "
           "only\n"
           "#          ldap           a cleartext password, checked by LDAP "
           "(docs/operations/access.md)\n"
           "#          oauth, gss, pam, radius  see docs/operations/single-sign-on.md\n"
           "#          trust          no authentication\n"
           "#          reject         reject the connection\n"
           "#\n"
           "# TYPE  DATABASE  USER  ADDRESS        METHOD\n"
           "local   all       all                  peer\n"
           "host    all       all   127.0.0.1/32   scram-sha-256\n"
           "host    all       all   ::1/128        scram-sha-256\n";
}

}  // namespace aerolith
