#pragma once

#include "executor/statements/statement_context.h"
#include "runtime/jobs.h"

namespace aerolith {

/// Fills an empty inverted index with one run. REQUIRES: nobody else can write to the table.
Status build_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job);

/// Puts one run of the rows that the transaction's snapshot shows in place of all that it shows of
/// the index. Others go on writing, and no row is locked: what a row gains after the snapshot is in
/// the tail, and if that key is erased here, the run has it. REQUIRES: all who write to the table
/// after the snapshot know of the index, and nobody folds its pending list.
Status renew_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context, Job& job);

// The same in steps, each a transaction, for an index that nobody reads yet; merge_runs() is the last.
/// Erases what the snapshot shows of it; false: some is left for another time.
Result<bool> clear_inverted(const IndexDescriptor& index, StatementContext& context);
/// A run of the rows in the span. REQUIRES: the snapshot is later than the commit of the former.
Status add_inverted_run(const RelationPtr& table, const IndexDescriptor& index, const KeySpan& span,
                        StatementContext& context, Job& job);

/// renew_inverted() for VACUUM, once the table is locked SHARE UPDATE EXCLUSIVE. Nothing is done
/// when `policy` is not to wait for that, or the index is gone or not valid.
Status compact_inverted(Oid table, Oid index, WaitPolicy policy, StatementContext& context);

}  // namespace aerolith
