#pragma once

#include "executor/statements/statement_context.h"

namespace aerolith {

class LastingJob;

/// Fills an index that the table's descriptor already has. Fails with 23505 on duplicates.
Status build_index(const RelationPtr& table, const IndexDescriptor& index,
                   StatementContext& context);

/// Locks the table exclusively and replaces the entries of the index. Does nothing if the index has
/// been dropped meanwhile.
Status rebuild_index(Oid table, Oid index, StatementContext& context);

/// Fills an index that is not valid yet, while others write to the table: in several
/// transactions, the last of which makes it valid. After a failure the index stays as far as it is,
/// not valid. It is a job that lasts. `replaced`: an index that gets its entries in the end, for its own;
/// it is then left not valid, to be dropped. REQUIRES: nothing is left to be committed, and
/// !in_transaction_block().
Status build_index_concurrently(const RelationPtr& table, const IndexDescriptor& index,
                                StatementContext& context, Oid replaced = kInvalidOid);
inline constexpr std::string_view kIndexBuildJob = "index build";
Status resume_index_build(LastingJob& job, StatementContext& context);

/// Whether queries may read the index from the end of the transaction on.
Status set_valid(const Catalog::IndexPlace& place, bool valid, StatementContext& context);

/// What a failed write of a row or an entry means while the table's indexes are being built.
Error while_building(Error failure, const RelationDescriptor& table, StatementContext& context);

}  // namespace aerolith
