#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include "catalog/operator_classes/terms.h"
#include "common/arena.h"
#include "executor/context.h"
#include "executor/inverted/posting_keys.h"
#include "executor/parallel/crew.h"
#include "executor/spill/sorted_batches.h"

namespace aerolith {

/// Gathers the terms of many rows and sorts them into a run: a piece at a time, which is then
/// compressed. The pieces are merged at the end.
class RunBuilder {
  public:
    /// `memory`: bytes for the piece at hand. Finished pieces go to `overflow`, if there is one, when they take
    /// more than this builder's share of its memory limit. Builders that are combined must have the same one.
    explicit RunBuilder(std::size_t memory, std::shared_ptr<SortedBatches> overflow = nullptr,
                        std::size_t builders = 1);
    /// By maintenance_work_mem, of which it has a share.
    static std::size_t memory_of(EvalContext& session, std::size_t builders = 1);

    /// REQUIRES: each row comes once.
    Status add(const TermList& terms, std::string_view row);
    /// Before rows of another range of keys: pieces that do not overlap are merged faster.
    void end_piece();
    /// Takes over what another has gathered.
    void add(RunBuilder&& other);
    std::uint64_t postings() const { return total_; }

    // Each of these is the end.

    /// All postings in their order; the rows of one term may come in several calls.
    using Visitor =
        std::function<Status(std::string_view term, std::span<const std::string_view> rows)>;
    Status read(const Visitor& visit);
    /// A new run of the index. `exact_through`: see put_run_entry().
    Status write_run(IndexId storage, Timestamp exact_through, ExecContext& context,
                     const Crew& crew = {});
    /// REQUIRES: the rows are new.
    Status write_tail(IndexId storage, Transaction& transaction);

  private:
    /// Most are no longer than their head, and are told apart without a look at their bytes.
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
        std::vector<std::uint32_t> starts;  // of each of them, and the end of the last
        std::string
            lists;  // ascending: size term, size of the list, steps from row number to row number
        std::vector<std::size_t> samples = {};  // where some of the lists begin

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
    /// Ends the piece at hand, and sorts all by their rows.
    void end_pieces();
    /// So many terms that cut all into ranges of about equal size, or fewer.
    std::vector<std::string_view> dividing_terms(std::size_t count) const;
    /// Those from one term on and before another; empty ones are no bounds. Thread-safe.
    Status read(std::string_view first, std::string_view end, const Visitor& visit) const;

    std::size_t most_bytes_;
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
