#pragma once

#include <functional>
#include <set>

#include "catalog/ledger_options.h"
#include "ddl/statement_context.h"

namespace aerolith {

/// The field of an entry of kind kDefine or kDrop that names the masked columns which the statement has dropped.
inline constexpr std::int16_t kLedgerDroppedMasksField = 5;

/// Returns whether the ledger has a committed row version of one of the tables with these ledger IDs.
using LedgerVersionProbe = std::function<Result<bool>(const std::set<std::uint64_t>&)>;

/// Checks the statement's changes to ledger tables and records them in the ledger. Compares the descriptors before and
/// after, so that no kind of statement can bypass it. After an error, the caller must undo the statement.
Status record_ledger_definitions(const FinishedDefinition& statement,
                                 const LedgerVersionProbe& has_versions, StatementContext& context);
/// Records the TRUNCATE of a table if it is a ledger table. Fails with 42809 if it is append-only.
Status record_ledger_truncate(const RelationDescriptor& table, StatementContext& context);
/// Fails with 42809 if a ledger table stores values of `type`, whose text form the caller is about to change.
Status check_type_not_in_ledger(Oid type, const Catalog& catalog);
/// Deletes the ledger of a database that is being dropped.
Status drop_ledger(Oid database, StatementContext& context);

}  // namespace aerolith
