#include "types/text/libc_locale.h"

#include <unicode/locid.h>

#include <span>

#include "types/text/utf8.h"

namespace aerolith {
namespace {

bool is_iso_code(const char* const* codes, std::string_view code) {
    while (*codes && code != *codes) ++codes;
    return *codes != nullptr;
}

/// Windows names a locale by its language and country in English.
std::optional<std::string> windows_locale(std::string_view name) {
    std::int32_t count = 0;
    const icu::Locale* locales = icu::Locale::getAvailableLocales(count);
    for (const icu::Locale& locale : std::span(locales, static_cast<std::size_t>(count))) {
        if (std::string_view(locale.getCountry()).size() != 2) continue;
        icu::UnicodeString part;
        std::string shown;
        locale.getDisplayLanguage(icu::Locale::getEnglish(), part).toUTF8String(shown);
        shown += '_';
        locale.getDisplayCountry(icu::Locale::getEnglish(), part).toUTF8String(shown);
        if (shown == name) return std::string(locale.getLanguage()) + '_' + locale.getCountry();
    }
    return std::nullopt;
}

}  // namespace

std::optional<std::string> canonical_libc_locale(std::string_view name) {
    if (name == "C" || name == "POSIX") return "C";
    if (name == "UTF-8") return "C.utf8";
    if (name.ends_with("@euro")) name = name.substr(0, name.rfind('@'));
    const std::size_t dot = name.rfind('.');
    const std::string_view base = name.substr(0, dot),
                           encoding = dot == name.npos ? "utf8" : name.substr(dot + 1);
    // On Windows, a UTF-8 database can use the locale of any code page.
    const bool is_code_page =
        !encoding.empty() && encoding.find_first_not_of("0123456789") == encoding.npos;
    if (!is_code_page && !is_utf8_name(std::string(encoding))) return std::nullopt;
    if (base == "C") return "C.utf8";
    const std::size_t separator = base.find_first_of("_-");
    if (separator == base.npos) return std::nullopt;
    const std::string language(base.substr(0, separator)), country(base.substr(separator + 1));
    if (is_iso_code(icu::Locale::getISOLanguages(), language) &&
        is_iso_code(icu::Locale::getISOCountries(), country))
        return language + '_' + country;
    return windows_locale(base);
}

}  // namespace aerolith
