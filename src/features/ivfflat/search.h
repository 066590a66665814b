#pragma once

#include "executor/operator.h"
#include "features/ivfflat/lists.h"

namespace aerolith::ivf {

/// A row whose entry was near the origin of a search. The row may have changed or been deleted since.
struct Candidate {
    float bound = 0;  ///< see ListFactors::bound()
    std::string row;

    void fields(auto& archive) { archive(bound, row); }
};

struct Candidates {
    std::vector<Candidate> nearest;  ///< by ascending bound
    std::uint64_t entries = 0;       ///< the number of entries that were compared

    void fields(auto& archive) { archive(nearest, entries); }
};

/// Searches the lists of an index for one origin, as the statement's snapshot sees them.
class ListSearch {
  public:
    /// REQUIRES: `origin` is moderate, and `directory` is that of the snapshot. For `is_strict`, see Quantizer::factors().
    ListSearch(const IndexDescriptor& index, const Layout& layout, DirectoryPtr directory,
               Point origin, bool is_strict, ExecContext& context);

    /// Returns the `count` entries with the lowest bounds in the nearest `lists` open lists and in all closed ones. The
    /// nodes that store the lists compare their entries.
    Result<Candidates> run(std::size_t lists, std::size_t count);

  private:
    const IndexDescriptor& index_;
    const Layout& layout_;
    const DirectoryPtr directory_;
    const Point origin_;
    const bool is_strict_;
    ExecContext& context_;
    std::vector<std::pair<float, std::size_t>> open_;  // the measure and position of each centroid
};

/// Implements IndexKind::serve.
Result<std::string> serve_list_search(std::string_view request, Transaction& transaction,
                                      const Snapshot& snapshot);

/// Implements IndexKind::nearest_scan.
std::unique_ptr<Operator> make_list_scan(const PhysicalScan& node, ExecContext& context);

}  // namespace aerolith::ivf
