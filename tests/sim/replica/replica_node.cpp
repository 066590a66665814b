#include "sim/replica/replica_node.h"

#include "cluster/groups/group_frames.h"
#include "cluster/shards/shard_map.h"
#include "sim/replica/sim_signatures.h"

namespace aerolith::sim {

std::string ReplicaNode::start() {
    // No cache, one that evicts constantly, and one that holds every row.
    constexpr std::size_t kRowCacheBytes[] = {0, 16 << 10, 4 << 20};
    runtime_.emplace(Runtime{clock_, random_, *disk_, scheduler_});
    SegmentLogOptions log_options;
    log_options.segment_bytes = 16 << 10;
    auto log = open_segment_log("/log", log_options, *runtime_);
    if (!log.ok()) return log.error().message();
    log_ = std::move(log).value();
    store_ = std::make_unique<MvccStore>(
        std::make_unique<MemoryStore>(image_), [this] { (void)log_->sync(); },
        kRowCacheBytes[(id_ + life_) % std::size(kRowCacheBytes)]);
    if (Status read = store_->gc_horizon().open(*disk_, "/store/gc-horizon"); !read.ok())
        return read.error().message();
    ReplicaGroupsOptions groups_options;
    RaftReplicaOptions& options = groups_options.replica;
    options.raft.self = id_;
    options.raft.election_timeout = 300;
    options.raft.heartbeat = 50;
    options.founder = founder_;
    options.kept_bytes = kept_bytes;
    groups_options.before_install = before_install;
    options.on_fatal = [this](const Error& error) {
        on_fatal(fmt::format("node {} stops: {}", id_, error.message()));
    };
    options.signing = {replication, "sim", std::make_shared<SimSignatures>(id_), signing_guards};
    if (signatures) options.signing.signatures = signatures;
    options.check_leader_records = check_leader_records;
    options.on_deposition = on_deposition;
    groups_options.others = others;
    groups_options.configure = configure;
    groups_options.on_map = on_map;
    if (on_map) on_map(ShardMap::initial());
    auto groups = std::make_unique<ReplicaGroups>(
        std::move(groups_options), *store_, *log_, *runtime_,
        [this](RaftNode to, std::string message) {
            // The replicas run until crash() has stopped them, but their disk writes no longer survive.
            if (ending_) return;
            if (twist && groups_) message = twisted(to, message);
            network_.send(id_, to, std::move(message));
        },
        fetch_);
    Status opened = groups->open();
    if (!opened.ok())
        return fmt::format("node {} does not start: {}: {}", id_, opened.error().message(),
                           opened.error().diagnostic().detail);
    groups_ = std::move(groups);
    ++life_;
    wire(*runtime_);
    groups_->start();
    started();
    return {};
}

void ReplicaNode::crash() {
    auto image = std::make_shared<MemoryStoreImage>(*image_);
    std::unique_ptr<SimDisk> survived = disk_->crashed_copy();
    ending_ = true;
    stopping();
    groups_->stop();
    stopped();
    ending_ = false;
    groups_.reset();
    store_.reset();
    log_.reset();
    image_ = forgets ? std::make_shared<MemoryStoreImage>() : std::move(image);
    disk_ = forgets ? std::make_unique<SimDisk>(random_) : std::move(survived);
}

void ReplicaNode::flush() {
    if (!store_->engine().flush().ok()) return;
    auto droppable = groups_->droppable(log_->statistics().appended_bytes);
    if (droppable.ok()) (void)log_->drop_below(*droppable);
}

std::string ReplicaNode::twisted(RaftNode to, std::string_view message) {
    std::string result;
    (void)for_each_group_frame(message, [&](std::uint64_t group, std::string_view frame) {
        const bool lies = group == kSystemGroup;
        append_group_frame(result, group,
                           lies ? twist(to, std::string(frame), replica()) : std::string(frame));
    });
    return result;
}

std::string ReplicaNode::content() {
    std::string all;
    for (Family family : {Family::kRows, Family::kHistory}) {
        auto rows = store_->engine().iterate(family, {}, {});
        for (rows->seek({}); rows->valid(); rows->next()) {
            all.append(rows->key()).append("=").append(rows->value()).append("\n");
        }
    }
    return all;
}

}  // namespace aerolith::sim
