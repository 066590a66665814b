#pragma once

#include <deque>

#include "executor/aggregate/aggregate_input.h"
#include "executor/parallel/worker_eval.h"
#include "executor/spill/row_spool.h"

namespace aerolith {

/// The groups of a parallel aggregation that do not fit in the workers' own tables, in one shared GroupTable for each hash
/// partition. A worker buffers its rows by partition, and aggregates a full buffer at once while that small table is in
/// the CPU cache. The partitions are also finished in parallel. See Leis et al., "Morsel-Driven Parallelism", SIGMOD 2014.
class GroupPartitions {
  public:
    /// The tables together use at most `hash_mem_bytes` for each of the node's threads, and then spill.
    GroupPartitions(const PhysicalAggregate& node, const AggregateInput& input,
                    ExecContext& context, std::size_t workers);

    /// Returns the overflow for the table of one worker. Different threads may use different results at the same time.
    GroupOverflow& add_worker() { return buffers_.emplace_back(*this); }
    /// Returns whether no table has overflowed. REQUIRES: the workers have stopped.
    bool empty() const { return !is_used_.load(std::memory_order_relaxed); }
    /// Pushes all groups, including those of the workers' own `tables`. REQUIRES: the workers have stopped.
    Result<HashUsage> emit(std::span<const GroupTable* const> tables, PushTarget& target);

  private:
    /// The input of one worker that has not been aggregated yet.
    class Buffers final : public GroupOverflow {
      public:
        explicit Buffers(GroupPartitions& owner) : owner_(owner) {}
        Status add(const Chunk& input, GroupInput kind,
                   std::array<Selection, Partitions::kCount> parts) override;
        /// Aggregates the buffered input of `part`. REQUIRES: no other thread uses that partition.
        Status drain(std::size_t part);

      private:
        GroupPartitions& owner_;
        // by partition and GroupInput
        std::array<std::array<std::unique_ptr<RowSpool>, kGroupInputs.size()>, Partitions::kCount>
            spools_;
    };
    struct Partition {
        Partition(const PhysicalAggregate& node, ExecContext own);

        ExecContext context;
        AggregateInput input;
        std::unique_ptr<GroupTable> table;
        HashUsage usage;
    };
    /// The groups of a worker's table that belong to one partition, and are not merged yet.
    using OwnGroups = std::vector<std::pair<const GroupTable*, Selection>>;

    Partition& partition(std::size_t part);
    Status finish(std::size_t part, OwnGroups own, RowSpool& out);

    const PhysicalAggregate& node_;
    ExecContext& context_;
    const std::size_t threads_, table_bytes_, buffer_bytes_;
    const std::atomic<bool> never_stops_{false};
    WorkerEval eval_;
    /// For each GroupInput, the columns that the aggregation reads, and their types.
    std::array<std::vector<std::uint32_t>, kGroupInputs.size()> slots_;
    std::array<std::vector<Type>, kGroupInputs.size()> types_;
    std::atomic<bool> is_used_{false};
    // A worker does not wait for a busy partition, because the scheduler may have paused the thread that has it.
    std::array<std::atomic<bool>, Partitions::kCount> is_busy_{};
    std::array<std::unique_ptr<Partition>, Partitions::kCount> partitions_;
    std::deque<Buffers> buffers_;
};

}  // namespace aerolith
