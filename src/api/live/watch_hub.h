#pragma once

#include "api/live/watcher.h"
#include "replication/watches/change_tail.h"

namespace aerolith::api::live {

/// Serves all watches of a node; see docs/internals/change-stream.md. One fiber reads the change stream, another one
/// schedules the queries that have work, and a bounded number of fibers runs them. Thread-safe.
class WatchHub : public std::enable_shared_from_this<WatchHub> {
  public:
    /// Returns the hub of `gateway`. The first call starts it, and it runs until the gateway stops.
    static Result<std::shared_ptr<WatchHub>> of(Gateway& gateway, Oid database);
    WatchHub(Gateway& gateway, Oid database);

    /// Adds a watcher whose first event is a progress event. Waits until changes are being recorded.
    Result<std::shared_ptr<Watcher>> add(const WatchQuery& query, const IdentityPtr& identity,
                                         std::string_view resume);
    /// Removes a watcher. `key` is the sharing key of its query.
    void remove(const std::string& key, const std::shared_ptr<Watcher>& watcher);
    /// Reports that a watcher may have a new demand.
    void notify() { has_news_ = true; }

  private:
    /// The watchers that share the executions of a query.
    struct Group {
        WatchQuery query;
        Oid role = kInvalidOid;
        std::set<std::shared_ptr<Watcher>> watchers = {};
        /// The watchers that a lane is serving. One that starts to lag meanwhile must not occupy a second lane.
        std::set<const Watcher*> in_service = {};
        bool is_scheduled[2] = {};  // by LaneKey::is_lagging
        Deadline slow_until{0};
    };
    /// Each lane has its own fibers, so an expensive query, a locked table or a lagging watcher delays only its lane.
    struct LaneKey {
        Oid role, table;
        bool is_lagging;  // reads from the store instead of the cache
        bool is_slow;     // for queries that have delayed others: many clients can share a role
        auto operator<=>(const LaneKey&) const = default;
    };
    struct Lane {
        std::deque<std::shared_ptr<Group>> queue;
        int fibers = 0;
    };
    /// Lets the scheduler cancel a query while this object exists.
    struct Execution {
        Execution(WatchHub& owner, Group& served, LaneKey key, SqlSession& borrowed);
        ~Execution();

        WatchHub& hub;
        Group& group;
        const LaneKey lane;
        SqlSession& session;
        const Deadline slow_at = Deadline::after(std::chrono::milliseconds(250));
        std::atomic<bool> is_interrupted{false};
    };
    using Demands = std::vector<std::pair<ChangePosition, std::shared_ptr<Watcher>>>;

    bool spawn(std::function<void()> work);
    void rest(std::chrono::milliseconds duration);
    std::chrono::milliseconds retention() const;
    std::chrono::milliseconds progress_interval() const;
    Status await_recording();

    void read_until_stopped();
    /// Returns how long to wait before the next call.
    Result<std::chrono::milliseconds> read_once();

    void schedule_until_stopped();
    /// Queues the groups that have work, and returns a lane for each fiber to start.
    std::vector<LaneKey> schedule();
    /// Cancels the queries that nobody needs, and those that must move to a slow lane. REQUIRES: the caller holds mutex_.
    void interrupt_executions();
    /// Returns the demands of the group that the lane should meet. REQUIRES: the caller holds mutex_.
    Demands demands_of(const Group& group, bool is_lagging, std::size_t max_count) const;
    void run_lane(LaneKey key);
    /// Runs the query for the first demand, and meets all that the batch covers. Returns how many to skip.
    Result<std::size_t> serve(Group& group, LaneKey lane,
                              std::span<const Demands::value_type> demands);

    Gateway& gateway_;
    CancelToken stopped_;
    WatchSlot slot_;
    ChangeTail tail_{slot_};
    std::atomic<bool> has_news_{false};
    std::chrono::nanoseconds renewed_at_{0};  // monotonic; used by the reading fiber

    std::mutex mutex_;
    std::string token_key_;  // set once, before is_recording_
    Deadline wanted_until_ =
        Deadline::after(std::chrono::seconds(1));  // by a watch that is starting
    bool is_recording_ = false;
    std::string reader_error_;
    std::map<std::string, std::shared_ptr<Group>> groups_;
    std::map<Oid, std::int64_t> watchers_by_role_, watchers_by_table_;
    std::map<Oid, ChangeTail::Extent> extents_;
    std::map<LaneKey, Lane> lanes_;
    std::set<Execution*> executions_;
};

}  // namespace aerolith::api::live
