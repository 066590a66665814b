#pragma once

#include <map>
#include <vector>

#include "session/instance_parts.h"

namespace aerolith {

/// Keeps the node within its memory limit when refusing requests (common/share_budget.h) is not enough. It evicts
/// caches first. As a last resort it takes the memory from the share that holds the most: it cancels the share's largest
/// statement, or ends the session if the memory would outlast the statement.
class MemoryWatch {
  public:
    explicit MemoryWatch(Instance::Parts& node) : node_(node) {}

    /// Measures the memory and responds once. Called every few milliseconds, by one thread.
    void run_round();

  private:
    /// A session, or all plan fragments of a share.
    struct Consumer {
        const ResourceShare* share = nullptr;
        const SessionEntry* session = nullptr;
        std::int64_t bytes = 0;
        std::int64_t pinned_bytes = 0;  ///< the part of `bytes` that belongs to the node
        /// The bytes of the whole share. Those of sessions that are idle or wait for their clients count twice, so that
        /// work in progress comes first.
        std::int64_t share_weight = 0;
    };

    void publish_heaviest();
    bool evict_caches(std::int64_t wanted_room);
    bool relieve(std::int64_t lack, const ResourceShare* only);
    std::vector<Consumer> list_consumers(const ResourceShare* only) const;
    void end_session(const SessionEntry& session, std::int64_t bytes);

    Instance::Parts& node_;
    /// The sessions that have been told to release memory, by process id, and until when they are waited for.
    std::map<std::int32_t, Deadline> releasing_;
    Deadline fragments_closed_until_{0};
    Deadline ownerless_until_ = Deadline::never();
};

/// Fails with 53200 if the session of `use` holds more than its allowance, and the sessions of its share together keep
/// more between statements than they may.
Status check_retained_memory(Instance::Parts& node, const StatementUse& use);

}  // namespace aerolith
