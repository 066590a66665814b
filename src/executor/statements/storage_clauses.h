#pragma once

#include <string>
#include <vector>

#include "executor/statements/statement_context.h"
#include "parser/ast/create_table.h"

namespace aerolith {

/// What CREATE TABLE, CREATE TABLE AS and CREATE INDEX say of where and how rows are stored.
struct StorageClauses {
    ast::List<ast::Option> parameters;  ///< WITH (...)
    std::string_view tablespace;
    std::string_view access_method;
    ast::Persistence persistence = ast::Persistence::kPermanent;
};

/// The value of an option as text; of one without a value, "true".
std::string option_text(const ast::Option& option);
/// Of one that is on or off; its name alone means on.
bool option_is_on(const ast::Option& option);
/// Returns 22023 unless `text`, the value of option `name`, is an integer from `min` to `max`.
Status check_integer_option(std::string_view name, const std::string& text, int min, int max);
/// 42601 for options of RESET (...) that have values.
Status check_reset(ast::List<ast::Option> options);

/// The parameters as pg_class.reloptions keeps them, "name=value". They tune pages and autovacuum,
/// which our storage has none of: one that asks for other than the default, like UNLOGGED, gets a
/// warning that it has no effect. How a table is
/// spread over shards is in its descriptor instead, see sharding.h. Unknown names and values out of
/// bounds are PostgreSQL's errors.
Result<std::vector<std::string>> table_storage(const StorageClauses& clauses,
                                               StatementContext& context);
Result<std::vector<std::string>> index_storage(const StorageClauses& clauses,
                                               StatementContext& context);

}  // namespace aerolith
