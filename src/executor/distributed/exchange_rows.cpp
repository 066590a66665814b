#include "executor/distributed/exchange_rows.h"

#include <numeric>

#include "executor/keys/key_columns.h"

namespace aerolith {
namespace {

class PartitionTarget final : public KeyedTarget {
  public:
    PartitionTarget(Partitions& to, const KeyFilter& partners, KeyFilter& own)
        : partitions_(to), partners_(partners), own_(own) {}
    Result<bool> push(Chunk& rows, const KeyBatch& keys) override {
        Selection chosen(rows.size);
        std::iota(chosen.begin(), chosen.end(), 0u);
        if (!partners_.is_empty())
            std::erase_if(chosen, [&](auto row) { return !partners_.may_have(keys.hash(row)); });
        if (!own_.is_empty())
            for (const std::uint32_t row : chosen) own_.add(keys.hash(row));
        TRY(partitions_.add(rows, keys, chosen));
        return true;
    }

  private:
    Partitions& partitions_;
    const KeyFilter& partners_;
    KeyFilter& own_;
};

}  // namespace

Result<PartitionedRows> partition_rows(const PhysicalExchange& node, const KeyFiltering& filtering,
                                       ExecContext& context,
                                       const std::function<Status(PushTarget&)>& run) {
    const std::vector<EvaluatorPtr> keys = make_evaluators(node.keys, context);
    const KeyEncoder encoder(key_columns(node.key_types));
    Partitions partitions(context.temp, 0, context.settings.hash_mem_bytes);
    PartitionedRows rows{{}, KeyFilter(filtering.filter_bytes)};
    PartitionTarget target(partitions, filtering.partners, rows.keys);
    KeyingTarget keyed(keys, encoder, context.eval, target);
    TRY(run(keyed));
    rows.partitions = TRY(partitions.finish());
    return rows;
}

void ExchangeRows::add(std::uint32_t part, PartitionedRows rows) {
    std::lock_guard lock(mutex_);
    parts_[part] = std::move(rows.partitions);
    if (!keys_.add_all(rows.keys)) keys_ = KeyFilter();
}

KeyFilter ExchangeRows::keys() const {
    std::lock_guard lock(mutex_);
    return keys_;
}

Result<std::vector<RowRun>> ExchangeRows::take(std::size_t partition,
                                               const std::vector<std::uint32_t>& parts) const {
    std::vector<RowRun> runs;
    std::lock_guard lock(mutex_);
    for (const std::uint32_t part : parts) {
        const auto found = parts_.find(part);
        if (found == parts_.end() || partition >= found->second.size())
            return Error(
                SqlState::kConnectionFailure,
                "could not fetch join partition: the node does not have the requested rows");
        if (found->second[partition].rows > 0) runs.push_back(found->second[partition]);
    }
    return runs;
}

Result<PartitionRows> ExchangeRows::read(const FetchPartition& request) const {
    PartitionRows answer;
    std::uint64_t number = 0;
    std::string block_bytes;
    for (const RowRun& run : TRY(take(request.partition, request.parts))) {
        for (const RowRun::Block& block : run.blocks) {
            if (number++ < request.first_block) continue;
            if (answer.rows.size() >= kAnswerBytes) {
                answer.next_block = number - 1;
                return answer;
            }
            TRY(run.file->read(block.offset, block.bytes, block_bytes));
            answer.rows += block_bytes;
        }
    }
    return answer;
}

}  // namespace aerolith
