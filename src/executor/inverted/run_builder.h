#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include "catalog/operator_classes/terms.h"
#include "common/arena.h"
#include "executor/context.h"
#include "executor/inverted/posting_keys.h"
#include "executor/parallel/worker_group.h"
#include "executor/spill/sorted_batches.h"

namespace aerolith {

/// Builds a sorted run of postings from the terms of many rows. Postings are sorted and compressed in batches (pieces),
/// which are merged at the end.
class RunBuilder {
  public:
    /// `memory` limits the batch of postings being collected, in bytes. If `overflow` is set, finished batches spill to
    /// it when they exceed 1/`builders` of its memory limit. Builders that are combined must share the same `overflow`.
    explicit RunBuilder(std::size_t memory, std::shared_ptr<SortedBatches> overflow = nullptr,
                        std::size_t builders = 1);
    /// Returns one builder's share of maintenance_work_mem, in bytes.
    static std::size_t memory_of(EvalContext& session, std::size_t builders = 1);

    /// Adds the terms of a row. REQUIRES: each row is added only once.
    Status add(const TermList& terms, std::string_view row);
    /// Sorts and compresses the current batch of postings. Call before switching to another key range: batches with
    /// disjoint rows merge faster.
    void end_piece();
    /// Takes over the postings of another builder.
    void add(RunBuilder&& other);
    std::uint64_t postings() const { return total_; }

    // read(), write_run() and write_tail() consume the builder. Call only one of them.

    /// Receives all postings in order. The rows of one term may be split across several calls.
    using Visitor =
        std::function<Status(std::string_view term, std::span<const std::string_view> rows)>;
    Status read(const Visitor& visit);
    /// Writes the postings as a new sorted run of the index. Readers trust the run without a recheck for rows last
    /// written at or before `exact_through`; see put_run_entry().
    Status write_run(IndexId storage, Timestamp exact_through, ExecContext& context,
                     const WorkerGroup& worker_group = {});
    /// Writes the postings to the index's tail, one key per posting. REQUIRES: the rows are new.
    Status write_tail(IndexId storage, Transaction& transaction);

  private:
    /// A term with its first 16 bytes inlined. Most terms are no longer, so comparing them needs no memory access.
    struct Term {
        explicit Term(std::string_view bytes);
        bool operator==(const Term& other) const;
        bool operator<(const Term& other) const;

        std::uint64_t high, low;  // the first 16 bytes, big endian
        std::string_view bytes;
    };
    struct TermHash {
        std::size_t operator()(const Term& term) const;
    };
    struct KnownTerm {
        std::uint32_t number, last_row;
    };
    struct Posting {
        std::uint32_t term, row;
    };
    struct Piece {
        std::string rows;                   // ascending
        std::vector<std::uint32_t> starts;  // offset of each row, plus the end offset
        std::string lists;  // per term, ascending: size, term, list size, row number deltas
        std::vector<std::size_t> samples = {};  // offsets of some of the lists

        std::string_view row(std::size_t number) const {
            return {rows.data() + starts[number], starts[number + 1] - starts[number]};
        }
    };
    class PieceReader;

    std::size_t bytes() const;
    Status spill_pieces();
    Status read_spilled(const Visitor& visit);
    Status write_spilled_run(PostingPart part, ExecContext& context);
    bool has_spilled() const { return overflow_ && !overflow_->empty(); }
    void sort_rows();
    /// Finishes the current batch of postings (Piece) and sorts all batches by their first row.
    void end_pieces();
    /// Returns up to `count` terms that split the postings into ranges of about equal size.
    std::vector<std::string_view> dividing_terms(std::size_t count) const;
    /// Visits the postings with terms in [first, end). An empty bound means unbounded. Thread-safe.
    Status read(std::string_view first, std::string_view end, const Visitor& visit) const;

    std::size_t max_bytes_;
    std::shared_ptr<SortedBatches> overflow_;
    std::size_t max_piece_bytes_, piece_bytes_ = 0;
    Arena arena_{64 * 1024};
    boost::unordered_flat_map<Term, KnownTerm, TermHash> known_;
    std::vector<std::string_view> rows_;
    std::vector<Posting> postings_;
    std::vector<Piece> pieces_;
    std::uint64_t total_ = 0;
};

}  // namespace aerolith
