#include "features/row_expiry/row_expiry.h"

#include "catalog/inheritance.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/dependency_lock.h"
#include "executor/rows/table_format.h"
#include "features/row_expiry/expired_rows.h"
#include "runtime/failpoint.h"
#include "session/routines/routine_calls.h"
#include "session/run/statement_runner.h"
#include "session/state/session_transaction.h"

namespace aerolith {
namespace {

struct ExpiryTask {
    bool is_scheduled = false;

    void fields(auto& archive) { archive(is_scheduled); }
};

/// The job visits the table and its descendants in the order of their OIDs.
struct ExpiryProgress {
    Oid leaf = kInvalidOid;  // those with lower OIDs are done
    std::string key;         // the next storage key; empty at the beginning of the leaf
    std::uint64_t deleted = 0;

    void fields(auto& archive) { archive(leaf, key, deleted); }
};

class RowExpiry {
  public:
    RowExpiry(DurableJob& job, SessionContext& session, SessionTransaction& transaction,
              StatementRunner& runner)
        : job_(job), session_(session), transaction_(transaction), runner_(runner) {}

    Result<std::uint64_t> run() {
        transaction_.rollback();
        TRY(job_.run(session_.cancel_token(), [&]() -> Status {
            TRY(job_.read_task(task_));
            TRY(job_.read_progress(progress_));
            while (!is_done_) TRY(step());
            if (!first_failure_) return {};
            Diagnostic& failure = first_failure_->diagnostic();
            failure.message = fmt::format("could not expire {} row{} of table \"{}\": {}",
                                          failures_, failures_ == 1 ? "" : "s",
                                          job_.stored().record.target, failure.message);
            failure.position = -1;
            return std::move(*first_failure_);
        }));
        return progress_.deleted;
    }

  private:
    using Work = std::function<Status()>;

    /// Scans one batch of rows, and deletes those that have expired.
    Status step() {
        ExpiryCandidates found;
        TRY(in_transaction([&] { return scan(found); }));
        TRY(pace(0));
        if (!found.ctids.empty()) TRY(failpoint("expiry.rows_selected", session_.cancel_token()));
        for (std::span<const std::string> left = found.ctids; !left.empty() && !is_done_;) {
            std::size_t size = std::min(left.size(), options_.delete_batch_size);
            if (options_.delete_rate_limit > 0) size = std::min(size, options_.delete_rate_limit);
            const std::uint64_t before = progress_.deleted;
            TRY(remove(left.first(size)));
            TRY(pace(progress_.deleted - before));
            left = left.subspan(size);
        }
        job_.shown().advance(found.examined);
        progress_.key = std::move(found.next_key);
        if (progress_.key.empty()) ++progress_.leaf;
        return is_done_ ? Status() : job_.checkpoint(progress_);
    }

    Status scan(ExpiryCandidates& found) {
        found = {};
        const RelationPtr leaf = TRY(lock_next_leaf());
        is_done_ = is_done_ || !leaf;
        if (is_done_) return {};
        // TRUNCATE and rewrites give the table a new storage id.
        const std::string prefix = index_prefix(leaf->storage);
        if (leaf->oid != progress_.leaf || !progress_.key.starts_with(prefix))
            progress_.key = prefix;
        progress_.leaf = leaf->oid;
        found = TRY(find_expired_rows(*table_, leaf, progress_.key, options_.select_batch_size,
                                      session_, runner_));
        return {};
    }

    /// Halves a batch that fails, so that one row cannot keep all others from expiring.
    Status remove(std::span<const std::string> ctids) {
        std::uint64_t deleted = 0;
        Status removed = in_transaction([&]() -> Status {
            deleted = TRY(delete_expired_rows(*table_, progress_.leaf, ctids, session_, runner_));
            return job_.guard(session_.transaction());
        });
        if (removed.ok()) {
            if (!is_done_) progress_.deleted += deleted;
            return {};
        }
        if (!is_row_failure(removed.error())) return removed;
        if (ctids.size() > 1) {
            TRY(remove(ctids.first(ctids.size() / 2)));
            return remove(ctids.subspan(ctids.size() / 2));
        }
        if (failures_++ == 0) first_failure_ = removed.take_error();
        return {};
    }

    /// Runs and commits `work` as the owner, unless the job turns out to be done.
    Status in_transaction(const Work& work) {
        constexpr int kMaxAttempts = 5;
        for (int attempt = 1;; ++attempt) {
            Status done = begin();
            if (done.ok() && !is_done_) done = as_owner(work);
            if (done.ok()) done = transaction_.commit();
            if (done.ok()) return {};
            transaction_.rollback();
            const SqlState state = done.error().state();
            if (attempt == kMaxAttempts ||
                (state != SqlState::kSerializationFailure && state != SqlState::kDeadlockDetected))
                return done;
        }
    }

    Status begin() {
        const Oid table = job_.stored().table;
        TRY(transaction_.restart_in_job());
        TRY(session_.transaction().lock_relation(table, RelationLockMode::kRowExclusive));
        TRY(lock_for_dependency(table, false, session_));  // see change_expiry()
        return read_definition();
    }

    Status read_definition() {
        TRY(session_.transaction().begin_statement());
        TRY(session_.refresh_catalog());
        table_ = session_.catalog().relation(job_.stored().table);
        if (table_ && table_->expiry) options_ = TRY(ExpiryOptions::of(*table_));
        // The session has the settings of the old owner, so a new owner needs a new job.
        is_done_ = !table_ || !table_->expiry || table_->owner != job_.stored().origin.role ||
                   (task_.is_scheduled &&
                    (options_.is_paused ||
                     TRY(session_.eval().setting("aerolith.scheduled_expiry", false)) == "off"));
        return {};
    }

    Status as_owner(const Work& work) {
        const ScopedRoleSwitch owner(table_->owner, session_);
        const auto unattended = session_.call_stack().allow_only_trusted_triggers();
        // The owner of the database can set its search path, and so choose what triggers call.
        const Oid database_owner = session_.catalog().databases().at(session_.database())->owner;
        if (!authority_of(session_).owns(database_owner, table_->owner))
            TRY(owner.use_safe_search_path());
        return work();
    }

    /// Returns null if no table is left.
    Result<RelationPtr> lock_next_leaf() {
        for (Oid locked = table_->oid; !is_done_;) {
            list_leaves();
            const auto next = leaves_.lower_bound(progress_.leaf);
            if (next == leaves_.end()) break;
            if (*next == locked) return session_.catalog().relation(locked);
            locked = *next;
            TRY(session_.transaction().lock_relation(locked, RelationLockMode::kAccessShare));
            TRY(read_definition());
        }
        return RelationPtr();
    }

    void list_leaves() {
        const Catalog& catalog = session_.catalog();
        if (std::exchange(listed_catalog_, catalog.number()) == catalog.number()) return;
        std::vector<RelationPtr> family =
            descendants_of(table_->oid, catalog, DetachPolicy::kLeftOut);
        family.push_back(table_);
        leaves_.clear();
        double rows = 0;
        for (const RelationPtr& member : family) {
            if (!member->has_rows() || member->partition_key || member->temporary) continue;
            leaves_.insert(member->oid);
            if (const TableStatisticsPtr known = catalog.statistics(member->oid))
                rows += known->rows;
        }
        const std::uint64_t done = job_.shown().record().done;
        if (rows > 0) job_.shown().progress(done, std::max(done, static_cast<std::uint64_t>(rows)));
    }

    /// Sleeps to enforce the rate limit. A scheduled job also sleeps for as long as it has worked.
    Status pace(std::uint64_t deleted) {
        constexpr std::int64_t kSecond = 1'000'000'000, kMinRest = 5'000'000;
        const std::int64_t worked = system_clock().monotonic_nanos() - paced_at_;
        const auto rate = static_cast<std::int64_t>(options_.delete_rate_limit);
        const std::int64_t allowed =
            rate > 0 ? static_cast<std::int64_t>(deleted) * kSecond / rate : 0;
        rest_due_ += std::max(allowed - worked, task_.is_scheduled ? std::min(worked, kSecond) : 0);
        if (rest_due_ >= kMinRest) {
            Event never;
            const std::chrono::microseconds rest(std::exchange(rest_due_, 0) / 1000);
            (void)wait(never, Deadline::after(rest), &session_.cancel_token());
        }
        paced_at_ = system_clock().monotonic_nanos();
        return session_.cancel_token().check();
    }

    DurableJob& job_;
    SessionContext& session_;
    SessionTransaction& transaction_;
    StatementRunner& runner_;
    ExpiryTask task_;
    ExpiryProgress progress_;
    bool is_done_ = false;
    // As of the current transaction:
    RelationPtr table_;
    ExpiryOptions options_;
    std::set<Oid> leaves_;
    std::uint64_t listed_catalog_ = 0;

    std::uint64_t failures_ = 0;
    std::optional<Error> first_failure_;
    std::int64_t paced_at_ = system_clock().monotonic_nanos(), rest_due_ = 0;
};

}  // namespace

std::unique_ptr<DurableJob> make_expiry_job(const RelationDescriptor& table, Oid database,
                                            bool is_scheduled, NodeStorage& storage) {
    JobOrigin origin{database, table.owner, table.owner, {}, "row expiry: " + table.name};
    return std::make_unique<DurableJob>(storage, std::string(kExpiryJob), table.name,
                                        std::move(origin), ExpiryTask{is_scheduled}, table.oid);
}

Result<std::uint64_t> run_expiry(DurableJob& job, SessionContext& session,
                                 SessionTransaction& transaction, StatementRunner& runner) {
    return RowExpiry(job, session, transaction, runner).run();
}

Status resume_expiry(DurableJob& job, SessionContext& session, SessionTransaction& transaction,
                     StatementRunner& runner) {
    TRY(run_expiry(job, session, transaction, runner));
    return {};
}

}  // namespace aerolith
