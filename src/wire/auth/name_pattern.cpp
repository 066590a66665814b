#include "wire/auth/name_pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include "security/digest.h"

namespace aerolith {
namespace {

std::string pcre2_error_text(int code) {
    PCRE2_UCHAR text[256] = {};
    pcre2_get_error_message(code, text, sizeof text);
    return reinterpret_cast<const char*>(text);
}

}  // namespace

Result<NamePattern> NamePattern::of(AuthWord word) {
    NamePattern pattern;
    pattern.word_ = std::move(word);
    if (!pattern.word_.text.starts_with('/')) return pattern;
    // The limit bounds the time for which a client that has not logged in can occupy an I/O thread.
    const std::string_view source = std::string_view(pattern.word_.text).substr(1);
    const std::string limited = fmt::format("(*LIMIT_MATCH=100000){}", source);
    int code = 0;
    PCRE2_SIZE offset = 0;
    // As in PostgreSQL, a line break is an ordinary character.
    pcre2_code* compiled =
        pcre2_compile(octets(limited), limited.size(),
                      PCRE2_UTF | PCRE2_DOLLAR_ENDONLY | PCRE2_DOTALL | PCRE2_NEVER_BACKSLASH_C,
                      &code, &offset, nullptr);
    if (!compiled)
        return invalid_auth_line("invalid regular expression \"{}\": {}", source,
                                 pcre2_error_text(code));
    pattern.regex_.reset(compiled, pcre2_code_free);
    return pattern;
}

Result<bool> NamePattern::matches(std::string_view name,
                                  std::optional<std::string_view>* first_group) const {
    if (!regex_) return word_.text == name;
    const std::unique_ptr<pcre2_match_data, decltype(&pcre2_match_data_free)> data(
        pcre2_match_data_create_from_pattern(regex_.get(), nullptr), pcre2_match_data_free);
    const int count =
        data ? pcre2_match(regex_.get(), octets(name), name.size(), 0, 0, data.get(), nullptr)
             : PCRE2_ERROR_NOMEMORY;
    if (count == PCRE2_ERROR_NOMATCH) return false;
    if (count < 0)
        return error(SqlState::kInvalidAuthorizationSpecification,
                     "regular expression match for a name failed: {}", pcre2_error_text(count));
    const PCRE2_SIZE* offsets = pcre2_get_ovector_pointer(data.get());
    if (first_group && count > 1 && offsets[2] != PCRE2_UNSET)
        *first_group = name.substr(offsets[2], offsets[3] - offsets[2]);
    return true;
}

Result<bool> NamePattern::matches_role(std::string_view role,
                                       const MembershipTest& is_member) const {
    if (word_.is("all")) return true;
    return is_group() ? is_member(std::string_view(word_.text).substr(1)) : matches(role);
}

}  // namespace aerolith
