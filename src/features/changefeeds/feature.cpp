#include "session/feature.h"
#include "features/changefeeds/create_changefeed.h"
#include "features/changefeeds/feed_job.h"
#include "features/support/stream_jobs.h"

namespace aerolith {

namespace {

/// Ends the paused feeds of dropped databases.
class FeedCleaner final : public NodeHooks {
  public:
    explicit FeedCleaner(Instance::Parts& node) : node_(node) {}
    Status add_due_jobs(std::span<const StoredJob> stored,
                        std::vector<std::unique_ptr<DurableJob>>&, CancelToken& cancel) override {
        const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
        for (const StoredJob& job : stored)
            if (job.record.kind == kChangefeedJob && job.record.state == JobState::kPaused &&
                shared->databases().find(job.origin.database) == shared->databases().end())
                TRY(cancel_obsolete_job(job, *node_.storage, cancel));
        return {};
    }

  private:
    Instance::Parts& node_;
};

}  // namespace

Feature changefeeds_feature() {
    return {.statements = {{ast::StatementKind::kCreateChangefeed,
                            with_components<execute_create_changefeed>, changefeed_fields}},
            .jobs = {{kChangefeedJob, with_components<resume_changefeed>}},
            .node_hooks = make_node_hooks<FeedCleaner>};
}

}  // namespace aerolith
