// CREATE INDEX CONCURRENTLY. Transactions that see the index in the catalog maintain the entries of the rows they
// write. The build waits for older writers, then backfills the existing rows, one batch per transaction. Each row is
// locked while its entry is added, so that it cannot change meanwhile.
#include <boost/unordered/unordered_flat_set.hpp>

#include "catalog/index_methods.h"
#include "ddl/access/disclose.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/bulk/table_job.h"
#include "ddl/command_progress.h"
#include "ddl/indexes/drop_index.h"
#include "ddl/indexes/index_build.h"
#include "ddl/names.h"
#include "executor/rows/assign_storages.h"
#include "executor/rows/ordered_writer.h"
#include "jobs/durable_job.h"
#include "runtime/failpoint.h"

namespace aerolith {
namespace {

using Keys = std::vector<std::string>;

struct BuildTask {
    Oid table = kInvalidOid, index = kInvalidOid, replaced = kInvalidOid;

    void fields(auto& archive) { archive(table, index, replaced); }
};

class ConcurrentBuild {
  public:
    ConcurrentBuild(const BuildTask& task, StatementContext& context, DurableJob& job)
        : task_(task), context_(context), job_(job) {}

    Status run() {
        TRY(job_.read_progress(progress_));
        CommandProgress shown(ProgressView::kCreateIndex,
                              task_.replaced ? "REINDEX CONCURRENTLY" : "CREATE INDEX CONCURRENTLY",
                              task_.table, "waiting for writers before build", context_);
        shown.set("index_relid", task_.index);
        TRY(in_transaction([&] { return wait_for_writers(); }));
        TRY(in_transaction(
            [&] { return expose_rows(table_, index_row_expressions(index_), context_); }));
        shown.set_phase("building index");
        CommandProgress::follow(job_.shown(), *table_, context_);
        set_estimated_row_total(*table_, context_.catalog(), context_.storage(),
                                context_.cancel_token(), job_.shown());
        if (!index_.valid) TRY(kind_of(index_).encode_entry ? fill() : fill_in_steps());
        return task_.replaced ? in_transaction([&] { return exchange_entries(); }) : Status();
    }

  private:
    /// Rows locked per transaction. Batches are smaller with remote locks, which take longer to acquire.
    static constexpr std::size_t kBatch = 1000;

    Status fill_in_steps() {
        for (;;) {
            IndexBuildProgress next;
            bool is_done = false;
            TRY(in_transaction([&]() -> Status {
                TRY(hold_table());
                next = progress_;
                is_done = TRY(kind_of(index_).build_step(table_, index_, next, context_, job_));
                return is_done ? make_valid() : Status();
            }));
            if (is_done) return {};
            TRY(job_.save(progress_ = std::move(next)));
        }
    }

    Status fill() {
        if (progress_.storage != index_.storage) progress_ = {index_.storage};
        for (;;) {
            Keys added;
            TRY(in_transaction([&] { return add_next(added); }));
            if (added.empty()) break;
            progress_.position = added.back() + '\0';
            job_.shown().advance(added.size());
            TRY(job_.checkpoint(progress_));
            TRY(failpoint("index_build.batch_written", context_.cancel_token()));
        }
        for (const std::string& key : std::exchange(progress_.busy, {})) {
            TRY(in_transaction([&]() -> Status {
                TRY(hold_table());
                // If the table was rewritten meanwhile, the rewrite has added this row's entry.
                const bool is_there = key.starts_with(index_prefix(table_->storage));
                return is_there ? add_entries({key}, WaitPolicy::kBlock) : Status();
            }));
        }
        if (const auto after_build = kind_of(index_).after_build)
            TRY(after_build(*table_, index_, {}, context_));
        return in_transaction([&] { return make_valid(); });
    }

    /// Runs `work` and commits. Retries after a deadlock or a serialization failure, such as losing locks when a node
    /// fails.
    template <class Work>
    Status in_transaction(Work work) {
        constexpr int kMaxRuns = 50;
        for (int runs = 1;; ++runs) {
            Status done = work();
            if (done.ok()) done = context_.next_transaction();
            if (done.ok() || runs == kMaxRuns) return done;
            const SqlState state = done.error().state();
            if (state != SqlState::kSerializationFailure && state != SqlState::kDeadlockDetected)
                return done;
            TRY(context_.eval().check_interrupts());
            TRY(context_.restart_transaction());
        }
    }

    /// Waits for writers that may not see the new index yet.
    Status wait_for_writers() {
        TRY(context_.transaction().lock_relation(task_.table, RelationLockMode::kShare,
                                                 WaitPolicy::kOutwait));
        return find_index();
    }

    /// Locks the table until the transaction ends and reloads its descriptor, which may have changed since the previous
    /// transaction.
    Status hold_table() {
        TRY(context_.transaction().lock_relation(task_.table,
                                                 RelationLockMode::kShareUpdateExclusive));
        TRY(find_index());
        assign_storage(index_, *table_, context_.transaction());
        TRY(context_.transaction().begin_statement());
        return {};
    }

    Status find_index() {
        TRY(context_.refresh_catalog());
        const Catalog::IndexLocation place = context_.catalog().index(task_.index);
        if (!place.index)
            return error(SqlState::kUndefinedObject,
                         "index \"{}\" was dropped while it was being built",
                         job_.stored().record.target);
        table_ = place.table;
        index_ = *place.index;
        return {};
    }

    /// Indexes the next batch of rows and returns their keys in `keys`.
    Status add_next(Keys& keys) {
        TRY(hold_table());
        const KeySpan all = KeySpan::of_prefix(index_prefix(table_->storage));
        keys = TRY(next_keys(
            {all.contains(progress_.position) ? progress_.position : all.start, all.end}));
        return keys.empty() ? Status() : add_entries(keys, WaitPolicy::kNoWait);
    }

    Result<Keys> next_keys(KeySpan span) {
        Transaction& transaction = context_.transaction();
        auto cursor = TRY(transaction.scan(transaction.snapshot(), std::move(span)));
        KeyValueBatch batch;
        TRY(cursor->next(batch, kBatch));
        Keys keys;
        for (std::size_t i = 0; i < batch.size(); ++i) keys.emplace_back(batch.key(i));
        return keys;
    }

    /// Locks rows and returns the keys that were locked. Rows skipped under a no-wait policy are added to
    /// `progress_.busy`.
    Result<boost::unordered_flat_set<std::string_view>> lock_rows(const Keys& keys,
                                                                  WaitPolicy policy) {
        Transaction& transaction = context_.transaction();
        std::vector<Transaction::RowToLock> rows;
        for (const std::string& key : keys) rows.push_back({key, RowLockMode::kShare});
        if (rows.size() > 1) (void)transaction.lock_ahead(rows);
        boost::unordered_flat_set<std::string_view> locked;
        for (const std::string& key : keys) {
            if (TRY(transaction.lock_row(key, RowLockMode::kShare, policy)) ==
                LockOutcome::kNotAvailable)
                progress_.busy.push_back(key);
            else
                locked.insert(key);
        }
        return locked;
    }

    /// Locks the rows, then adds entries for their latest versions.
    Status add_entries(const Keys& keys, WaitPolicy policy) {
        const auto locked = TRY(lock_rows(keys, policy));
        TRY(context_.transaction().begin_statement());
        const ScopedRoleSwitch owner(table_->owner, context_);
        std::unique_ptr<ExecContext> exec = context_.make_exec_context();
        IndexKeys computed(table_, *exec);
        const TableFormatPtr format = table_format(table_);
        OrderedWriter writer({*format, computed, *exec}, index_, kind_of(index_).encode_entry);
        auto add = [&](const Chunk& rows, const std::string_view* row_keys) -> Status {
            // A row inserted meanwhile was indexed by its writer.
            std::vector<IndexedRow> held;
            for (std::size_t row = 0; row < rows.size; ++row)
                if (locked.contains(row_keys[row])) held.push_back({rows, row, row_keys[row]});
            auto busy = writer.add_missing(held, policy);
            if (!busy.ok()) return as_index_build_error(busy.take_error(), *table_, context_);
            progress_.busy.insert(progress_.busy.end(), busy->begin(), busy->end());
            return {};
        };
        return scan_rows(table_, {keys.front(), keys.back() + '\0'}, context_, add);
    }

    Status make_valid() {
        TRY(hold_table());
        return set_valid({table_, &index_}, true, context_);
    }

    Status exchange_entries() {
        TRY(hold_table());
        if (!table_->find_index(task_.replaced)) return {};
        RelationDescriptor changed = *table_;
        IndexDescriptor &built = changed.index(task_.index),
                        &replaced = changed.index(task_.replaced);
        // A previous owner of this job may have swapped them already.
        if (!built.valid) return {};
        std::swap(built.storage, replaced.storage);
        std::swap(built.columns, replaced.columns);  // columns carry their collation versions
        replaced.valid = true;
        built.valid = false;
        return context_.save(changed);
    }

    const BuildTask task_;
    StatementContext& context_;
    DurableJob& job_;
    IndexBuildProgress progress_;
    RelationPtr table_;
    IndexDescriptor index_;
};

}  // namespace

Status build_index_concurrently(const RelationPtr& table, const IndexDescriptor& index,
                                StatementContext& context, Oid replaced) {
    TRY(check_indexable(*table, index));
    const BuildTask task{table->oid, index.oid, replaced};
    DurableJob job(context.storage(), std::string(kIndexBuildJob), index.name, context.job_origin(),
                   task);
    return job.run(context.cancel_token(),
                   [&] { return ConcurrentBuild(task, context, job).run(); });
}

Status resume_index_build(DurableJob& job, StatementContext& context) {
    return job.run(context.cancel_token(), [&]() -> Status {
        BuildTask task;
        TRY(job.read_task(task));
        if (const RelationPtr table = context.catalog().relation(task.table))
            TRY(require_unused(*table, "CREATE INDEX", context));
        TRY(ConcurrentBuild(task, context, job).run());
        if (!task.replaced) return {};
        TRY(drop_unread_indexes(task.table, {task.index}, context));
        return context.next_transaction();
    });
}

}  // namespace aerolith
