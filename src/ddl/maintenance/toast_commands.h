#pragma once

#include "catalog/toast_tables.h"
#include "ddl/statement_context.h"

namespace aerolith {

/// Returns the TOAST table or index that `name` denotes, if any. Fails with 42501 without USAGE on pg_toast.
Result<ToastRelation> find_named_toast(const ast::RelationName& name, StatementContext& context);

/// Locks the table `main` for maintenance. Returns its latest TOAST table, which is false if it was dropped or `policy` has
/// skipped the lock.
Result<ToastRelation> lock_toast(Oid main, WaitPolicy policy, StatementContext& context);

/// Executes REINDEX, which only vacuums the storage.
Status reindex_toast(const ToastRelation& toast, StatementContext& context);

/// Executes ALTER ... RENAME TO. Fails with 42501 unless allow_system_table_mods is on.
Status rename_toast(const ToastRelation& toast, std::string_view new_name,
                    StatementContext& context);

}  // namespace aerolith
