#include "wire/auth/hba_listing.h"

#include "common/uri_text.h"
#include "runtime/disk.h"
#include "wire/auth/hba.h"

namespace aerolith {
namespace {

std::vector<std::string> texts_of(const std::vector<NamePattern>& names) {
    std::vector<std::string> texts;
    texts.reserve(names.size());
    for (const NamePattern& name : names) texts.push_back(name.word().text);
    return texts;
}

AccessRule described(const HbaRule& rule) {
    constexpr std::string_view kTypes[] = {"local", "host", "hostssl", "hostnossl"};
    AccessRule shown{.type = std::string(kTypes[static_cast<int>(rule.kind)]),
                     .databases = texts_of(rule.databases),
                     .users = texts_of(rule.users),
                     .method = std::string(kHbaMethodNames[static_cast<int>(rule.method)]),
                     .options = rule.options};
    shown.address = rule.address.text;
    if (rule.address.kind == HbaAddress::Kind::kNetwork) {
        shown.address = ip_address_text(rule.address.network);
        shown.netmask = ip_address_text(rule.address.mask);
    }
    return shown;
}

std::vector<AccessRule> list_hba_lines(const std::vector<AuthLine>& lines) {
    std::vector<AccessRule> rules;
    for (const AuthLine& line : lines) {
        const Result<HbaRule> rule = HbaRule::parse(line);
        rules.push_back(rule.ok() ? described(*rule)
                                  : AccessRule{.error = std::string(rule.error().message())});
        rules.back().line = line.number;
    }
    return rules;
}

}  // namespace

Result<std::vector<AccessRule>> list_access_rules(const std::string& file,
                                                  const std::string& cluster_file) {
    std::vector<AccessRule> rules = list_hba_lines(TRY(read_auth_file(file)));
    if (!TRY(system_disk().exists(cluster_file))) return rules;
    const std::vector<AccessRule> of_cluster =
        list_hba_lines(split_cluster_rules(TRY(system_disk().read_file(cluster_file))));
    if (!of_cluster.empty())
        std::erase_if(rules, [](const AccessRule& rule) { return rule.type.starts_with("host"); });
    rules.insert(rules.end(), of_cluster.begin(), of_cluster.end());
    return rules;
}

Result<std::vector<AccessRule>> parse_cluster_rules(std::string_view text,
                                                    const SessionOptions* client,
                                                    const MembershipTest& is_member) {
    const HbaRules parsed = TRY(HbaRules::parse_of_cluster(text));
    std::vector<AccessRule> rules;
    if (!client) {
        std::ranges::transform(parsed.rules(), std::back_inserter(rules), described);
        return rules;
    }
    const std::string address = ip_address_bytes(client->client_address);
    CancelToken never;
    const HbaRule* rule =
        TRY(parsed.find({.is_encrypted = client->encryption.has_value(),
                         .address = address,
                         .database = client->database,
                         .user = client->user,
                         .is_member = is_member,
                         .host_name = [&] { return look_up_host_name(address, never); }}));
    if (rule) rules.push_back(described(*rule));
    return rules;
}

}  // namespace aerolith
