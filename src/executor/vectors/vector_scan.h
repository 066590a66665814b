#pragma once

#include "executor/operators/row_scan.h"
#include "executor/spill/external_sorter.h"

namespace aerolith {

/// Adds rows of a scan to a sorter, with their distance as the key.
struct DistanceSorter final : RowSink {
    /// `distance` evaluates PhysicalScan::distance. The sorter keeps the first `bound` rows.
    DistanceSorter(const PhysicalScan& node, Evaluator& distance, std::uint64_t bound,
                   ExecContext& context);
    Result<bool> push(Chunk& chunk) override;

    Evaluator& distance;
    const KeyEncoder encoder;
    std::vector<Vector> distances;  ///< has one element: the distances of the last chunk
    KeyBatch keys;
    ExternalSorter sorter;
};

/// Returns every row that passes the filter exactly once, in approximately ascending distance. A subclass searches the
/// index for more and more rows. This class sorts the rest of the table when the index cannot or should not supply more.
class VectorScan : public Operator {
  public:
    Status run(PushTarget& parent) final;

  protected:
    /// A search for up to this many entries is always cheaper than reading the table.
    static constexpr std::uint64_t kFewEntries = 4096;
    static constexpr std::uint64_t kMaxEntries = 1 << 18, kGrowth = 4;
    /// The number of rows for which the settings of a search are meant.
    static constexpr std::uint64_t kStandardLimit = 10;

    VectorScan(const PhysicalScan& node, ExecContext& context);

    /// Pushes the rows that the index finds near `origin`. Returns false if `target` needs no more rows.
    virtual Result<bool> push_from_index(const Value& origin, PushTarget& target) = 0;
    /// Pushes the rows that push_from_index() has fetched and not pushed, in the same order in each call.
    virtual Status push_withheld(RowSink&) { return {}; }
    /// Returns the lines of EXPLAIN ANALYZE about the last push_from_index(). The first is the name of its method.
    virtual std::vector<std::string> describe_search() const = 0;

    /// Pushes the rows that pass the filter and have not been fetched before. `rows` are keys without the table's prefix.
    /// Returns false if `target` needs no more rows.
    Result<bool> fetch(std::span<const std::string_view> rows, PushTarget& target);
    std::size_t fetched_rows() const { return fetched_.size(); }
    /// Estimates the number of rows to fetch until `target` has enough.
    std::uint64_t expected_fetches(const PushTarget& target) const;
    Evaluator& distance();

    const PhysicalScan& node_;
    ExecContext& context_;

  private:
    Status push_rest_of_table(PushTarget& parent);
    Result<std::uint64_t> push_sorted(std::uint64_t bound, PushTarget& target);

    TableFormatPtr format_;
    Predicate filter_;
    EvaluatorPtr distance_;
    std::optional<ScanCounter> counter_;
    // State of the current run:
    RowScan* rows_ = nullptr;
    std::set<std::string> fetched_;  // the keys of the rows that the index has supplied
};

}  // namespace aerolith
