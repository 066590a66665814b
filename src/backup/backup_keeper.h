#pragma once

#include <future>

#include "backup/archiver.h"

namespace aerolith {

struct BackupPlan {
    std::string place;  ///< empty: nothing is kept
    RepositoryKeys keys;
    std::chrono::seconds backup_interval{};
    std::size_t kept = 1;
    std::chrono::milliseconds archive_interval{};  ///< 0: no archive
    double busy_share = 1;                         ///< see Pace

    bool operator==(const BackupPlan&) const = default;
};

/// Takes backups when they are due and archives the commits in between, at the node that leads. When the
/// archive cannot go on where it ends, it begins anew, and a backup is due at once.
class BackupKeeper {
  public:
    /// Its functions are called on the keeper's threads.
    struct Host {
        NodeStorage& storage;
        std::function<BackupPlan()> plan;
        std::function<bool()> leads;
        std::function<void(Severity, const std::string&)> report;
    };
    /// Seconds since the last backup that it knows of, and since the archive last had everything; at most since
    /// this node began to keep them. Nothing: it is not this node's matter. Thread-safe.
    std::optional<std::int64_t> backup_age() const { return age_of(backed_up_at_); }
    std::optional<std::int64_t> archive_age() const { return age_of(archived_at_); }

    explicit BackupKeeper(Host host);
    /// Archives what is left, if that takes no more than some seconds.
    ~BackupKeeper();

  private:
    /// A repository that is this cluster's.
    struct Place {
        Repository repository;
        std::int64_t timeline = 0;
    };

    struct Attempts {
        std::chrono::seconds pause;
        Deadline next = Deadline::after(std::chrono::seconds(0));
        std::string failure = {};
    };

    static std::optional<std::int64_t> age_of(const std::atomic<std::int64_t>& time);
    void step();
    void follow_plan();
    void stand_by();
    void forget_old_changes();
    Status open_place();
    Status archive_if_due(bool is_last);
    Status begin_archive();
    Status back_up_if_due();
    Status back_up(const Place& place, const BackupPlan& plan);
    /// Tells of a failure when it is another than before, and holds the next attempt back.
    void attempt(std::string_view what, Attempts& attempts, const std::function<Status()>& work);

    const Host host_;
    CancelToken stop_, stop_backup_;
    std::atomic<bool> is_stopping_{false};
    Event has_stopped_;
    std::atomic<std::int64_t> backed_up_at_{0},
        archived_at_{0};  // microseconds of Unix; 0: standing by

    // Of the service's thread.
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
