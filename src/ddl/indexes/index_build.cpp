#include "ddl/indexes/index_build.h"

#include <algorithm>

#include "catalog/cold_rows.h"
#include "catalog/index_methods.h"
#include "catalog/key_equality.h"
#include "ddl/access/disclose.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/bulk/gather_rows.h"
#include "ddl/bulk/table_job.h"
#include "ddl/indexes/packed_entries.h"
#include "ddl/indexes/sorted_entries.h"
#include "ddl/sharding/replica_placement.h"
#include "executor/rows/assign_storages.h"
#include "executor/rows/error_places.h"
#include "executor/rows/integer_entries.h"
#include "executor/rows/ordered_writer.h"
#include "executor/spill/sorted_batches.h"
#include "txn/writes/key_size.h"

namespace aerolith {
namespace {

/// `parts` and `packed` each have one element per thread.
Result<std::unique_ptr<SortedRun>> sort_entries(std::deque<IndexEntryBuffer> parts,
                                                std::deque<PackedEntries> packed,
                                                const WorkerGroup& worker_group) {
    if (std::ranges::all_of(parts, [](const IndexEntryBuffer& part) { return part.bytes() == 0; }))
        if (std::unique_ptr<SortedRun> run = TRY(PackedEntries::sort(packed, worker_group)))
            return run;
    TRY(worker_group.run(parts.size(), [&](std::size_t part) {
        packed[part].drain(std::bind_front(&IndexEntryBuffer::add, &parts[part]));
        return Status();
    }));
    auto sorted = std::make_unique<SortedEntries>();
    TRY(sorted->sort(std::move(parts), worker_group));
    return std::unique_ptr<SortedRun>(std::move(sorted));
}

class EntryGatherer final : public IndexRowConsumer {
  public:
    EntryGatherer(const IndexedTable& table, const IndexDescriptor& index,
                  IndexEntryBuffer& entries, PackedEntries& packed, SortedBatches& spilled,
                  std::size_t threads)
        : table_(table),
          index_(index),
          kind_(kind_of(index)),
          entries_(entries),
          packed_(packed),
          spilled_(spilled),
          threads_(threads) {}

    Status add(const IndexedRow& row) override {
        const IndexKeys::Values computed = TRY(table_.computed.compute(index_, row.rows, row.row));
        return computed.included ? add_entry(row, computed.values) : Status();
    }

    Status add_all(const Chunk& rows, const std::string_view* keys) override {
        if (const auto columns = table_.computed.compute_all(index_, rows)) {
            std::vector<Value> values(columns->size());
            for (std::size_t row = 0; row < rows.size; ++row) {
                for (std::size_t i = 0; i < values.size(); ++i)
                    values[i] = (*columns)[i].value(row);
                TRY(add_entry({rows, row, keys[row]}, values));
            }
            return {};
        }
        if (!kind_.is_ordered || !integers_.encode(table_.format, index_, rows, keys))
            return IndexRowConsumer::add_all(rows, keys);
        packed_.add(integers_.entries(), {integers_.key_bytes(), integers_.entry_bytes()});
        return bound_memory();
    }

  private:
    Status add_entry(const IndexedRow& row, const std::vector<Value>& computed) {
        kind_.encode_entry(table_.format, index_, row, computed, entry_);
        TRY(check_key_size(entry_.key));
        entries_.add(entry_.key, entry_.value);
        return bound_memory();
    }

    Status bound_memory() {
        if (entries_.bytes() + packed_.bytes() <= spilled_.memory_limit() / threads_) return {};
        std::deque<IndexEntryBuffer> entries;
        std::deque<PackedEntries> packed;
        entries.push_back(std::exchange(entries_, {}));
        packed.push_back(std::exchange(packed_, {}));
        const auto sorted = TRY(sort_entries(std::move(entries), std::move(packed), {}));
        return spilled_.add(std::bind_front(&SortedRun::read, sorted.get()));
    }

    const IndexedTable table_;
    const IndexDescriptor& index_;
    const IndexKind& kind_;
    IndexEntryBuffer& entries_;
    PackedEntries& packed_;
    SortedBatches& spilled_;
    const std::size_t threads_;
    TableFormat::Entry entry_;
    IntegerEntries integers_;
};

/// Returns the unique violation error for the row of a duplicate index entry.
Status refuse_duplicate(const RelationPtr& table, const IndexDescriptor& index,
                        std::string_view key, std::string_view value, const Snapshot& snapshot,
                        StatementContext& context) {
    const std::unique_ptr<ExecContext> exec = context.make_exec_context();
    IndexKeys keys(table, *exec);
    const TableFormatPtr format = table_format(table);
    const auto refuse = [&](const Chunk& rows, const std::string_view* row_keys) -> Status {
        const IndexKeys::Values computed = TRY(keys.compute(index, rows, 0));
        return as_index_build_error(OrderedWriter({*format, keys, *exec}, index)
                                        .duplicate({rows, 0, row_keys[0]}, computed.values),
                                    *table, context);
    };
    TRY(scan_rows(table, KeySpan::of_key(TRY(format->row_key_of(key, value))), snapshot,
                  context.transaction(), context.eval(), refuse));
    return Error(
        SqlState::kInternalError,
        "index build could not find the row of a duplicate key although the table is locked");
}

/// The entries need no locks because the index has no concurrent writers. If the commit follows immediately, the sorted
/// run is passed to the transaction whole instead of entry by entry.
Status fill_index(const RelationPtr& table, const IndexDescriptor& index, StatementContext& context,
                  Job& job) {
    const LatestRowsSnapshot newest(context);
    std::deque<IndexEntryBuffer> parts;
    std::deque<PackedEntries> packed;
    SortedBatches spilled(context.transaction().spill_space(), context.cancel_token());
    TRY(gather_rows(
        table, index, KeySpan::of_prefix(index_prefix(table->storage)), newest.snapshot(), context,
        job, [&](const IndexedTable& indexed, std::size_t threads) {
            return std::make_unique<EntryGatherer>(indexed, index, parts.emplace_back(),
                                                   packed.emplace_back(), spilled, threads);
        }));
    std::unique_ptr<SortedRun> entries = TRY(
        sort_entries(std::move(parts), std::move(packed), maintenance_workers(*table, context)));
    if (!spilled.empty()) {
        TRY(spilled.add(std::bind_front(&SortedRun::read, entries.get())));
        entries.reset();
    }
    Transaction& transaction = context.transaction();
    KeySpan span = KeySpan::of_prefix(index_prefix(index.storage));
    const bool is_run =
        entries && !context.in_transaction_block() && !transaction.has_written_in(span);
    std::string last;
    std::pair<std::string, std::string> duplicate;  // the first duplicate in table order
    std::size_t seen = 0;
    const std::unique_ptr<ExecContext> exec =
        has_opaque_unique_key(index) ? context.make_exec_context() : nullptr;
    const auto opaque_keys = exec ? std::make_unique<OpaqueKeyVerifier>(index, *exec) : nullptr;
    const auto take = [&](std::string_view key, std::string_view value) -> Status {
        if (++seen % kVectorSize == 0) TRY(context.eval().check_interrupts());
        if (opaque_keys && duplicate.first.empty()) duplicate = TRY(opaque_keys->add(key, value));
        if (last != key)
            last = key;
        else if (duplicate.first.empty() || value < duplicate.second)
            duplicate = {last, std::string(value)};
        if (is_run || !duplicate.first.empty()) return {};
        return transaction.put(key, value, PutKind::kInsertNew);
    };
    if (!is_run || index.unique) TRY(entries ? entries->read(take) : spilled.read(take));
    if (!duplicate.first.empty())
        return refuse_duplicate(table, index, duplicate.first, duplicate.second, newest.snapshot(),
                                context);
    const auto read = [&](const IndexEntryVisitor& each) {
        return entries ? entries->read(each) : spilled.read(each);
    };
    if (const auto after_build = kind_of(index).after_build)
        TRY(after_build(*table, index, read, context));
    if (!is_run) return {};
    return transaction.put_run(std::move(span), std::move(entries));
}

}  // namespace

Status set_valid(const Catalog::IndexLocation& place, bool valid, StatementContext& context) {
    RelationDescriptor changed = *place.table;
    changed.index(place.index->oid).valid = valid;
    return context.save(changed);
}

Error as_index_build_error(Error failure, const RelationDescriptor& table,
                           StatementContext& context) {
    const std::string index = failure.diagnostic().constraint_name;
    std::string detail = failure.diagnostic().detail;
    if (failure.state() == SqlState::kExclusionViolation) {
        constexpr std::string_view kExisting = "existing ";
        if (const auto at = detail.find(kExisting); at != detail.npos)
            detail.erase(at, kExisting.size());
        return error(SqlState::kExclusionViolation, "could not create exclusion constraint \"{}\"",
                     index)
            .detail(std::move(detail))
            .table(schema_of(table, context.eval()), table.name)
            .constraint(index);
    }
    if (failure.state() != SqlState::kUniqueViolation) return failure;
    constexpr std::string_view kExists = " already exists.";
    if (detail.empty()) detail = "Duplicate keys exist.";
    if (detail.ends_with(kExists))
        detail.replace(detail.size() - kExists.size(), kExists.size(), " is duplicated.");
    return error(SqlState::kUniqueViolation, "could not create unique index \"{}\"", index)
        .detail(std::move(detail))
        .table(schema_of(table, context.eval()), table.name)
        .constraint(index);
}

Status check_indexable(const RelationDescriptor& table, const IndexDescriptor& index) {
    if (!is_cold(table) || (!index.unique && !index.constraint)) return {};
    return needs_warm_rows("build a unique or exclusion index on", table);
}

Status build_index(const RelationPtr& table, const IndexDescriptor& index,
                   StatementContext& context) {
    TRY(check_indexable(*table, index));
    TRY(place_table_replicas(*table, context));
    assign_storage(index, *table, context.transaction());
    TRY(expose_rows(table, index_row_expressions(index), context));
    const ScopedRoleSwitch owner(table->owner, context);
    return run_as_table_job("index build", index.name, *table, context, [&](Job& job) {
        const IndexKind& kind = kind_of(index);
        return (kind.encode_entry ? fill_index : kind.build)(table, index, context, job);
    });
}

}  // namespace aerolith
