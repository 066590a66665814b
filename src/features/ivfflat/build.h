#pragma once

#include <random>

#include "ddl/indexes/index_build.h"
#include "features/ivfflat/lists.h"
#include "runtime/jobs.h"

namespace aerolith::ivf {

// The implementations of IndexKind::build, build_step and check.
Status build_lists(const RelationPtr& table, const IndexDescriptor& index,
                   StatementContext& context, Job& job);
Result<bool> build_lists_concurrently(const RelationPtr& table, const IndexDescriptor& index,
                                      IndexBuildProgress& progress, StatementContext& context,
                                      DurableJob& job);
Status check_lists(const RelationPtr& table, const IndexDescriptor& index,
                   StatementContext& context);

/// A uniform sample of the moderate points of values, for k-means (reservoir sampling). Not thread-safe.
class Sample {
  public:
    /// k-means gains little from more points for each list.
    static constexpr std::size_t kPointsPerList = 50;

    /// The samples of all `threads` together take at most about maintenance_work_mem.
    Sample(const Layout& layout, EvalContext& eval, std::size_t threads = 1);

    std::size_t capacity() const { return capacity_; }
    std::uint64_t values() const { return values_; }
    void add(std::string_view value);
    /// Takes over the points and the count of another thread.
    void merge(Sample& other);
    /// Returns the centroids of about `lists` lists and of at most `max_lists`, or of fewer if the sample is too small.
    /// Returns one for an empty sample.
    Centroids train(std::size_t lists, std::size_t max_lists);

  private:
    Quantizer quantizer_;
    std::size_t capacity_;
    std::mt19937_64 random_;
    std::uint64_t values_ = 0;
    std::vector<Point> points_;
};

}  // namespace aerolith::ivf
