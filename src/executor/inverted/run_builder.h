#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include "catalog/operator_classes/terms.h"
#include "common/arena.h"
#include "executor/context.h"
#include "executor/inverted/posting_block.h"

namespace aerolith {

/// Gathers the terms of many rows and sorts them into a run. Whenever maintenance_work_mem is full,
/// what it holds is compressed; the pieces are merged at the end.
class RunBuilder {
  public:
    explicit RunBuilder(ExecContext& context);

    /// REQUIRES: each row comes once.
    void add(const TermList& terms, std::string_view row);
    std::uint64_t postings() const { return total_; }

    /// The end: a new run of the index. `exact_through`: see put_run_entry().
    Status write_run(IndexId storage, Timestamp exact_through);
    /// Instead. REQUIRES: the rows are new.
    Status write_tail(IndexId storage);

  private:
    struct KnownTerm {
        std::uint32_t number, last_row;
    };
    struct Posting {
        std::uint32_t term, row;
    };
    using Piece = std::vector<PostingBlock>;

    std::size_t bytes() const;
    std::vector<std::uint32_t> terms_in_order() const;
    void sort_rows();
    void end_piece();
    Piece finish();

    ExecContext& context_;
    const std::size_t most_bytes_;
    Arena arena_{256 * 1024};
    boost::unordered_flat_map<std::string_view, KnownTerm> known_;
    std::vector<std::string_view> terms_, rows_;
    std::vector<Posting> postings_;
    std::vector<Piece> pieces_;
    std::uint64_t total_ = 0;
};

}  // namespace aerolith
