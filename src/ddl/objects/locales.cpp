#include "ddl/objects/locales.h"

#include <unicode/uloc.h>

#include "ddl/objects/definitions.h"
#include "functions/text/text_functions.h"
#include "types/text/libc_locale.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

using GivenLocales = std::map<std::string_view, std::string>;

std::string icu_language_of(const char* locale) {
    char language[ULOC_LANG_CAPACITY] = {};
    UErrorCode status = U_ZERO_ERROR;
    uloc_getLanguage(locale, language, sizeof language - 1, &status);
    return language;
}

bool is_known_icu_language(const std::string& language) {
    for (std::int32_t i = 0; i < uloc_countAvailable(); ++i)
        if (icu_language_of(uloc_getAvailable(i)) == language) return true;
    return language.empty() || language == "root" || language == "und";
}

Status report_invalid_icu_locale(Error problem, StatementContext& context) {
    const std::string level = TRY(context.eval().setting("icu_validation_level", false));
    if (level == "error") return problem;
    problem.diagnostic().severity = level == "warning" ? Severity::kWarning : Severity::kNotice;
    if (level == "warning" || level == "notice") context.notice(problem.diagnostic());
    return {};
}

std::string_view provider_name(char provider) {
    return provider == 'c' ? "libc" : provider == 'i' ? "icu" : "builtin";
}

/// Returns the value of the option `name`, or else of LOCALE, or else `inherited`.
std::string given_or(const GivenLocales& given, std::string_view name, std::string inherited) {
    for (const std::string_view option : {name, std::string_view("locale")})
        if (const auto found = given.find(option); found != given.end()) return found->second;
    return inherited;
}

Result<std::string> libc_category(const GivenLocales& given, std::string_view name,
                                  const std::string& inherited) {
    std::string locale = given_or(given, name, inherited);
    if (locale.empty()) return inherited;
    if (locale == "POSIX") locale = "C";
    if (canonical_libc_locale(locale)) return locale;
    return error(SqlState::kWrongObjectType, "invalid locale name: \"{}\"", locale);
}

Status check_options_fit_provider(const GivenLocales& given, char provider) {
    constexpr SqlState kState = SqlState::kInvalidObjectDefinition;
    if (provider != 'i' && given.contains("icu_locale"))
        return Error(kState, "ICU locale cannot be specified unless locale provider is ICU");
    if (provider != 'i' && given.contains("icu_rules"))
        return Error(kState, "ICU rules cannot be specified unless locale provider is ICU");
    if (provider != 'b' && given.contains("builtin_locale"))
        return Error(kState,
                     "BUILTIN_LOCALE cannot be specified unless locale provider is builtin");
    return {};
}

/// Returns DatabaseLocale::locale for the providers ICU and builtin.
Result<std::string> provider_locale(const GivenLocales& given, char provider,
                                    const DatabaseLocale& model) {
    const std::string inherited = provider == model.provider ? model.locale : "";
    const std::size_t rules = std::min(inherited.find(kTailoringPrefix), inherited.size());
    const std::string_view option = provider == 'i' ? "icu_locale" : "builtin_locale";
    if (provider != model.provider && !given.contains(option) && !given.contains("locale"))
        return Error(SqlState::kInvalidParameterValue,
                     provider == 'i' ? "ICU locale must be specified"
                                     : "LOCALE or BUILTIN_LOCALE must be specified");
    const std::string locale = given_or(given, option, inherited.substr(0, rules));
    if (!given.contains("icu_rules")) return locale + inherited.substr(rules);
    return fmt::format("{}{}{}", locale, kTailoringPrefix, given.at("icu_rules"));
}

Status check_same_as_template(const DatabaseLocale& locale, const DatabaseLocale& model) {
    const auto incompatible = [](std::string_view noun, std::string_view own,
                                 std::string_view other) {
        return error(SqlState::kInvalidParameterValue,
                     "new {0} ({1}) is incompatible with the {0} of the template database ({2})",
                     noun, own, other)
            .hint(fmt::format(
                "Use the same {} as in the template database, or use template0 as template.",
                noun));
    };
    if (locale.encoding != model.encoding)
        return incompatible("encoding", locale.encoding, model.encoding);
    if (canonical_libc_locale(locale.lc_collate) != canonical_libc_locale(model.lc_collate))
        return incompatible("collation", locale.lc_collate, model.lc_collate);
    if (canonical_libc_locale(locale.lc_ctype) != canonical_libc_locale(model.lc_ctype))
        return incompatible("LC_CTYPE", locale.lc_ctype, model.lc_ctype);
    if (locale.provider != model.provider)
        return error(SqlState::kInvalidParameterValue,
                     "new locale provider ({}) does not match locale provider of the template "
                     "database ({})",
                     provider_name(locale.provider), provider_name(model.provider))
            .hint(
                "Use the same locale provider as in the template database, or use template0 as "
                "template.");
    if (locale.collation == model.collation) return {};
    return incompatible(locale.provider == 'i' ? "ICU locale" : "locale", locale.locale,
                        model.locale);
}

}  // namespace

std::optional<char> locale_provider_named(std::string_view name) {
    std::string lower;
    lower_text(name, lower);
    for (const char provider : {'c', 'i', 'b'})
        if (lower == provider_name(provider)) return provider;
    return std::nullopt;
}

void refresh_version(std::string& version, const Collation* collation, StatementContext& context) {
    const std::string old = std::exchange(version, collation ? provider_version(*collation) : "");
    context.notice(Severity::kNotice,
                   old == version ? "version has not changed"
                                  : fmt::format("changing version from {} to {}", old, version));
}

Result<std::string> standard_icu_locale(const std::string& locale, StatementContext& context) {
    // collation_rules() rejects these without passing them to ICU.
    if (locale.size() >= ULOC_FULLNAME_CAPACITY || !is_ascii(locale)) return locale;
    char tag[4 * ULOC_FULLNAME_CAPACITY] = {};
    UErrorCode status = U_ZERO_ERROR;
    uloc_toLanguageTag(locale.c_str(), tag, sizeof tag - 1, true, &status);
    if (U_FAILURE(status)) {
        TRY(report_invalid_icu_locale(
            error(SqlState::kInvalidParameterValue,
                  "could not convert locale name \"{}\" to language tag: {}", locale,
                  u_errorName(status)),
            context));
        return locale;
    }
    if (tag != locale)
        context.notice(Severity::kNotice, "using standard form \"{}\" for ICU locale \"{}\"",
                       std::string_view(tag), locale);
    if (const std::string language = icu_language_of(tag); !is_known_icu_language(language))
        TRY(report_invalid_icu_locale(
            error(SqlState::kInvalidParameterValue, "ICU locale \"{}\" has unknown language \"{}\"",
                  std::string_view(tag), language)
                .hint("To disable ICU locale validation, set the parameter "
                      "\"icu_validation_level\" to \"disabled\"."),
            context));
    return std::string(tag);
}

bool is_locale_option(const ast::Option& option) {
    constexpr std::string_view kNames[] = {"locale",          "lc_collate",        "lc_ctype",
                                           "locale_provider", "icu_locale",        "icu_rules",
                                           "builtin_locale",  "collation_version", "encoding"};
    return std::ranges::count(kNames, option.name) > 0;
}

Result<std::optional<DatabaseLocale>> choose_database_locale(ast::List<ast::Option> options,
                                                             const DatabaseDescriptor& model,
                                                             bool is_superuser) {
    GivenLocales given;
    const Encoding* encoding = nullptr;
    for (const ast::Option& option : options) {
        if (!is_locale_option(option) || option.type == ast::Option::Type::kNone) continue;
        if (!given.emplace(option.name, TRY(option_value(option))).second)
            return conflicting_options().at(option.location);
        if (option.name == "encoding") encoding = TRY(read_encoding_option(option));
    }
    if (given.empty()) return model.locale;
    const DatabaseLocale inherited = model.locale.value_or(DatabaseLocale());
    DatabaseLocale locale = inherited;
    if (encoding) locale.encoding = encoding->name;
    if (encoding && given.size() == 1 && locale.encoding == inherited.encoding) return model.locale;
    // The default locale is the UTF-8 variant of C, and C fits every encoding.
    if (!model.locale && locale.encoding != inherited.encoding) locale.lc_ctype = "C";
    if (given.contains("locale_provider")) {
        const std::optional<char> provider = locale_provider_named(given.at("locale_provider"));
        if (!provider)
            return error(SqlState::kInvalidObjectDefinition, "unrecognized locale provider: {}",
                         given.at("locale_provider"));
        locale.provider = *provider;
    }
    locale.lc_collate = TRY(libc_category(given, "lc_collate", inherited.lc_collate));
    locale.lc_ctype = TRY(libc_category(given, "lc_ctype", locale.lc_ctype));
    TRY(check_options_fit_provider(given, locale.provider));
    locale.locale.clear();
    if (locale.provider != 'c')
        locale.locale = TRY(provider_locale(given, locale.provider, inherited));
    TRY(check_database_encoding(locale, is_superuser));
    const std::string rules = TRY(database_collation_rules(
        {locale.provider, locale.provider == 'c' ? locale.lc_collate : locale.locale,
         locale.lc_ctype},
        locale.encoding));
    const Collation& collation = *find_collation(":" + rules);
    const bool is_plain =
        collation.locale.empty() && collation.case_mapping == CaseMapping::kSimple;
    locale.collation = is_plain ? "" : collation.name;
    locale.version = given.contains("collation_version") ? given.at("collation_version")
                                                         : provider_version(collation);
    // On a PostgreSQL server with the locale C, LC_CTYPE 'C' needs no other template. The copy fails if template1 has
    // tables.
    const bool is_locale_c = model.oid == kTemplate1Database && inherited.collation.empty() &&
                             rules == "libc:C" && locale.encoding == inherited.encoding;
    if (model.oid != kTemplate0Database && !is_locale_c)
        TRY(check_same_as_template(locale, inherited));
    return std::optional(std::move(locale));
}

Result<const Encoding*> read_encoding_option(const ast::Option& option) {
    const bool is_code = option.type == ast::Option::Type::kInteger;
    const Encoding* encoding = !is_code ? find_encoding(option.text)
                               : std::in_range<std::int32_t>(option.integer)
                                   ? find_encoding(static_cast<std::int32_t>(option.integer))
                                   : nullptr;
    if (!encoding || !encoding->is_server_encoding()) {
        const std::string given = TRY(option_value(option));
        return error(SqlState::kUndefinedObject, "{} is not a valid encoding {}", given,
                     is_code ? "code" : "name")
            .at(option.location);
    }
    return encoding;
}

Status check_locale_encoding(std::string_view category, std::string_view locale,
                             const Encoding& encoding) {
    const Encoding* required = conflicting_locale_encoding(locale, encoding);
    if (!required) return {};
    return error(SqlState::kInvalidParameterValue, "encoding \"{}\" does not match locale \"{}\"",
                 encoding.name, locale)
        .detail(fmt::format("The chosen {} setting requires encoding \"{}\".", category,
                            required->name));
}

Status check_database_encoding(const DatabaseLocale& locale, bool is_superuser) {
    const Encoding& encoding = *find_encoding(locale.encoding);
    if (encoding.number != Encoding::kSqlAscii || !is_superuser) {
        TRY(check_locale_encoding("LC_CTYPE", locale.lc_ctype, encoding));
        TRY(check_locale_encoding("LC_COLLATE", locale.lc_collate, encoding));
    }
    constexpr std::string_view kWithoutIcu[] = {"SQL_ASCII", "EUC_JIS_2004", "LATIN10", "WIN874",
                                                "MULE_INTERNAL"};
    if (locale.provider == 'i' && std::ranges::count(kWithoutIcu, encoding.name) > 0)
        return error(SqlState::kInvalidParameterValue,
                     "encoding \"{}\" is not supported with ICU provider", encoding.name);
    if (locale.provider == 'b' && locale.locale != "C" && encoding.number != Encoding::kUtf8)
        return error(SqlState::kWrongObjectType, "encoding \"{}\" does not match locale \"{}\"",
                     encoding.name, locale.locale);
    return {};
}

}  // namespace aerolith
