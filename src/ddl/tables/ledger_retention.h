#pragma once

#include "ddl/statement_context.h"

// Protects the history of ledger tables from DROP DATABASE.
namespace aerolith {

/// Checks the option `ledger_retain_until` of a ledger table, and stores it in the ledger, where it outlives the table.
/// `old` is null if the table has just become a ledger table.
Status save_ledger_retention(const RelationDescriptor& table, const RelationDescriptor* old,
                             StatementContext& context);
/// Fails if the database has ever had a ledger table, unless a superuser forces the drop and all retention has ended.
Status check_ledger_droppable(const DatabaseDescriptor& database, bool force,
                              StatementContext& context);

}  // namespace aerolith
