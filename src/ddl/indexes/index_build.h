#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

class DurableJob;

/// The saved position of a concurrent build.
struct IndexBuildProgress {
    IndexId storage = 0;            ///< the index storage being filled
    std::string position;           ///< rows before this key are indexed...
    std::vector<std::string> busy;  ///< ...except these, which were locked by writers

    void fields(auto& archive) { archive(storage, position, busy); }
};

/// Fills an index that the table's descriptor already has. Fails with 23505 on duplicates.
Status build_index(const RelationPtr& table, const IndexDescriptor& index,
                   StatementContext& context);

/// Locks the table exclusively and replaces the entries of the index. Does nothing if the index has
/// been dropped meanwhile.
Status rebuild_index(Oid table, Oid index, StatementContext& context);

/// Fills an invalid index while other transactions write to the table. Runs as a durable job in several transactions,
/// the last of which marks the index valid. After a failure, the index remains partially filled and invalid.
/// If `replaced` is set (REINDEX CONCURRENTLY), the two indexes finally swap their storage, and `index` is left invalid
/// for the caller to drop.
/// REQUIRES: the transaction has no uncommitted changes, and !in_transaction_block().
Status build_index_concurrently(const RelationPtr& table, const IndexDescriptor& index,
                                StatementContext& context, Oid replaced = kInvalidOid);
inline constexpr std::string_view kIndexBuildJob = "index build";
/// Continues an interrupted build_index_concurrently() job from its last checkpoint.
Status resume_index_build(DurableJob& job, StatementContext& context);

/// Marks an index as valid or invalid. After the transaction commits, queries read the index only if it is valid.
Status set_valid(const Catalog::IndexLocation& place, bool valid, StatementContext& context);

/// Converts a unique or exclusion violation raised during an index build into PostgreSQL's "could not create ..."
/// error. Returns other errors unchanged.
Error as_index_build_error(Error failure, const RelationDescriptor& table,
                           StatementContext& context);

/// Rebuilds the indexes whose keys or predicates may call `function`, directly or through other functions and
/// operators, after its definition was replaced. Otherwise a later DELETE would compute a different key and leave a
/// stale index entry. Fails with 42501 unless the current role owns all affected tables, and with any error of an index
/// build.
Status rebuild_indexes_that_call(Oid function, StatementContext& context);
/// Fails with 55000 if the index would have to check the rows of a cold partition. Any other index of one stays empty.
Status check_indexable(const RelationDescriptor& table, const IndexDescriptor& index);

}  // namespace aerolith
