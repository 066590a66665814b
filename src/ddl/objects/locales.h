#pragma once

#include "catalog/descriptors.h"
#include "ddl/statement_context.h"
#include "parser/ast/option.h"
#include "types/text/encoding.h"

// The locale options of databases and collations.
namespace aerolith {

/// Returns the LocaleOptions::provider with this case-insensitive name, or nullopt if there is none.
std::optional<char> locale_provider_named(std::string_view name);

/// Executes REFRESH VERSION: sets `version` to this server's version of the collation, which is null for byte order,
/// and sends PostgreSQL's notice.
void refresh_version(std::string& version, const Collation* collation, StatementContext& context);

/// Returns an ICU locale as a BCP 47 language tag, with a notice if that differs. Reports a malformed locale or an
/// unknown language at the level of icu_validation_level, which can be an error (22023).
Result<std::string> standard_icu_locale(const std::string& locale, StatementContext& context);

/// Returns whether choose_database_locale() handles this option of CREATE DATABASE.
bool is_locale_option(const ast::Option& option);

/// Returns the locale of a new database. Options that are omitted come from the template `model`. Fails with 42809 for
/// an unknown locale, and with 22023 if the locale differs from that of a template other than template0, whose indexes
/// would be in the wrong order. The locale includes the encoding; see check_database_encoding().
Result<std::optional<DatabaseLocale>> choose_database_locale(ast::List<ast::Option> options,
                                                             const DatabaseDescriptor& model,
                                                             bool is_superuser);

/// Returns the encoding that the option names. Fails with 42704 if it is not a server encoding.
Result<const Encoding*> read_encoding_option(const ast::Option& option);

/// Fails with 22023 if the C library locale, which is the value of `category`, requires another encoding.
Status check_locale_encoding(std::string_view category, std::string_view locale,
                             const Encoding& encoding);

/// Checks that the locales and the provider of a new database support its encoding. A superuser may combine SQL_ASCII
/// with any C library locale.
Status check_database_encoding(const DatabaseLocale& locale, bool is_superuser);

}  // namespace aerolith
