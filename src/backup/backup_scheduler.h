#pragma once

#include <future>

#include "backup/archiver.h"

namespace aerolith {

/// The settings for scheduled backups and commit archiving.
struct BackupPlan {
    std::string place;  ///< repository URI; empty disables backups and archiving
    RepositoryKeys keys;
    std::chrono::seconds backup_interval{};
    std::size_t kept = 1;                          ///< number of backups to keep
    std::chrono::milliseconds archive_interval{};  ///< 0 disables archiving
    /// Share of the CPUs that a backup may use even while the server is busy; see CpuThrottle.
    double busy_share = 1;
    std::string cold_location = {};

    bool operator==(const BackupPlan&) const = default;
};

/// Takes scheduled backups and archives the commits between them. It is active on the leader only. If the archive
/// cannot be continued without a gap, it is restarted and a backup is taken immediately.
class BackupScheduler {
  public:
    /// The dependencies of the scheduler. The callbacks run on its background threads.
    struct Host {
        NodeStorage& storage;
        std::function<BackupPlan()> plan;
        std::function<bool()> leads;
        std::function<void(Severity, const std::string&)> report;
    };
    /// Returns the seconds since the last known backup or, if there is none, since this node became responsible for
    /// scheduled backups. Returns `nullopt` if this node is not responsible for them. Thread-safe.
    std::optional<std::int64_t> backup_age() const { return age_of(backed_up_at_); }
    /// Returns the seconds since the commit archive was last up to date or since this node began archiving, whichever
    /// is later. Returns `nullopt` if this node is not archiving. Thread-safe.
    std::optional<std::int64_t> archive_age() const { return age_of(archived_at_); }

    explicit BackupScheduler(Host host);
    /// Archives the remaining commits, but gives up after a few seconds.
    ~BackupScheduler();

  private:
    /// An open repository that was checked to belong to this cluster.
    struct Place {
        Repository repository;
        std::int64_t timeline = 0;
    };

    /// The retry state of one recurring task.
    struct Attempts {
        std::chrono::seconds pause;
        Deadline next = Deadline::after(std::chrono::seconds(0));
        std::string failure = {};
    };

    static std::optional<std::int64_t> age_of(const std::atomic<std::int64_t>& time);
    void step();
    void follow_plan();
    void stand_by();
    void discard_old_changes();
    Status open_place();
    Status archive_if_due(bool is_last);
    Status begin_archive();
    Status back_up_if_due();
    Status back_up(const Place& place, const BackupPlan& plan);
    /// Runs `work` unless it is waiting to be retried. A failure delays the next attempt, and is logged if it differs
    /// from the previous one.
    void attempt(std::string_view what, Attempts& attempts, const std::function<Status()>& work);

    const Host host_;
    CancelToken stop_, stop_backup_;
    std::atomic<bool> is_stopping_{false};
    Event has_stopped_;
    std::atomic<std::int64_t> backed_up_at_{0},
        archived_at_{0};                    // Unix time in microseconds; 0 while on standby
    std::atomic<bool> lacks_group_{false};  // the newest backup may be incomplete

    // Accessed only by the service thread.
    BackupPlan plan_;
    std::uint64_t replacements_ = 0;
    std::shared_ptr<const Place> place_;
    std::unique_ptr<Archiver> archiver_;
    Deadline next_window_ = Deadline::after(std::chrono::seconds(0));
    bool needs_backup_ = false;
    Attempts opening_{std::chrono::seconds(2)}, archiving_{std::chrono::seconds(2)},
        backing_up_{std::chrono::seconds(60)};
    std::future<Status> backup_;
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
