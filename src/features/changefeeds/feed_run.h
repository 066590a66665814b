#pragma once

#include <deque>

#include "jobs/durable_job.h"
#include "replication/feeds/feed_encoder.h"
#include "replication/stream/change_stream.h"

namespace aerolith {

class SessionContext;

/// One attempt to deliver a changefeed, starting at its checkpoint. Restarts the session's transaction regularly.
class FeedRun {
  public:
    /// `progress` is updated whenever the sink has acknowledged messages. `job` is null for a feed to the SQL client.
    FeedRun(const FeedDefinition& feed, FeedProgress& progress, AcquiredSlot& slot, FeedSink& sink,
            DurableJob* job, SessionContext& session)
        : feed_(feed),
          progress_(progress),
          slot_(slot),
          sink_(sink),
          job_(job),
          session_(session) {}

    /// Delivers the initial scan and the changes. Succeeds only when the feed reaches FeedDefinition::until.
    Status run();

  private:
    using Millis = std::chrono::milliseconds;
    /// A table, and the catalog under which some of its rows were written.
    using Source = std::pair<Oid, CatalogPtr>;

    Status scan();
    Status scan_at(const Snapshot& snapshot);
    /// Delivers the changes of about one second, but none after `limit` or after DDL that needs a scan.
    Status follow(Timestamp limit);
    void schedule_scan(std::span<const Oid> leaves);
    /// Returns the leaves whose rows must be sent again.
    Result<std::vector<Oid>> encode_transaction(const StreamTransaction& transaction,
                                                FeedEncoder& encoder);
    /// Runs `work`, which encodes rows of `source`.
    Status encode(Source source, const std::function<Status()>& work);
    /// Checks that the batch may leave under the current privileges and masks, and audits it.
    Status check_access();
    Status add(FeedMessage message);
    /// Checks the privileges and the job's state, and then writes the batch.
    Status deliver();
    Status save_progress();
    /// Saves the position, sends it as a resolved timestamp if one is due, and releases older changes.
    Status checkpoint(bool is_last);

    const FeedDefinition& feed_;
    FeedProgress& progress_;
    AcquiredSlot& slot_;
    FeedSink& sink_;
    DurableJob* const job_;
    SessionContext& session_;
    std::unique_ptr<ChangeReader> reader_;
    std::vector<FeedMessage> batch_;
    Source source_;             // within encode()
    std::set<Source> sources_;  // of `batch_`
    std::size_t batch_bytes_ = 0;
    Deadline next_save_ = Deadline::after(Millis()), next_resolved_ = next_save_;
    /// The resolved timestamps that were sent, each with the time from which the slot may be confirmed up to it.
    std::deque<std::pair<Deadline, Timestamp>> cursors_;
};

}  // namespace aerolith
