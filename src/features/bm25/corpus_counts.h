#pragma once

#include "executor/inverted/inverted_writer.h"

// The corpus statistics of a bm25 index are counters, which are exact at every snapshot. A writer never reads or locks
// one. It adds a key with its changes, and a background transaction merges those keys into the counters. All are
// ordinary MVCC keys. This is an on-disk format: never change it.
//
//   storage 04 number (u64 BE)  -> (size name change)*    the changes by one row or one load
//   storage 05 size name        -> count                  absent if it is 0
//
// Sizes are varints, and counts and changes are zigzag varints. The counter that is named after a lexeme counts the
// documents that have it, so the empty name counts all documents. The name 00 counts the lexemes of all documents.
namespace aerolith {

/// The statistics that the scores for a query depend on.
struct CorpusCounts {
    std::int64_t documents = 0, total_length = 0;
    std::vector<std::int64_t> document_frequencies;  ///< for each lexeme of the query
    std::set<IndexId> indexes = {};                  ///< the storages whose counters were added
};

/// Adds the counters of a valid index at the statement's snapshot to `counts`. Takes two round trips if other nodes
/// store them. REQUIRES: `counts` has a frequency for each of the `lexemes`, which are distinct.
Status add_corpus_counts(const RelationDescriptor& table, const IndexDescriptor& index,
                         std::span<const std::string> lexemes, CorpusCounts& counts,
                         ExecContext& context);

/// Implements IndexKind::make_writer.
std::unique_ptr<IndexWriter> make_bm25_writer(const IndexedTable& table,
                                              const IndexDescriptor& index);

/// Replaces the counters and changes that the context's snapshot sees with the totals of the sorted runs. Changes that
/// commit later still apply. REQUIRES: the transaction has built the runs from the rows at that snapshot.
Status count_built_postings(IndexId storage, ExecContext& context);

}  // namespace aerolith
