#include "ddl/objects/encoding_option.h"

#include "ddl/objects/definitions.h"
#include "types/text/libc_locale.h"

namespace aerolith {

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
