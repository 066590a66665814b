// A list is split in four steps, each of which leaves a complete index:
//   1. Add the new lists, and close the old one. Writers that read the directory from now on avoid it.
//   2. Move its entries to the nearest open lists, quantizing their rows again.
//   3. Wait for the writers that may have read the old directory, and move the entries that they have added.
//   4. Drop the list.
#include "features/ivfflat/maintenance.h"

#include "ddl/access/disclose.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/names.h"
#include "executor/rows/assign_storages.h"
#include "features/ivfflat/build.h"
#include "features/ivfflat/writer.h"
#include "txn/node/node_storage.h"
#include "txn/transaction_manager.h"

namespace aerolith::ivf {
namespace {

struct BatchEntry {
    std::string row;
    std::uint64_t fingerprint;
    ListId list;
    std::string key;
    bool is_current = false;  // of duplicates, only one is marked
};
using EntryBatch = std::vector<BatchEntry>;
using ListSizes = std::map<ListId, std::uint64_t>;

class Maintenance {
  public:
    /// `policy` applies to the lock on the table.
    Maintenance(const MaintenanceTask& task, bool is_automatic, WaitPolicy policy,
                StatementContext& context, Job& job)
        : task_(task), is_automatic_(is_automatic), policy_(policy), context_(context), job_(job) {}

    Status run() {
        // The lists that a split makes can be too large themselves.
        constexpr int kMaxPasses = 3;
        TRY(context_.next_transaction());
        TRY(step([] { return Status(); }));
        TRY(retire_closed_lists());
        bool has_split = true;
        for (int pass = 0; pass < kMaxPasses && has_split && !is_over_; ++pass)
            has_split = TRY(balance(TRY(count_entries(task_.purges && pass == 0))));
        return {};
    }

  private:
    /// Runs `work` as the table's owner in a transaction, unless the maintenance is over. The lock on the table excludes
    /// other maintenance only for that long.
    Status step(const std::function<Status()>& work) {
        if (is_over_) return {};
        is_over_ = !TRY(lock_index());
        if (is_over_) return {};
        {
            const ScopedRoleSwitch owner(table_->owner, context_);
            // The owner of the database controls the default search path.
            if (is_automatic_) TRY(owner.use_safe_search_path());
            const std::unique_ptr<ExecContext> exec = context_.make_exec_context();
            exec->snapshot = context_.transaction().snapshot();
            exec_ = exec.get();
            directory_ = TRY(read_directory(*layout_, *exec));
            TRY(work());
        }
        return context_.next_transaction();
    }

    Result<bool> lock_index() {
        Transaction& transaction = context_.transaction();
        if (TRY(transaction.lock_relation(task_.table, RelationLockMode::kShareUpdateExclusive,
                                          policy_)) == LockOutcome::kNotAvailable)
            return false;
        TRY(context_.refresh_catalog());
        const Catalog::IndexLocation place = context_.catalog().index(task_.index);
        if (!place.index || !place.index->valid || place.table->partition_key ||
            is_of_another_session(*place.table, context_) ||
            (layout_ && layout_->storage != place.index->storage))
            return false;
        table_ = place.table;
        index_ = place.index;
        if (!layout_) TRY(expose_rows(table_, index_row_expressions(*index_), context_));
        if (!layout_) layout_.emplace(*index_);
        assign_storage(*index_, *table_, transaction);
        TRY(transaction.begin_statement());
        return true;
    }

    /// Calls `work` for the entries of `span`, with one step for each batch.
    Status for_each_batch(KeySpan span, const std::function<Status(EntryBatch&)>& work) {
        while (span.start < span.end && !is_over_) {
            TRY(step([&]() -> Status {
                EntryBatch batch = TRY(take_batch(span));
                job_.advance(batch.size());
                return work(batch);
            }));
        }
        return {};
    }

    /// Removes the batch from `span`. A batch ends with a list if possible, because duplicates are usually in one list.
    Result<EntryBatch> take_batch(KeySpan& span) {
        constexpr std::size_t kUsualEntries = 4096, kMaxEntries = 16384, kMaxKeyBytes = 4 << 20;
        const auto cursor = TRY(exec_->transaction.scan(exec_->snapshot, span));
        EntryBatch batch;
        std::size_t key_bytes = 0;
        KeyValueBatch read;
        read.read_once();
        do {
            TRY(exec_->eval.check_interrupts());
            TRY(cursor->next(read, kVectorSize / 4));
            for (std::size_t i = 0; i < read.size(); ++i) {
                const ListEntry entry =
                    TRY(ListEntry::decode(read.key(i), read.value(i), layout_->quantizer.size()));
                if (batch.size() == kMaxEntries || key_bytes > kMaxKeyBytes ||
                    (batch.size() >= kUsualEntries && entry.list != batch.back().list)) {
                    span.start = read.key(i);
                    return batch;
                }
                key_bytes += entry.row.size();
                batch.push_back({std::string(entry.row), entry.fingerprint, entry.list,
                                 std::string(read.key(i))});
            }
        } while (!read.empty());
        span.start = span.end;
        return batch;
    }

    /// Reads the rows of the entries, marks the current entries, and calls `visit` for them. Reorders the batch.
    Status visit_current(EntryBatch& batch, const ValueVisitor& visit) {
        const auto identity = [](const BatchEntry& entry) {
            return std::pair<std::string_view, std::uint64_t>(entry.row, entry.fingerprint);
        };
        std::ranges::sort(batch, {}, identity);
        std::vector<std::string> keys;
        for (const BatchEntry& entry : batch)
            keys.push_back(index_prefix(table_->storage) + entry.row);
        keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
        const auto mark = [&](std::string_view row, std::string_view value) {
            const std::pair wanted(row, fingerprint_of(row, value));
            const auto found = std::ranges::lower_bound(batch, wanted, {}, identity);
            if (found == batch.end() || identity(*found) != wanted) return Status();
            found->is_current = true;
            return visit(row, value);
        };
        return gather_rows_at(table_, *index_,
                              std::vector<std::string_view>(keys.begin(), keys.end()), *exec_,
                              [&](const IndexedTable& indexed, std::size_t) {
                                  return make_value_consumer(indexed, *index_, mark);
                              });
    }

    /// Returns the sizes of the lists that are open now. With `purges`, erases the entries that are not current.
    Result<ListSizes> count_entries(bool purges) {
        ListSizes sizes;
        for (const ListId list : directory_->open.ids) sizes[list] = 0;
        TRY(for_each_batch(layout_->entries(), [&](EntryBatch& batch) -> Status {
            if (purges) TRY(visit_current(batch, [](auto, auto) { return Status(); }));
            for (const BatchEntry& entry : batch) {
                if (purges && !entry.is_current)
                    TRY(exec_->transaction.erase(entry.key));
                else if (const auto size = sizes.find(entry.list); size != sizes.end())
                    ++size->second;
            }
            return {};
        }));
        return sizes;
    }

    /// Returns whether a list was split.
    Result<bool> balance(const ListSizes& sizes) {
        // Every search reads all closed lists, and every change of the directory makes the nodes load it again.
        constexpr std::size_t kSplitsAtOnce = 16;
        std::uint64_t rows = 0;
        std::map<ListId, Centroids> successors;
        for (const auto& [list, size] : sizes) {
            rows += size;
            if (size == 0) successors.emplace(list, Centroids(layout_->quantizer.size()));
        }
        // If all lists are empty, one stays.
        if (rows == 0) successors.erase(successors.begin());
        TRY(replace_lists(std::exchange(successors, {})));
        const std::uint64_t usual_size = layout_->list_size(rows);
        std::size_t lists = directory_->open.ids.size();
        bool has_split = false;
        for (const auto& [list, size] : sizes) {
            if (size < 2 * usual_size || lists >= layout_->max_lists() || is_over_) continue;
            Centroids centroids =
                TRY(train(list, size, size / usual_size, layout_->max_lists() - lists + 1));
            if (centroids.size() < 2) continue;  // the vectors are equal
            has_split = true;
            lists += centroids.size() - 1;
            successors.emplace(list, std::move(centroids));
            if (successors.size() == kSplitsAtOnce)
                TRY(replace_lists(std::exchange(successors, {})));
        }
        TRY(replace_lists(successors));
        return has_split;
    }

    /// Returns the centroids of about `parts` lists for the `size` entries of a list.
    Result<Centroids> train(ListId list, std::uint64_t size, std::size_t parts,
                            std::size_t max_parts) {
        Sample sample(*layout_, context_.eval());
        const std::size_t wanted = std::min(sample.capacity(), parts * Sample::kPointsPerList);
        const std::uint64_t stride = std::max<std::uint64_t>(1, size / wanted);
        TRY(for_each_batch(layout_->entries(list, list + 1), [&](EntryBatch& batch) {
            std::erase_if(batch,
                          [&](const BatchEntry& entry) { return entry.fingerprint % stride != 0; });
            return visit_current(batch, [&](std::string_view, std::string_view value) {
                sample.add(value);
                return Status();
            });
        }));
        return sample.train(parts, max_parts);
    }

    /// Replaces each list by lists with the given centroids, which may be none.
    Status replace_lists(const std::map<ListId, Centroids>& successors) {
        if (successors.empty()) return {};
        TRY(step([&]() -> Status {
            DirectoryChange change(*layout_, *directory_, exec_->transaction);
            ListSet added(layout_->quantizer.size());
            std::size_t closed = 0;
            // Other maintenance may have closed lists since they were counted.
            for (const auto& [list, centroids] : successors) {
                const PointView centroid = directory_->open.centroid_of(list);
                if (centroid.empty()) continue;
                TRY(change.add(centroids, added));
                if (closed + 1 == directory_->open.ids.size() + added.ids.size()) continue;
                TRY(change.close(list, centroid));
                ++closed;
            }
            return change.finish();
        }));
        TRY(step([] { return Status(); }));
        return retire_closed_lists();
    }

    /// Empties and drops the closed lists of `directory_`.
    Status retire_closed_lists() {
        if (is_over_ || directory_->closed.ids.empty()) return {};
        const std::vector<ListId> lists = directory_->closed.ids;
        TRY(move_entries(lists));
        if (is_over_ || !TRY(await_writers())) return {};
        TRY(move_entries(lists));
        TRY(step([&]() -> Status {
            DirectoryChange change(*layout_, *directory_, exec_->transaction);
            for (const ListId list : lists)
                if (!directory_->closed.centroid_of(list).empty()) TRY(change.drop(list));
            return change.finish();
        }));
        return {};
    }

    Status move_entries(const std::vector<ListId>& lists) {
        EntryEncoder encoder(*layout_);
        const auto move = [&](EntryBatch& batch) -> Status {
            for (const BatchEntry& entry : batch) TRY(exec_->transaction.erase(entry.key));
            return visit_current(batch, [&](std::string_view row, std::string_view value) {
                return encoder.insert(row, value, directory_->open, *exec_);
            });
        };
        for (const ListId list : lists) TRY(for_each_batch(layout_->entries(list, list + 1), move));
        return {};
    }

    /// Waits for the transactions that have locked the table for writing. Returns false if VACUUM has given up.
    /// REQUIRES: this session holds no lock on the table.
    Result<bool> await_writers() {
        if (has_timed_out_) return false;
        TransactionManager& transactions = context_.storage().transactions();
        const std::unique_ptr<SessionSlot> slot =
            transactions.attach_session(0, &context_.cancel_token());
        slot->set_database(context_.database());
        if (!is_automatic_) slot->set_lock_timeout(std::chrono::seconds(1));
        Result<LockOutcome> waited = transactions.begin(*slot)->lock_relation(
            task_.table, RelationLockMode::kShare, WaitPolicy::kOutwait);
        if (waited.ok()) return true;
        has_timed_out_ = waited.error().state() == SqlState::kLockNotAvailable;
        if (has_timed_out_) return false;
        return waited.take_error();
    }

    const MaintenanceTask task_;
    const bool is_automatic_;
    const WaitPolicy policy_;
    StatementContext& context_;
    Job& job_;
    std::optional<Layout> layout_;
    bool is_over_ = false, has_timed_out_ = false;
    // As of the start of the last step:
    RelationPtr table_;
    const IndexDescriptor* index_ = nullptr;
    DirectoryPtr directory_;
    ExecContext* exec_ = nullptr;  // valid only within the step
};

}  // namespace

Status maintain_lists(const MaintenanceTask& task, StatementContext& context, Job& job) {
    return Maintenance(task, true, WaitPolicy::kBlock, context, job).run();
}

Status vacuum_lists(Oid table, Oid index, WaitPolicy policy, StatementContext& context) {
    const Catalog::IndexLocation place = context.catalog().index(index);
    if (!place.index) return {};
    return run_as_job(std::string(kMaintenanceJob), place.index->name, context.cancel_token(),
                      [&](Job& job) {
                          return Maintenance({table, index}, false, policy, context, job).run();
                      });
}

}  // namespace aerolith::ivf
