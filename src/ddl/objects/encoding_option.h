#pragma once

#include "catalog/descriptors.h"
#include "parser/ast/option.h"
#include "types/text/encoding.h"

// The option ENCODING of CREATE DATABASE.
namespace aerolith {

/// Returns the encoding that the option names. Fails with 42704 if it is not a server encoding.
Result<const Encoding*> read_encoding_option(const ast::Option& option);

/// Fails with 22023 if the C library locale, which is the value of `category`, requires another encoding.
Status check_locale_encoding(std::string_view category, std::string_view locale,
                             const Encoding& encoding);

/// Checks that the locales and the provider of a new database support its encoding. A superuser may combine SQL_ASCII
/// with any C library locale.
Status check_database_encoding(const DatabaseLocale& locale, bool is_superuser);

}  // namespace aerolith
