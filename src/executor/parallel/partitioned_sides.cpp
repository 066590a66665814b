#include "executor/parallel/partitioned_sides.h"

#include "executor/distributed/fragment_service.h"

namespace aerolith {

PartitionedSide::PartitionedSide(const PhysicalExchange& node, const Parallelism& division,
                                 KeyFiltering filtering, ExecContext& context)
    : node_(node),
      context_(context),
      filtering_(std::move(filtering)),
      number_(new_fragment_number()),
      self_(context.node.cluster ? context.node.cluster->configuration().node : 0),
      rows_(std::make_shared<ExchangeRows>(filtering_.filter_bytes)),
      pipeline_({node.child(), division, node, UINT64_MAX, number_, filtering_}, context) {
    if (self_ != 0) context_.node.fragments->publish(self_, number_, rows_);
}

PartitionedSide::~PartitionedSide() {
    if (self_ != 0) context_.node.fragments->withdraw(self_, number_);
}

Status PartitionedSide::run() {
    divided_ = TRY(pipeline_.prepare());
    holders_.assign(divided_ ? pipeline_.parts() : 1, self_);
    if (!divided_) {
        const OperatorPtr tree = make_operator_tree(node_.child(), context_);
        rows_->add(0, TRY(partition_rows(node_, filtering_, context_,
                                         [&](PushTarget& target) { return tree->run(target); })));
        return {};
    }
    for (auto& worker : pipeline_.workers()) {
        worker->work = [this, worker = worker.get()](std::size_t part) {
            return make(*worker, part);
        };
    }
    return pipeline_.run(pipeline_.parts(), [](std::size_t) -> Result<bool> { return true; });
}

Status PartitionedSide::make(ParallelPipeline::Worker& worker, std::size_t part) {
    const auto run = [&](PushTarget& target) { return worker.run(part, target); };
    if (worker.remote) {
        CollectTarget nothing;
        TRY(run(nothing));
    } else {
        rows_->add(static_cast<std::uint32_t>(part),
                   TRY(partition_rows(node_, filtering_, worker.context, run)));
    }
    std::lock_guard lock(mutex_);
    holders_[part] = worker.remote ? worker.remote->node() : self_;
    return {};
}

KeyFilter PartitionedSide::keys() {
    KeyFilter all = rows_->keys();
    if (all.is_empty()) return all;
    for (const ExchangeShare& share : places().shares) {
        if (share.node == self_) continue;
        const Result<KeyFilter> some = fetch_keys(share.node, number_, context_);
        if (!some.ok() || !all.add_all(*some)) return KeyFilter();
    }
    return all;
}

ExchangeSide PartitionedSide::places() const {
    std::map<RaftNode, std::vector<std::uint32_t>> parts;
    std::lock_guard lock(mutex_);
    for (std::uint32_t part = 0; part < holders_.size(); ++part)
        parts[holders_[part]].push_back(part);
    ExchangeSide side{number_, {}};
    for (auto& [node, of_node] : parts) side.shares.push_back({node, std::move(of_node)});
    return side;
}

Result<std::vector<RowRun>> PartitionedSide::take(std::size_t partition, ExecContext& context) {
    for (;;) {
        std::vector<RowRun> all;
        RaftNode lost = 0;
        for (const ExchangeShare& share : places().shares) {
            Result<std::vector<RowRun>> some =
                share.node == self_
                    ? rows_->take(partition, share.parts)
                    : take_share(self_, number_, share, partition, node_.types, context);
            if (some.ok()) {
                std::ranges::move(*some, std::back_inserter(all));
                continue;
            }
            if (share.node == self_ || !is_node_failure(some.error())) return some.take_error();
            lost = share.node;
            break;
        }
        if (lost == 0) return all;
        TRY(context.eval.check_interrupts());
        TRY(recompute_parts_of(lost));
    }
}

Status PartitionedSide::recompute_parts_of(RaftNode lost) {
    std::lock_guard one_at_a_time(recompute_mutex_);
    const auto own =
        std::ranges::find(pipeline_.workers(), nullptr, &ParallelPipeline::Worker::remote);
    const auto others = std::ranges::find_if(pipeline_.workers(), [lost](const auto& worker) {
        return worker->remote && worker->remote->node() == lost;
    });
    for (const ExchangeShare& share : places().shares) {
        if (share.node != lost) continue;
        for (const std::uint32_t part : share.parts) TRY(make(**own, part));
        (*others)->counted.given_up += share.parts.size();
    }
    return {};
}

void PartitionedSide::report() {
    std::vector<std::string> notes = {"Workers Launched: 0"};
    if (divided_) notes = pipeline_.report();
    if (context_.worker.statistics) context_.note(node_, std::move(notes));
}

PartitionedSides::PartitionedSides(const PhysicalHashJoin& join, const Parallelism& division,
                                   ExecContext& context)
    : join_(join), division_(division), context_(context) {}

/// The right side runs first, because it is smaller. Its Bloom filter then drops left rows that cannot match, unless
/// the join emits unmatched left rows.
Status PartitionedSides::run() {
    const bool needs_partners = join_.join == JoinKind::kInner || join_.join == JoinKind::kRight ||
                                join_.join == JoinKind::kSemi;
    KeyFiltering filtering;
    if (needs_partners) filtering.filter_bytes = KeyFilter::bytes_for(join_.child(1).rows);
    for (const std::size_t side : {1, 0}) {
        const auto& exchange = static_cast<const PhysicalExchange&>(join_.child(side));
        sides_[side] =
            std::make_unique<PartitionedSide>(exchange, division_, std::move(filtering), context_);
        TRY(sides_[side]->run());
        filtering = {sides_[side]->keys()};
    }
    return {};
}

void PartitionedSides::report() {
    for (const auto& side : sides_) side->report();
}

}  // namespace aerolith
