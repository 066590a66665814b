#pragma once

#include "runtime/jobs.h"
#include "storage/segments/segment_options.h"

namespace aerolith {

/// A job that builds the columnar segments of a span and resumes after a restart of the node. Its files are kept until
/// finish(). Not thread-safe.
class SegmentJob {
  public:
    struct Plan {
        SegmentRequest request;
        KeySpan span;
    };
    using Wake = std::function<void()>;

    /// `wake` is called when the job is paused, resumed or cancelled.
    SegmentJob(Job job, Plan plan, const SegmentOptions& options, Wake wake);
    static std::unique_ptr<SegmentJob> begin(Plan plan, const SegmentOptions& options, Wake wake);
    /// Resumes the jobs that an earlier process left in the segment directory, and deletes the files of those that
    /// cannot be resumed.
    static Result<std::vector<std::unique_ptr<SegmentJob>>> resume_all(
        const SegmentOptions& options, const Wake& wake);
    /// Returns whether a file of the segment directory belongs to a job.
    static bool owns_file(std::string_view name);

    const Plan& plan() const { return plan_; }
    JobState state() const { return job_.record().state; }
    /// Records that the segment `built` is complete. `wanted` is the span that scans have so far found without
    /// segments; the job's plan is extended to cover it. The total row count is estimated from the bytes done and the
    /// bytes remaining.
    void advance(const Segment& built, const KeySpan& wanted, OrderedStore& rows);
    /// Ends the job and deletes its files.
    void finish();

  private:
    static Result<std::unique_ptr<SegmentJob>> resume(const std::string& path,
                                                      const SegmentOptions& options, Wake wake);

    Status store_plan();

    Job job_;
    Plan plan_;
    Disk* const disk_;
    const std::string path_, program_;
    std::uint64_t rows_ = 0, bytes_ = 0;
};

}  // namespace aerolith
