#include "wire/auth/hba_listing.h"

#include <arpa/inet.h>

#include "common/uri_text.h"
#include "runtime/disk.h"
#include "wire/auth/hba.h"

namespace aerolith {
namespace {

std::string address_text(std::string_view bytes) {
    char text[INET6_ADDRSTRLEN];
    return inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), text, sizeof text);
}

std::vector<std::string> texts_of(const std::vector<HbaRule::Word>& words) {
    std::vector<std::string> texts;
    texts.reserve(words.size());
    for (const HbaRule::Word& word : words) texts.push_back(word.text);
    return texts;
}

AccessRule described(const HbaRule& rule) {
    constexpr std::string_view kTypes[] = {"local", "host", "hostssl", "hostnossl"};
    AccessRule shown{.type = std::string(kTypes[static_cast<int>(rule.kind)]),
                     .databases = texts_of(rule.databases),
                     .users = texts_of(rule.users),
                     .method = std::string(kHbaMethodNames[static_cast<int>(rule.method)]),
                     .options = rule.options};
    if (rule.any_address) shown.address = "all";
    if (!rule.network.empty()) {
        shown.address = address_text(rule.network);
        shown.netmask = address_text(rule.mask);
    }
    return shown;
}

Result<std::vector<AccessRule>> list_hba_lines(const std::string& file) {
    const std::string text = TRY(system_disk().read_file(file));
    std::vector<AccessRule> rules;
    std::string_view rest = text;
    for (int line = 1; !rest.empty(); ++line) {
        const Result<std::optional<HbaRule>> rule = parse_hba_line(take_before(rest, "\n"));
        if (rule.ok() && !*rule) continue;
        rules.push_back(rule.ok() ? described(**rule)
                                  : AccessRule{.error = std::string(rule.error().message())});
        rules.back().line = line;
    }
    return rules;
}

}  // namespace

Result<std::vector<AccessRule>> list_access_rules(const std::string& file,
                                                  const std::string& cluster_file) {
    std::vector<AccessRule> rules = TRY(list_hba_lines(file));
    if (!TRY(system_disk().exists(cluster_file))) return rules;
    const std::vector<AccessRule> of_cluster = TRY(list_hba_lines(cluster_file));
    if (!of_cluster.empty())
        std::erase_if(rules, [](const AccessRule& rule) { return rule.type.starts_with("host"); });
    rules.insert(rules.end(), of_cluster.begin(), of_cluster.end());
    return rules;
}

Result<std::vector<AccessRule>> parse_cluster_rules(std::string_view text,
                                                    const SessionOptions* client) {
    const HbaRules parsed = TRY(HbaRules::parse_of_cluster(text));
    std::vector<AccessRule> rules;
    if (!client) {
        std::ranges::transform(parsed.rules(), std::back_inserter(rules), described);
        return rules;
    }
    const bool is_ipv6 = client->client_address.find(':') != std::string::npos;
    std::string address(is_ipv6 ? 16 : 4, '\0');
    if (inet_pton(is_ipv6 ? AF_INET6 : AF_INET, client->client_address.c_str(), address.data()) !=
        1)
        address.clear();
    if (const HbaRule* rule = parsed.find({.is_encrypted = client->encryption.has_value(),
                                           .address = address,
                                           .database = client->database,
                                           .user = client->user}))
        rules.push_back(described(*rule));
    return rules;
}

}  // namespace aerolith
