#pragma once

#include "ddl/statement_context.h"
#include "jobs/cron_schedule.h"
#include "parser/ast/option.h"

// Table options for row expiry (TTL, see docs/guides/row-expiry.md). The option names follow CockroachDB.
namespace aerolith {

inline constexpr std::string_view kExpiryJob = "ROW EXPIRY";
inline constexpr std::string_view kExpirationExpression = "ttl_expiration_expression";

/// The row expiry options other than the expiration expression, with their defaults.
struct ExpiryOptions {
    CronSchedule schedule;
    std::size_t select_batch_size = 500;
    std::size_t delete_batch_size = 100;
    std::size_t delete_rate_limit = 0;  ///< rows per second; 0 is no limit
    bool is_paused = false;

    /// Reads the options of `table`. Fails with 22023 if ttl_job_cron is invalid. table_storage() validates the other
    /// options.
    static Result<ExpiryOptions> of(const RelationDescriptor& table);
};

/// Returns whether an option's name, or a stored "name=value", belongs to row expiry.
bool is_expiry_option(std::string_view option);

/// Applies the row expiry options of WITH (...) or SET (...), or of RESET (...) if `resets` is true, and validates the
/// result. REQUIRES: `table` already has its columns and its new `options`.
Status change_expiry(ast::List<ast::Option> options, bool resets, RelationDescriptor& table,
                     StatementContext& context);

}  // namespace aerolith
