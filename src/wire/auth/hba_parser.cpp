#include "common/number_spelling.h"
#include "common/uri_text.h"
#include "wire/auth/hba.h"

namespace aerolith {

namespace {

using Word = HbaRule::Word;
using Field = std::vector<Word>;  // words separated by commas

Error invalid(std::string message) {
    return Error(SqlState::kConfigFileError, std::move(message));
}

bool is_space(char c) {
    return c == ' ' || c == '\t' || c == '\r' || c == '\f';
}

/// Splits a line into fields at blanks, fields into words at commas; # begins a comment, "..."
/// quotes.
Result<std::vector<Field>> split_line(std::string_view line) {
    std::vector<Field> fields;
    bool in_field = false;
    bool after_comma = false;
    std::size_t at = 0;
    while (at < line.size() && line[at] != '#') {
        char c = line[at];
        if (is_space(c)) {
            in_field = after_comma;
            ++at;
            continue;
        }
        if (c == ',') {
            after_comma = in_field;
            ++at;
            continue;
        }
        if (!in_field) fields.emplace_back();
        Word word;
        if (c == '"') {
            std::size_t end = line.find('"', at + 1);
            if (end == line.npos) return invalid("unterminated quoted name");
            word = {std::string(line.substr(at + 1, end - at - 1)), true};
            at = end + 1;
        } else {
            std::size_t end = line.find_first_of(" \t\r\f,#\"", at);
            word.text = line.substr(at, end - at);
            at = std::min(end, line.size());
        }
        fields.back().push_back(std::move(word));
        in_field = true;
        after_comma = false;
    }
    return fields;
}

Result<HbaRule::Kind> parse_kind(const std::string& word) {
    if (word == "local") return HbaRule::Kind::kLocal;
    if (word == "host" || word == "hostnogssenc") return HbaRule::Kind::kHost;
    if (word == "hostssl") return HbaRule::Kind::kHostSsl;
    if (word == "hostnossl") return HbaRule::Kind::kHostNoSsl;
    return invalid(fmt::format("invalid connection type \"{}\"", word));
}

Result<HbaMethod> parse_method(const std::string& word, bool is_local) {
    if (word == "peer" && !is_local)
        return invalid("peer authentication is only supported on local sockets");
    if (const auto* name = std::ranges::find(kHbaMethodNames, std::string_view(word));
        name != std::end(kHbaMethodNames))
        return static_cast<HbaMethod>(name - kHbaMethodNames);
    for (const char* known : {"ident", "gss", "sspi", "pam", "bsd", "radius"}) {
        if (word == known)
            return invalid(fmt::format("authentication method \"{}\" is not supported yet", word));
    }
    return invalid(fmt::format("invalid authentication method \"{}\"", word));
}

std::string mask_of_bits(std::size_t bytes, int bits) {
    std::string mask(bytes, '\0');
    for (int i = 0; i < bits; ++i) mask[i / 8] = static_cast<char>(mask[i / 8] | (0x80 >> i % 8));
    return mask;
}

/// Parses the address, and the netmask if it is a separate field. Returns the number of fields consumed.
Result<std::size_t> parse_address(HbaRule& rule, const std::vector<Field>& fields) {
    if (fields.size() < 4) return invalid("end-of-line before IP address specification");
    const Word& word = fields[3].front();
    if (word.is("all")) {
        rule.any_address = true;
        return std::size_t{1};
    }
    std::size_t slash = word.text.find('/');
    rule.network = ip_address_bytes(word.text.substr(0, slash));
    if (rule.network.empty()) {
        return invalid(fmt::format("\"{}\" is not an IP address; host names are not supported yet",
                                   word.text));
    }
    if (slash != std::string::npos) {
        const int bits = exact_number<int>(word.text.substr(slash + 1)).value_or(-1);
        if (bits < 0 || bits > static_cast<int>(rule.network.size() * 8)) {
            return invalid(fmt::format("invalid CIDR mask in address \"{}\"", word.text));
        }
        rule.mask = mask_of_bits(rule.network.size(), bits);
        return std::size_t{1};
    }
    if (fields.size() < 5) return invalid("end-of-line before netmask specification");
    rule.mask = ip_address_bytes(fields[4].front().text);
    if (rule.mask.size() != rule.network.size()) {
        return invalid(fmt::format("invalid IP mask \"{}\"", fields[4].front().text));
    }
    return std::size_t{2};
}

/// name=value or name="value".
Status parse_option(HbaRule& rule, const Field& field) {
    const std::string& first = field.front().text;
    const std::size_t equals = first.find('=');
    const bool is_quoted = field.size() == 2 && field[1].quoted && equals + 1 == first.size();
    if (equals == first.npos || (field.size() > 1 && !is_quoted))
        return invalid(
            fmt::format("authentication option not in name=value format: {}", field.back().text));
    const std::string name = first.substr(0, equals),
                      value = is_quoted ? field[1].text : first.substr(equals + 1);
    rule.options.push_back(name + "=" + value);
    if (name == "clientcert") {
        if (rule.kind != HbaRule::Kind::kHostSsl)
            return invalid("clientcert can only be configured for \"hostssl\" rows");
        if (value != "verify-full" &&
            (value != "verify-ca" || rule.method == HbaMethod::kCertificate))
            return invalid(fmt::format("invalid value for clientcert: \"{}\"", value));
        rule.certificate =
            value == "verify-ca" ? ClientCertificate::kAny : ClientCertificate::kOfUser;
        return {};
    }
    if (rule.method == HbaMethod::kLdap && rule.ldap.set(name, value)) return {};
    return invalid(
        fmt::format("authentication option \"{}\" is not supported with this method", name));
}

Result<HbaRule> parse_rule(const std::vector<Field>& fields) {
    HbaRule rule;
    rule.kind = TRY(parse_kind(fields[0].front().text));
    if (fields.size() < 2) return invalid("end-of-line before database specification");
    if (fields.size() < 3) return invalid("end-of-line before role specification");
    rule.databases = fields[1];
    rule.users = fields[2];
    for (const Field& names : {fields[1], fields[2]}) {
        for (const Word& word : names) {
            if (!word.quoted && (word.text[0] == '+' || word.text[0] == '@')) {
                return invalid(fmt::format(
                    "invalid name \"{}\": +role and @file are not supported in pg_hba.conf yet",
                    word.text));
            }
        }
    }
    for (const Word& word : rule.databases)
        if (word.is("samerole") || word.is("samegroup"))
            return invalid(fmt::format("{} is not supported in pg_hba.conf yet", word.text));
    std::size_t next = 3;
    bool is_local = rule.kind == HbaRule::Kind::kLocal;
    if (!is_local) next += TRY(parse_address(rule, fields));
    if (fields.size() <= next) return invalid("end-of-line before authentication method");
    rule.method = TRY(parse_method(fields[next].front().text, is_local));
    if (rule.method == HbaMethod::kCertificate) {
        if (rule.kind != HbaRule::Kind::kHostSsl)
            return invalid("cert authentication is only supported on hostssl connections");
        rule.certificate = ClientCertificate::kOfUser;
    }
    while (++next < fields.size()) TRY(parse_option(rule, fields[next]));
    if (rule.method == HbaMethod::kLdap) TRY(rule.ldap.check());
    return rule;
}

}  // namespace

Result<std::optional<HbaRule>> parse_hba_line(std::string_view line) {
    std::vector<Field> fields = TRY(split_line(line));
    if (fields.empty()) return std::optional<HbaRule>();
    return std::optional<HbaRule>(TRY(parse_rule(fields)));
}

Result<HbaRules> HbaRules::parse_lines(std::string_view text, std::string_view file_name) {
    HbaRules rules;
    for (int number = 1; !text.empty(); ++number) {
        auto rule = parse_hba_line(take_before(text, "\n"));
        if (!rule.ok()) {
            return std::move(rule.error())
                .context(fmt::format("line {} of configuration file \"{}\"", number, file_name));
        }
        if (!*rule) continue;
        (*rule)->line = number;
        rules.rules_.push_back(std::move(**rule));
    }
    return rules;
}

Result<HbaRules> HbaRules::parse_of_cluster(std::string_view text) {
    HbaRules rules = TRY(parse_lines(text, "pg_hba.cluster.conf"));
    if (std::ranges::count(rules.rules_, HbaRule::Kind::kLocal, &HbaRule::kind) == 0) return rules;
    return Error(SqlState::kConfigFileError,
                 "the rules of a cluster cannot contain \"local\" lines")
        .hint(
            "Each node's own pg_hba.conf governs its Unix socket, so that its operator can always "
            "connect.");
}

Result<HbaRules> HbaRules::parse(std::string_view text, std::string_view file_name) {
    HbaRules rules = TRY(parse_lines(text, file_name));
    if (rules.rules_.empty()) {
        return error(SqlState::kConfigFileError, "configuration file \"{}\" contains no entries",
                     file_name);
    }
    return rules;
}

}  // namespace aerolith
