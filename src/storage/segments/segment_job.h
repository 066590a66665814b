#pragma once

#include "runtime/jobs.h"
#include "storage/segments/segment_checkpoint.h"
#include "storage/segments/segment_options.h"

namespace aerolith {

/// The building of the segments of a span, as a job that its node goes on with after a restart. Its files stay until finish(). One
/// thread at a time.
class SegmentJob {
  public:
    struct Plan {
        SegmentRequest request;
        KeySpan span;
    };
    using Wake = std::function<void()>;

    /// `wake`: somebody has changed its state.
    SegmentJob(Job job, Plan plan, const SegmentOptions& options, Wake wake);
    static std::unique_ptr<SegmentJob> begin(Plan plan, const SegmentOptions& options, Wake wake);
    /// Those that an earlier process has left in the directory. All other files there go.
    static Result<std::vector<std::unique_ptr<SegmentJob>>> resume_all(
        const SegmentOptions& options, const Wake& wake);

    const Plan& plan() const { return plan_; }
    JobState state() const { return job_.record().state; }
    /// Null: the disk has no room for one.
    SegmentCheckpoint* checkpoint() { return checkpoint_ ? &*checkpoint_ : nullptr; }
    /// `wanted`: what scans have missed by now. The total is an estimate, by the bytes of the rows that are done and left.
    void advance(const Segment& built, const KeySpan& wanted, OrderedStore& rows);
    void finish();

  private:
    static Result<std::unique_ptr<SegmentJob>> resume(const std::string& path,
                                                      const SegmentOptions& options, Wake wake);

    Status store_plan();

    Job job_;
    Plan plan_;
    Disk* const disk_;
    const std::string path_, program_;
    std::optional<SegmentCheckpoint> checkpoint_;
    std::uint64_t rows_ = 0, bytes_ = 0;
};

}  // namespace aerolith
