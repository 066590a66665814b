#include "wire/auth/hba.h"

#include <algorithm>

namespace aerolith {

namespace {

bool names_database(const std::vector<HbaRule::Word>& words, const HbaRequest& request) {
    for (const HbaRule::Word& word : words) {
        if (word.is("all")) return true;
        if (word.is("replication")) continue;
        if (request.database == (word.is("sameuser") ? request.user : std::string_view(word.text)))
            return true;
    }
    return false;
}

bool is_in_network(std::string_view address, std::string_view network, std::string_view mask) {
    if (address.size() != network.size()) return false;
    for (std::size_t i = 0; i < address.size(); ++i) {
        if ((address[i] & mask[i]) != (network[i] & mask[i])) return false;
    }
    return true;
}

}  // namespace

bool HbaRule::matches(const HbaRequest& request) const {
    if (request.is_local != (kind == Kind::kLocal)) return false;
    if (kind == Kind::kHostSsl && !request.is_encrypted) return false;
    if (kind == Kind::kHostNoSsl && request.is_encrypted) return false;
    if (kind != Kind::kLocal && !any_address && !is_in_network(request.address, network, mask))
        return false;
    const auto names_user = [&](const Word& word) {
        return word.is("all") || word.text == request.user;
    };
    return names_database(databases, request) && std::ranges::any_of(users, names_user);
}

const HbaRule* HbaRules::find(const HbaRequest& request) const {
    for (const HbaRule& rule : rules_) {
        if (rule.matches(request)) return &rule;
    }
    return nullptr;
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
           "#          trust          no authentication\n"
           "#          reject         reject the connection\n"
           "#\n"
           "# TYPE  DATABASE  USER  ADDRESS        METHOD\n"
           "local   all       all                  peer\n"
           "host    all       all   127.0.0.1/32   scram-sha-256\n"
           "host    all       all   ::1/128        scram-sha-256\n";
}

}  // namespace aerolith
