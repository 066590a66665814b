#pragma once

#include <string>
#include <vector>

#include "ddl/statement_context.h"
#include "parser/ast/create_table.h"

namespace aerolith {

/// The storage-related clauses of CREATE TABLE, CREATE TABLE AS and CREATE INDEX.
struct StorageClauses {
    ast::List<ast::Option> parameters;  ///< WITH (...)
    std::string_view tablespace;
    std::string_view access_method;
    ast::Persistence persistence = ast::Persistence::kPermanent;
};

/// Returns the value of an option as text, or "true" if it has no value.
std::string option_text(const ast::Option& option);
/// Returns the text that precedes the value of a stored option: "name=" or "toast.name=".
std::string stored_option_key(const ast::Option& option);
/// Returns true if a Boolean option is on. An option without a value is on.
bool option_is_on(const ast::Option& option);
/// Fails with 22023 unless `text`, the value of the option `name`, is an integer from `min` to `max`.
Status check_integer_option(std::string_view name, const std::string& text, int min, int max);
/// Like check_integer_option(), but parses a bigint and returns it.
Result<std::int64_t> bigint_option(std::string_view name, const std::string& text, std::int64_t min,
                                   std::int64_t max);
/// Returns the 22023 error for the value `text` of the option `name`. `valid` lists the permitted values.
Error invalid_enum_option(std::string_view name, std::string_view text, std::string_view valid);
/// Removes the entries with this name from a list of "name=value".
void erase_option(std::vector<std::string>& options, std::string_view name);
/// Fails with 42601 if an option of RESET (...) has a value.
Status check_reset(ast::List<ast::Option> options);

/// Validates a table's storage clauses and returns the parameters as "name=value" strings, as in pg_class.reloptions.
/// Most of PostgreSQL's parameters tune pages and autovacuum, which this storage engine does not have. A non-default
/// value for those, like UNLOGGED, raises a warning that it has no effect. Sharding is stored in the descriptor instead
/// (see sharding.h). Unknown names and out-of-range values fail with PostgreSQL's errors.
Result<std::vector<std::string>> table_storage(const StorageClauses& clauses,
                                               StatementContext& context);
/// Like table_storage(), for the parameters of an index access method.
Result<std::vector<std::string>> index_storage(const StorageClauses& clauses,
                                               StatementContext& context);

/// Returns ColumnDescriptor::storage for a mode such as "external" or "default". Fails with 22023 for an unknown mode,
/// and with 0A000 if the type allows only PLAIN.
Result<char> column_storage(std::string_view mode, Type type);

/// Returns the value of SET STATISTICS, lowered with a warning if it is too high. Fails with 22023 below -1.
Result<std::int16_t> checked_statistics_target(std::int64_t target, StatementContext& context);

/// Validates the options of a tablespace, and returns them as "name=value". Fails with 22023.
Result<std::vector<std::string>> tablespace_options(ast::List<ast::Option> options,
                                                    StatementContext& context);

/// Validates n_distinct or n_distinct_inherited, and returns it as "name=value". Fails with 22023.
Result<std::string> column_option(const ast::Option& option, StatementContext& context);

}  // namespace aerolith
