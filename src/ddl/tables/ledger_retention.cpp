#include "ddl/tables/ledger_retention.h"

#include <chrono>
#include "catalog/ledger_options.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_rewrite.h"
#include "runtime/clock.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// Returns the date as YYYY-MM-DD. Such strings compare like their dates, and do not depend on DateStyle.
std::string retention_date_text(std::chrono::year_month_day date) {
    return fmt::format("{:04}-{:02}-{:02}", static_cast<int>(date.year()),
                       static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()));
}

bool is_retention_date(std::string_view text) {
    if (text.size() != 10) return false;
    const auto number = [&](std::size_t begin, std::size_t end) {
        return number_or_zero<std::uint16_t>(text.substr(begin, end - begin));
    };
    const auto date = std::chrono::year(number(0, 4)) / number(5, 7) / number(8, 10);
    return date.ok() && retention_date_text(date) == text;
}

/// Returns the latest date, an empty string if no table has one, or nullopt if there has never been a ledger table.
Result<std::optional<std::string>> ledger_retained_until(Oid database, StatementContext& context) {
    TRY(context.storage().transactions().catch_up(context.cancel_token()));
    const LatestRowsSnapshot newest(context);
    const auto cursor = TRY(context.transaction().scan(
        newest.snapshot(), KeySpan::of_prefix(ledger_key(database, LedgerRow::kRetention))));
    std::optional<std::string> latest;
    for (KeyValueBatch batch;;) {
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return latest;
        for (std::size_t i = 0; i < batch.size(); ++i)
            if (!latest || *latest < batch.value(i)) latest = batch.value(i);
    }
}

}  // namespace

Status save_ledger_retention(const RelationDescriptor& table, const RelationDescriptor* old,
                             StatementContext& context) {
    const std::string date(table.option(kLedgerRetainUntil));
    if (old && date == old->option(kLedgerRetainUntil)) return {};
    if (!date.empty()) {
        if (!is_retention_date(date))
            return error(SqlState::kInvalidParameterValue,
                         "invalid value for date option \"{}\": {}", kLedgerRetainUntil, date)
                .hint("Use the form YYYY-MM-DD.");
        TRY(require_superuser(fmt::format("set option \"{}\"", kLedgerRetainUntil), context));
    }
    if (old && date < old->option(kLedgerRetainUntil))
        return ledger_forbids("shorten the retention of", table);
    const std::string key =
        ledger_key(context.database(), LedgerRow::kRetention, ledger_table_id(table));
    TRY(context.transaction().lock_row(key, RowLockMode::kUpdate));
    return context.transaction().put(key, date, PutKind::kReplace);
}

Status check_ledger_droppable(const DatabaseDescriptor& database, bool force,
                              StatementContext& context) {
    const std::optional<std::string> until = TRY(ledger_retained_until(database.oid, context));
    if (!until) return {};
    const std::chrono::sys_time<std::chrono::microseconds> now{
        std::chrono::microseconds(system_clock().wall_micros())};
    if (*until >= retention_date_text(std::chrono::floor<std::chrono::days>(now)))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot drop database \"{}\" because its ledger is retained until {}",
                     database.name, *until);
    if (!is_superuser(context))
        return error(
            SqlState::kInsufficientPrivilege,
            "must be superuser to drop database \"{}\", which has the history of ledger tables",
            database.name);
    if (force) return {};
    return error(SqlState::kDependentObjectsStillExist,
                 "cannot drop database \"{}\" because it has the history of ledger tables",
                 database.name)
        .hint(
            "Save the result of aerolith.ledger_export(), and then use DROP DATABASE ... WITH "
            "(FORCE).");
}

}  // namespace aerolith
