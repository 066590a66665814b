#include "txn/node/standalone_node.h"

#include "cluster/shards/shard_map.h"
#include "cluster/state/commit_checker.h"

namespace aerolith {

StandaloneNode::StandaloneNode(MvccStore& store, LogStore& log, Runtime& runtime, SpillSpace& spill,
                               DigestOptions digests)
    : digests_(std::move(digests), store, runtime),
      replica_(kSystemGroup, store, log, runtime),
      locks_(&spill),
      sequences_(store, replica_) {}

Result<std::unique_ptr<StandaloneNode>> StandaloneNode::open(
    MvccStore& store, LogStore& log, Runtime& runtime, std::chrono::microseconds log_poll,
    SpillSpace& spill, std::size_t large_commit_bytes, OnNotified notified, CatalogHooks catalog,
    DigestOptions digests) {
    digests.leadership = [self = digests.self] { return Leadership{1, self}; };
    digests.interval = {};  // there is no other node to compare digests with
    digests.jury = [] { return DigestQuorum(); };
    std::unique_ptr<StandaloneNode> node(
        new StandaloneNode(store, log, runtime, spill, std::move(digests)));
    node->replica_.set_digest_hooks(node->digests_.hooks());
    node->replica_.set_notified(std::move(notified));
    node->replica_.set_catalog_hooks(std::move(catalog));
    TRY(node->replica_.recover());
    store.engine().discard_all_stagings();
    node->replica_.start(log_poll);
    const Timestamp mark = TRY(closed_timestamp(store));
    const Timestamp recovered = std::max(mark, node->replica_.visible());
    node->commits_ = std::make_unique<CommitPipeline>(node->replica_, runtime.clock, recovered,
                                                      node->locks_, node->prepared_);
    node->commits_->enable_ssi();
    node->commits_->stage_large_commits(store, large_commit_bytes);
    node->commits_->report_commits_to(node->xids_);
    TRY(node->prepared_.recover(store));
    TRY(node->xids_.recover(store));
    node->digests_.start(node->replica_);
    return node;
}

void StandaloneNode::stop() {
    digests_.stop();
    replica_.stop();
}

}  // namespace aerolith
