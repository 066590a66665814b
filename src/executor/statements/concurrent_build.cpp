// CREATE INDEX CONCURRENTLY. Whoever writes to the table since the index is in the catalog keeps
// the entries of the rows it writes; the others are waited for, and what they left is added here, a
// batch of rows per transaction. A row is locked while its entry is added, so that nobody changes
// it meanwhile.
#include <boost/unordered/unordered_flat_set.hpp>

#include "catalog/index_methods.h"
#include "executor/rows/ordered_writer.h"
#include "executor/statements/acting_as.h"
#include "executor/statements/index_build.h"
#include "executor/statements/inverted_build.h"
#include "executor/statements/table_rewrite.h"
#include "runtime/jobs.h"

namespace aerolith {
namespace {

class ConcurrentBuild {
  public:
    ConcurrentBuild(const RelationPtr& table, const IndexDescriptor& index,
                    StatementContext& context, Job& job)
        : table_(table), index_(index), context_(context), job_(job) {}

    Status run() {
        TRY(in_transaction([&] { return wait_for_writers(); }));
        if (kind_of(index_) == IndexKind::kInverted) {
            return in_transaction([&]() -> Status {
                TRY(hold_table());
                TRY(renew_inverted(table_, index_, context_, job_));
                return make_valid();
            });
        }
        std::string position;
        for (bool more = true; more;) {
            std::string next;
            TRY(in_transaction([&] {
                next = position;
                return add_next(next, more);
            }));
            position = std::move(next);
        }
        for (const std::string& key : std::exchange(busy_, {})) {
            TRY(in_transaction([&]() -> Status {
                TRY(hold_table());
                // Who writes all rows anew writes their entries, too.
                const bool is_there = key.starts_with(index_prefix(table_->storage));
                return is_there ? add_entries({key}, WaitPolicy::kBlock) : Status();
            }));
        }
        return in_transaction([&] { return make_valid(); });
    }

  private:
    /// Rows that are locked at a time: the fewer the longer each takes.
    static constexpr std::size_t kBatch = 2000, kRemoteBatch = 500;
    using Keys = std::vector<std::string>;

    /// Again when it has lost its locks with a node.
    template <class Work>
    Status in_transaction(Work work) {
        constexpr int kMostRuns = 50;
        for (int runs = 1;; ++runs) {
            Status done = work();
            if (done.ok()) done = context_.next_transaction();
            if (done.ok() || done.error().state() != SqlState::kSerializationFailure ||
                runs == kMostRuns)
                return done;
            TRY(context_.eval().check_interrupts());
            TRY(context_.restart_transaction());
        }
    }

    /// Those who may not know of the index.
    Status wait_for_writers() {
        TRY(context_.transaction().lock_relation(table_->oid, RelationLockMode::kShare,
                                                 WaitPolicy::kOutwait));
        return {};
    }

    /// Until the end of the transaction, which sees it as it is then; between two of them others
    /// may have altered it.
    Status hold_table() {
        TRY(context_.transaction().lock_relation(table_->oid,
                                                 RelationLockMode::kShareUpdateExclusive));
        TRY(context_.refresh_catalog());
        const Catalog::IndexPlace place = context_.catalog().index(index_.oid);
        if (!place.index)
            return error(SqlState::kUndefinedObject, "index \"{}\" was dropped while it was built",
                         index_.name);
        table_ = place.table;
        index_ = *place.index;
        TRY(context_.transaction().begin_statement());
        return {};
    }

    /// Of the rows from `position` on, which moves behind them.
    Status add_next(std::string& position, bool& more) {
        TRY(hold_table());
        const std::string prefix = index_prefix(table_->storage);
        if (!position.starts_with(prefix)) position = prefix;
        const Keys keys = TRY(next_keys({position, KeySpan::of_prefix(prefix).end}));
        more = !keys.empty();
        if (!more) return {};
        TRY(add_entries(keys, WaitPolicy::kNoWait));
        position = keys.back() + '\0';
        job_.advance(keys.size());
        return {};
    }

    Result<Keys> next_keys(KeySpan span) {
        Transaction& transaction = context_.transaction();
        auto cursor = TRY(transaction.scan(transaction.snapshot(), std::move(span)));
        KeyValueBatch batch;
        TRY(cursor->next(batch, transaction.locks_are_remote() ? kRemoteBatch : kBatch));
        Keys keys;
        for (std::size_t i = 0; i < batch.size(); ++i) keys.emplace_back(batch.key(i));
        return keys;
    }

    /// Of those rows that can be locked without a wait, if it is not to wait.
    Result<boost::unordered_flat_set<std::string_view>> lock_rows(const Keys& keys,
                                                                  WaitPolicy policy) {
        Transaction& transaction = context_.transaction();
        std::vector<Transaction::RowToLock> rows;
        for (const std::string& key : keys) rows.push_back({key, RowLockMode::kShare});
        if (rows.size() > 1 && transaction.locks_are_remote()) (void)transaction.lock_ahead(rows);
        boost::unordered_flat_set<std::string_view> locked;
        for (const std::string& key : keys) {
            if (TRY(transaction.lock_row(key, RowLockMode::kShare, policy)) ==
                LockOutcome::kNotAvailable)
                busy_.push_back(key);
            else
                locked.insert(key);
        }
        return locked;
    }

    /// For the rows as they are once they are locked.
    Status add_entries(const Keys& keys, WaitPolicy policy) {
        const auto locked = TRY(lock_rows(keys, policy));
        TRY(context_.transaction().begin_statement());
        std::unique_ptr<ExecContext> exec = context_.make_exec_context();
        IndexKeys computed(table_, *exec);
        const TableFormatPtr format = table_format(table_);
        OrderedWriter writer({*format, computed, *exec}, index_);
        auto add = [&](const Chunk& rows, const std::string_view* row_keys) -> Status {
            for (std::size_t row = 0; row < rows.size; ++row) {
                // One that came meanwhile has its entry.
                if (!locked.contains(row_keys[row])) continue;
                Result<bool> added = writer.add_missing({rows, row, row_keys[row]}, policy);
                if (!added.ok()) return while_building(added.take_error(), *table_, context_);
                if (!*added) busy_.emplace_back(row_keys[row]);
            }
            return {};
        };
        return scan_rows(table_, {keys.front(), keys.back() + '\0'}, context_, add);
    }

    Status make_valid() {
        TRY(hold_table());
        return set_valid({table_, &index_}, true, context_);
    }

    RelationPtr table_;
    IndexDescriptor index_;
    StatementContext& context_;
    Job& job_;
    Keys busy_;  // rows that others were writing
};

}  // namespace

Status build_index_concurrently(const RelationPtr& table, const IndexDescriptor& index,
                                StatementContext& context) {
    const ActingAs owner(table->owner, context);
    return run_as_job("index build", index.name,
                      [&](Job& job) { return ConcurrentBuild(table, index, context, job).run(); });
}

}  // namespace aerolith
