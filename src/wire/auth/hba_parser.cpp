#include "wire/auth/hba.h"

namespace aerolith {

namespace {

Result<HbaRule::Kind> parse_kind(const std::string& word) {
    if (word == "local") return HbaRule::Kind::kLocal;
    if (word == "host" || word == "hostnogssenc") return HbaRule::Kind::kHost;
    if (word == "hostssl") return HbaRule::Kind::kHostSsl;
    if (word == "hostnossl") return HbaRule::Kind::kHostNoSsl;
    if (word == "hostgssenc")
        return invalid_auth_line(
            "connection type \"hostgssenc\" is not supported; use \"hostssl\"");
    return invalid_auth_line("invalid connection type \"{}\"", word);
}

Result<HbaMethod> parse_method(const std::string& word, HbaRule::Kind kind) {
    const bool is_local = kind == HbaRule::Kind::kLocal;
    if (word == "ident" && is_local) return HbaMethod::kPeer;
    if (word == "peer" && !is_local)
        return invalid_auth_line("peer authentication is only supported on local sockets");
    if (word == "gss" && is_local)
        return invalid_auth_line("gssapi authentication is not supported on local sockets");
    if (word == "cert" && kind != HbaRule::Kind::kHostSsl)
        return invalid_auth_line("cert authentication is only supported on hostssl connections");
    if (const auto* name = std::ranges::find(kHbaMethodNames, std::string_view(word));
        name != std::end(kHbaMethodNames))
        return static_cast<HbaMethod>(name - kHbaMethodNames);
    for (const char* known : {"ident", "sspi", "bsd"}) {
        if (word == known)
            return invalid_auth_line("authentication method \"{}\" is not supported", word);
    }
    return invalid_auth_line("invalid authentication method \"{}\"", word);
}

Result<std::vector<NamePattern>> take_names(std::span<const AuthField>& fields,
                                            std::string_view what) {
    if (fields.empty()) return invalid_auth_line("end-of-line before {} specification", what);
    std::vector<NamePattern> names;
    for (const AuthWord& word : fields.front()) names.push_back(TRY(NamePattern::of(word)));
    fields = fields.subspan(1);
    return names;
}

Status set_certificate_option(HbaRule& rule, const std::string& name, const std::string& value) {
    if (rule.kind != HbaRule::Kind::kHostSsl)
        return invalid_auth_line("{} can only be configured for \"hostssl\" rows", name);
    if (name == "clientname" && (value == "CN" || value == "DN"))
        rule.certificate_name = value;
    else if (name == "clientcert" && value == "verify-full")
        rule.certificate = ClientCertificate::kOfUser;
    else if (name == "clientcert" && value == "verify-ca" && rule.method != HbaMethod::kCertificate)
        rule.certificate = ClientCertificate::kAny;
    else
        return invalid_auth_line("invalid value for {}: \"{}\"", name, value);
    return {};
}

/// Returns false if the rule's method has no such option.
bool set_method_option(HbaRule& rule, const std::string& name, const std::string& value) {
    const auto set_map = [&] { return set_named_option(name, value, {{"map", &rule.map}}); };
    switch (rule.method) {
        case HbaMethod::kPeer:
        case HbaMethod::kCertificate:
            return set_map();
        case HbaMethod::kLdap:
            return rule.ldap.set(name, value);
        case HbaMethod::kOAuth:
            return set_map() || rule.oauth.set(name, value);
        case HbaMethod::kGss:
            return set_map() || rule.gss.set(name, value);
        case HbaMethod::kPam:
            return rule.pam.set(name, value);
        case HbaMethod::kRadius:
            return rule.radius.set(name, value);
        default:
            return false;
    }
}

Status parse_option(HbaRule& rule, const std::string& option) {
    const std::size_t equals = option.find('=');
    if (equals == option.npos)
        return invalid_auth_line("authentication option not in name=value format: {}", option);
    const std::string name = option.substr(0, equals), value = option.substr(equals + 1);
    // A repeated or empty option would silently drop a restriction.
    for (const std::string& earlier : rule.options)
        if (earlier.starts_with(name + "="))
            return invalid_auth_line("authentication option \"{}\" is given twice", name);
    if (value.empty() && !name.starts_with("ldap"))
        return invalid_auth_line("authentication option \"{}\" has no value", name);
    rule.options.push_back(option);
    if (name == "clientcert" || name == "clientname")
        return set_certificate_option(rule, name, value);
    if (set_method_option(rule, name, value)) return {};
    return invalid_auth_line("authentication option \"{}\" is not supported with this method",
                             name);
}

Status check_rule_options(const HbaRule& rule) {
    if (!rule.certificate_name.empty() && rule.certificate != ClientCertificate::kOfUser)
        return invalid_auth_line("clientname requires the method cert or clientcert=verify-full");
    if (rule.method == HbaMethod::kLdap) return rule.ldap.check();
    if (rule.method == HbaMethod::kOAuth) return rule.oauth.check();
    if (rule.method == HbaMethod::kGss) return rule.gss.check();
    if (rule.method == HbaMethod::kPam) return rule.pam.check();
    if (rule.method == HbaMethod::kRadius) return rule.radius.check();
    return {};
}

Result<std::vector<HbaRule>> parse_hba_lines(const std::vector<AuthLine>& lines) {
    std::vector<HbaRule> rules;
    for (const AuthLine& line : lines) {
        Result<HbaRule> rule = HbaRule::parse(line);
        if (!rule.ok()) return line.locate(rule.take_error());
        rules.push_back(std::move(*rule));
    }
    return rules;
}

}  // namespace

Result<HbaRule> HbaRule::parse(const AuthLine& line) {
    if (!line.error.empty()) return invalid_auth_line("{}", line.error);
    std::span<const AuthField> fields = line.fields;
    HbaRule rule;
    rule.line = line.number;
    const AuthWord type = TRY(take_single_word(fields, "connection type", "connection type"));
    rule.kind = TRY(parse_kind(type.text));
    rule.databases = TRY(take_names(fields, "database"));
    rule.users = TRY(take_names(fields, "role"));
    if (rule.kind != Kind::kLocal) rule.address = TRY(HbaAddress::take(fields));
    const AuthWord method =
        TRY(take_single_word(fields, "authentication method", "authentication type"));
    rule.method = TRY(parse_method(method.text, rule.kind));
    if (rule.method == HbaMethod::kCertificate) rule.certificate = ClientCertificate::kOfUser;
    for (const AuthField& field : fields)
        for (const AuthWord& option : field) TRY(parse_option(rule, option.text));
    TRY(check_rule_options(rule));
    return rule;
}

std::vector<AuthLine> split_cluster_rules(std::string_view text) {
    return split_auth_file(text, "pg_hba.cluster.conf", AuthIncludes::kReject);
}

Result<HbaRules> HbaRules::parse_of_cluster(std::string_view text) {
    HbaRules rules;
    rules.rules_ = TRY(parse_hba_lines(split_cluster_rules(text)));
    if (std::ranges::count(rules.rules_, HbaRule::Kind::kLocal, &HbaRule::kind) == 0) return rules;
    return Error(SqlState::kConfigFileError,
                 "the rules of a cluster cannot contain \"local\" lines")
        .hint(
            "Each node's own pg_hba.conf governs its Unix socket, so that its operator can always "
            "connect.");
}

Result<HbaRules> HbaRules::parse(std::string_view text, const std::string& file,
                                 AuthIncludes includes) {
    HbaRules rules;
    rules.rules_ = TRY(parse_hba_lines(split_auth_file(text, file, includes)));
    if (rules.rules_.empty())
        return invalid_auth_line("configuration file \"{}\" contains no entries", file);
    return rules;
}

}  // namespace aerolith
