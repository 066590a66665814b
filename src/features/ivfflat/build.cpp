#include "features/ivfflat/build.h"

#include "common/process_memory.h"
#include "common/stop_point.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/indexes/sorted_entries.h"
#include "executor/spill/sorted_batches.h"
#include "features/ivfflat/writer.h"
#include "jobs/durable_job.h"
#include "planner/physical/division.h"

namespace aerolith::ivf {
namespace {

std::size_t maintenance_bytes(EvalContext& eval) {
    return static_cast<std::size_t>(
        std::min(number_setting(eval, "maintenance_work_mem"),
                 static_cast<double>(process_memory::limit_bytes()) / 4));
}

/// The rows of a table at a snapshot.
struct SourceRows {
    /// Passes the values to the visitors that `make` returns, one for each of the threads.
    Status gather(const std::function<ValueVisitor(std::size_t threads)>& make) const {
        return gather_rows(table, index, KeySpan::of_prefix(index_prefix(table->storage)), snapshot,
                           context, job, [&](const IndexedTable& indexed, std::size_t threads) {
                               return make_value_consumer(indexed, index, make(threads));
                           });
    }

    const RelationPtr& table;
    const IndexDescriptor& index;
    const Snapshot snapshot;
    StatementContext& context;
    Job& job;
};

Result<Centroids> find_centroids(const SourceRows& rows, const Layout& layout) {
    std::deque<Sample> samples;
    TRY(rows.gather([&](std::size_t threads) -> ValueVisitor {
        Sample& sample = samples.emplace_back(layout, rows.context.eval(), threads);
        return [&sample](std::string_view, std::string_view value) {
            sample.add(value);
            return Status();
        };
    }));
    Sample& all = samples.front();
    for (std::size_t i = 1; i < samples.size(); ++i) all.merge(samples[i]);
    return all.train(all.values() / layout.list_size(all.values()), layout.max_lists());
}

Result<std::unique_ptr<SortedEntries>> sort_buffers(std::deque<IndexEntryBuffer> buffers) {
    auto sorted = std::make_unique<SortedEntries>();
    TRY(sorted->sort(std::move(buffers), {}));
    return sorted;
}

/// The threads cannot write while others read, so they collect the entries in an external sort.
Status add_entries(const SourceRows& rows, const Layout& layout, const ListSet& lists) {
    Transaction& transaction = rows.context.transaction();
    SortedBatches spilled(transaction.spill_space(), rows.context.cancel_token());
    const auto spill = [&](std::deque<IndexEntryBuffer> buffers) -> Status {
        const auto sorted = TRY(sort_buffers(std::move(buffers)));
        return spilled.add(std::bind_front(&SortedEntries::read, sorted.get()));
    };
    std::deque<IndexEntryBuffer> buffers;
    // The ids of all other entries are row IDs, which are lower.
    std::atomic<std::uint64_t> next_id{std::uint64_t{1} << 63};
    TRY(rows.gather([&](std::size_t threads) -> ValueVisitor {
        return [&, threads, buffer = &buffers.emplace_back(), encoder = EntryEncoder(layout)](
                   std::string_view row, std::string_view value) mutable -> Status {
            if (encoder.encode(row, value, lists, next_id++))
                buffer->add(encoder.key, encoder.value);
            if (buffer->bytes() <= spilled.memory_limit() / threads) return {};
            std::deque<IndexEntryBuffer> full;
            full.push_back(std::exchange(*buffer, {}));
            return spill(std::move(full));
        };
    }));
    std::size_t written = 0;
    const auto put = [&](std::string_view key, std::string_view value) -> Status {
        if (++written % kVectorSize == 0) TRY(rows.context.eval().check_interrupts());
        return transaction.put(key, value, PutKind::kInsertNew);
    };
    if (spilled.empty()) return TRY(sort_buffers(std::move(buffers)))->read(put);
    TRY(spill(std::move(buffers)));
    return spilled.read(put);
}

/// Adds lists with entries for all rows, and closes the lists of `old`.
Status fill_lists(const SourceRows& rows, const Layout& layout, const Directory& old) {
    const Centroids centroids = TRY(find_centroids(rows, layout));
    rows.job.progress(0, rows.job.record().done);
    ListSet lists(layout.quantizer.size());
    DirectoryChange change(layout, old, rows.context.transaction());
    for (std::size_t i = 0; i < old.open.ids.size(); ++i)
        TRY(change.close(old.open.ids[i], old.open.centroids[i]));
    TRY(change.add(centroids, lists));
    TRY(change.finish());
    return add_entries(rows, layout, lists);
}

/// Compares the rows whose fingerprints have the remainder `part` modulo `parts`.
Status check_part(const SourceRows& rows, const Layout& layout, std::uint64_t part,
                  std::uint64_t parts) {
    const auto differs = [&](std::string how) -> Status {
        return error(SqlState::kIndexCorrupted,
                     "index \"{}\" does not match the rows of table \"{}\"", rows.index.name,
                     rows.table->name)
            .detail(std::move(how))
            .hint("Please REINDEX it.");
    };
    const std::unique_ptr<ExecContext> exec = rows.context.make_exec_context();
    exec->snapshot = rows.snapshot;
    const DirectoryPtr directory = TRY(read_directory(layout, *exec));
    std::vector<std::uint64_t> fingerprints;
    const auto cursor = TRY(exec->transaction.scan(rows.snapshot, layout.entries()));
    KeyValueBatch batch;
    do {
        TRY(exec->eval.check_interrupts());
        TRY(cursor->next(batch, kVectorSize));
        for (std::size_t i = 0; i < batch.size(); ++i) {
            const ListEntry entry =
                TRY(ListEntry::decode(batch.key(i), batch.value(i), layout.quantizer.size()));
            if (directory->open.centroid_of(entry.list).empty() &&
                directory->closed.centroid_of(entry.list).empty())
                return differs("The index has an entry in a list that does not exist.");
            if (entry.fingerprint % parts == part) fingerprints.push_back(entry.fingerprint);
        }
    } while (!batch.empty());
    WorkCounter work;
    std::ranges::sort(fingerprints, work.counting(std::less()));
    return rows.gather([&](std::size_t) -> ValueVisitor {
        return [&, quantizer = layout.quantizer](std::string_view row,
                                                 std::string_view value) mutable -> Status {
            const std::uint64_t fingerprint = fingerprint_of(row, value);
            if (fingerprint % parts != part ||
                std::ranges::binary_search(fingerprints, fingerprint))
                return {};
            Point point;
            return quantizer.to_point(value, point) ? differs("The index is missing a row.")
                                                    : Status();
        };
    });
}

}  // namespace

Sample::Sample(const Layout& layout, EvalContext& eval, std::size_t threads)
    : quantizer_(layout.quantizer) {
    constexpr std::size_t kMinPoints = 16, kUsualLists = 1000;
    const std::size_t fitting =
        maintenance_bytes(eval) / (sizeof(Point) + quantizer_.size() * sizeof(float));
    const std::size_t useful = kPointsPerList * std::max<std::size_t>(layout.lists, kUsualLists);
    capacity_ = std::max(kMinPoints, std::min(fitting, useful) / threads);
}

void Sample::add(std::string_view value) {
    const std::uint64_t place = random_() % ++values_;
    const bool is_full = points_.size() == capacity_;
    Point point;
    if ((is_full && place >= capacity_) || !quantizer_.to_point(value, point) ||
        !is_moderate(point))
        return;
    (is_full ? points_[place] : points_.emplace_back()) = std::move(point);
}

void Sample::merge(Sample& other) {
    std::ranges::move(other.points_, std::back_inserter(points_));
    values_ += other.values_;
}

Centroids Sample::train(std::size_t lists, std::size_t max_lists) {
    constexpr std::size_t kMinPointsPerList = 8;
    if (points_.empty()) points_.emplace_back(quantizer_.size());
    lists =
        std::max<std::size_t>(1, std::min({lists, max_lists, points_.size() / kMinPointsPerList}));
    std::ranges::shuffle(points_, random_);
    points_.resize(std::min(points_.size(), lists * kPointsPerList));
    return Centroids::train(points_, lists, max_lists);
}

Status build_lists(const RelationPtr& table, const IndexDescriptor& index,
                   StatementContext& context, Job& job) {
    const LatestRowsSnapshot newest(context);
    const Layout layout(index);
    return fill_lists({table, index, newest.snapshot(), context, job}, layout,
                      Directory(layout.quantizer.size()));
}

// Writers add the rows that the snapshot lacks to the old lists. They stay closed until the next maintenance.
Result<bool> build_lists_concurrently(const RelationPtr& table, const IndexDescriptor& index,
                                      IndexBuildProgress&, StatementContext& context,
                                      DurableJob& job) {
    const ScopedRoleSwitch owner(table->owner, context);
    const Layout layout(index);
    const DirectoryPtr old = TRY(latest_directory(layout, context.transaction()));
    TRY(fill_lists({table, index, context.transaction().advance_command(), context, job.shown()},
                   layout, *old));
    return true;
}

Status check_lists(const RelationPtr& table, const IndexDescriptor& index,
                   StatementContext& context) {
    const ScopedRoleSwitch owner(table->owner, context);
    return run_as_job("index check", index.name, context.cancel_token(), [&](Job& job) -> Status {
        const LatestRowsSnapshot newest(context);
        const Layout layout(index);
        const std::uint64_t entries = context.storage().approximate_bytes(layout.entries()) /
                                      code_bytes(layout.quantizer.size());
        const std::uint64_t parts =
            1 + entries * sizeof(std::uint64_t) / maintenance_bytes(context.eval());
        for (std::uint64_t part = 0; part < parts; ++part)
            TRY(check_part({table, index, newest.snapshot(), context, job}, layout, part, parts));
        return {};
    });
}

}  // namespace aerolith::ivf
