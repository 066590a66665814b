#include "executor/aggregate/group_partitions.h"

#include "executor/parallel/worker_group.h"

namespace aerolith {
namespace {

constexpr std::size_t kMinBufferBytes = 16 << 10, kMaxBufferBytes = 1 << 20;

std::size_t index_of(GroupInput kind) {
    return static_cast<std::size_t>(kind);
}

}  // namespace

GroupPartitions::GroupPartitions(const PhysicalAggregate& node, const AggregateInput& input,
                                 ExecContext& context, std::size_t workers)
    : node_(node),
      context_(context),
      threads_(static_cast<std::size_t>(node.division.workers) + 1),
      table_bytes_(MemoryBudget(context.settings.hash_mem_bytes * threads_).limit() /
                   Partitions::kCount),
      buffer_bytes_(std::clamp(table_bytes_ / workers / 2, kMinBufferBytes, kMaxBufferBytes)),
      eval_(context.eval, never_stops_) {
    std::vector<bool> is_read(node.child().types.size());
    for (const std::vector<ExprPtr>* exprs : {&node.groups, &node.aggregates})
        for (const ExprPtr& expr : *exprs)
            walk(*expr, [&](const Expr& part) {
                if (part.kind == ExprKind::kSlot) is_read[part.column()] = true;
            });
    for (const GroupInput kind : kGroupInputs)
        for (std::uint32_t slot = 0; slot < input.types(kind).size(); ++slot) {
            if (kind == GroupInput::kRows && slot < is_read.size() && !is_read[slot]) continue;
            slots_[index_of(kind)].push_back(slot);
            types_[index_of(kind)].push_back(input.types(kind)[slot]);
        }
}

GroupPartitions::Partition::Partition(const PhysicalAggregate& node, ExecContext own)
    : context(std::move(own)), input(node, context), table(input.new_table(1)) {}

GroupPartitions::Partition& GroupPartitions::partition(std::size_t part) {
    if (partitions_[part]) return *partitions_[part];
    ExecContext own{
        context_.transaction, context_.snapshot, eval_, context_.temp, {context_.node.row_ids}};
    own.settings = context_.settings;
    own.settings.hash_mem_bytes = table_bytes_;
    own.settings.work_mem_bytes =
        std::max(context_.settings.work_mem_bytes * threads_ / Partitions::kCount,
                 std::min<std::size_t>(context_.settings.work_mem_bytes, 256 << 10));
    own.statement.parameters = context_.statement.parameters;
    own.statement.variables = context_.statement.variables;
    own.worker.correlations = context_.worker.correlations;
    partitions_[part] = std::make_unique<Partition>(node_, std::move(own));
    return *partitions_[part];
}

Status GroupPartitions::Buffers::add(const Chunk& input, GroupInput kind,
                                     std::array<Selection, Partitions::kCount> parts) {
    owner_.is_used_.store(true, std::memory_order_relaxed);
    const Chunk needed = select_columns(input, owner_.slots_[index_of(kind)]);
    for (std::size_t part = 0; part < parts.size(); ++part) {
        if (parts[part].empty()) continue;
        std::unique_ptr<RowSpool>& spool = spools_[part][index_of(kind)];
        // The spool writes to disk only if the partition stays busy, as with a very frequent key.
        if (!spool)
            spool = std::make_unique<RowSpool>(owner_.types_[index_of(kind)], owner_.context_.temp,
                                               owner_.buffer_bytes_ + kMaxBufferBytes);
        TRY(spool->add(select_rows(needed, std::move(parts[part]))));
        if (spool->bytes() < owner_.buffer_bytes_ || owner_.is_busy_[part].exchange(true)) continue;
        TRY(drain(part));
        owner_.is_busy_[part] = false;
    }
    return {};
}

Status GroupPartitions::Buffers::drain(std::size_t part) {
    KeyBatch keys;
    for (const GroupInput kind : kGroupInputs) {
        const std::unique_ptr<RowSpool> spool = std::move(spools_[part][index_of(kind)]);
        if (!spool) continue;
        Partition& to = owner_.partition(part);
        Chunk unread;
        for (const Type& type : to.input.types(kind))
            unread.columns.push_back(Vector::constant(Value::null(type)));
        CallbackSink sink([&](Chunk& buffered) {
            Chunk input{unread.columns, buffered.size};
            for (std::size_t i = 0; const std::uint32_t slot : owner_.slots_[index_of(kind)])
                input.columns[slot] = std::move(buffered.columns[i++]);
            return to.input.add_evaluated(input, kind, *to.table, keys);
        });
        TRY(spool->finish());
        TRY(spool->read(sink, owner_.eval_));
    }
    return {};
}

Status GroupPartitions::finish(std::size_t part, OwnGroups own, RowSpool& out) {
    for (Buffers& buffers : buffers_) TRY(buffers.drain(part));
    Partition& finished = partition(part);
    finished.context.settings = context_.settings;
    const auto merge_own = [&own](GroupTable& table, bool adds_groups) -> Status {
        for (auto& [from, groups] : own) TRY(table.combine(*from, groups, adds_groups));
        return {};
    };
    // A group that a table lacks may have spilled rows, so it can be added only after the last table.
    SpoolTarget target(out);
    TRY(finished.input.push_all_groups(std::move(finished.table), target, finished.usage,
                                       [&](GroupTable& table) { return merge_own(table, false); }));
    const std::unique_ptr<GroupTable> rest = finished.input.new_table(1);
    TRY(merge_own(*rest, true));
    TRY(rest->emit(target));
    return out.finish();
}

Result<HashUsage> GroupPartitions::emit(std::span<const GroupTable* const> tables,
                                        PushTarget& target) {
    std::array<OwnGroups, Partitions::kCount> own;
    for (const GroupTable* table : tables)
        for (std::size_t part = 0; Selection & groups : table->groups_by_partition())
            own[part++].emplace_back(table, std::move(groups));
    const WorkerGroup workers{context_.node.workers, threads_, context_.session.use};
    // Finishing a few partitions at a time bounds the results that wait for the target.
    const std::size_t wave = 4 * threads_;
    HashUsage usage;
    for (std::size_t first = 0; first < Partitions::kCount; first += wave) {
        std::deque<RowSpool> results;
        while (results.size() < std::min(wave, Partitions::kCount - first))
            results.emplace_back(node_.types, context_.temp, table_bytes_);
        TRY(workers.run(results.size(), [&](std::size_t i) {
            return finish(first + i, std::move(own[first + i]), results[i]);
        }));
        for (std::size_t part = first; !results.empty(); results.pop_front()) {
            const HashUsage& of = partitions_[part++]->usage;
            usage = {usage.batches + of.batches, usage.kilobytes + of.kilobytes,
                     usage.disk_bytes + of.disk_bytes};
            if (!TRY(results.front().read(target, context_.eval))) return usage;
        }
    }
    return usage;
}

}  // namespace aerolith
