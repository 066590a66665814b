#include "extensions/pgcrypto/pgp_options.h"

#include "common/name_list.h"
#include "common/number_spelling.h"
#include "functions/text/text_functions.h"
#include "types/type_parts.h"

namespace aerolith::pgcrypto {
namespace {

struct OptionRule {
    std::string_view name, in_notices;
    std::uint32_t PgpParameters::*field;
    std::uint32_t min = 0, max = UINT32_MAX;
};

constexpr OptionRule kOptionRules[] = {
    {"cipher-algo", "cipher_algo", &PgpParameters::cipher},
    {"s2k-mode", "s2k_mode", &PgpParameters::s2k_mode, 0, 3},
    {"s2k-count", "s2k_count", &PgpParameters::s2k_count, 1024, 65011712},
    {"s2k-digest-algo", "s2k_digest_algo", &PgpParameters::s2k_digest},
    {"sess-key", "use_sess_key", &PgpParameters::session_key},
    {"s2k-cipher-algo", "s2k_cipher_algo", &PgpParameters::s2k_cipher},
    {"disable-mdc", "disable_mdc", &PgpParameters::disable_mdc},
    {"compress-algo", "compress_algo", &PgpParameters::compression, 0, 3},
    {"unicode-mode", "unicode_mode", &PgpParameters::unicode},
    {"compress-level", "", &PgpParameters::compression_level, 0, 9},
    {"convert-crlf", "", &PgpParameters::convert_crlf},
    {"debug", "", &PgpParameters::debug},
};

Error illegal_option() {
    return crypto_error("Illegal argument to function");
}

Result<std::uint32_t> option_number(const OptionRule& rule, std::string_view text) {
    if (rule.name.ends_with("cipher-algo")) return TRY(PgpCipher::named(text)).id;
    if (rule.name.ends_with("digest-algo")) return digest_named(text);
    const auto value = exact_number<std::uint32_t>(text);
    if (!value || *value < rule.min || *value > rule.max) return illegal_option();
    return *value;
}

}  // namespace

Result<PgpOptions> PgpOptions::parse(std::string_view text) {
    constexpr std::string_view kExpect = "expect-";
    PgpOptions options;
    std::string lower;
    lower_text(trim_spaces(text), lower);
    for (std::string_view item : split_names(lower)) {
        const std::size_t equals = item.find('=');
        const std::string_view name = trim_spaces(item.substr(0, equals));
        const bool expects = name.starts_with(kExpect);
        const OptionRule* rule = std::ranges::find(
            kOptionRules, name.substr(expects ? kExpect.size() : 0), &OptionRule::name);
        if (equals == item.npos || rule == std::end(kOptionRules) ||
            (expects && rule->in_notices.empty()))
            return illegal_option();
        const std::uint32_t value = TRY(option_number(*rule, trim_spaces(item.substr(equals + 1))));
        (expects ? options.expected[rule->name] : options.*rule->field) = value;
    }
    if (options.s2k_mode != StringToKey::kIterated &&
        (options.s2k_mode > StringToKey::kSalted || options.s2k_count != 0))
        return illegal_option();
    return options;
}

void PgpOptions::report_unexpected(const PgpParameters& found, EvalContext& context) const {
    for (const OptionRule& rule : kOptionRules) {
        const auto wanted = expected.find(rule.name);
        if (wanted == expected.end() || wanted->second == found.*rule.field) continue;
        context.notice(
            {.severity = Severity::kNotice,
             .state = SqlState::kSuccessfulCompletion,
             .message = fmt::format("pgp_decrypt: unexpected {}: expected {} got {}",
                                    rule.in_notices, wanted->second, found.*rule.field)});
    }
}

}  // namespace aerolith::pgcrypto
