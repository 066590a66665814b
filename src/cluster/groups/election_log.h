#pragma once

#include <map>

#include "cluster/groups/replica_groups.h"

namespace aerolith {

/// Writes elections and leader changes to the server log: every one in the system group, and a summary of the other
/// groups at most every ten seconds, because a failover can affect hundreds.
class ElectionLog {
  public:
    using Report = std::function<void(Severity, const std::string&)>;

    /// REQUIRES: `groups` is open, has not been started, and is stopped before this is destroyed.
    ElectionLog(ReplicaGroups& groups, Report report);
    ElectionLog(const ElectionLog&) = delete;

    /// Logs the summary if it is due. Call it periodically, from one thread.
    void summarize_other_groups();

  private:
    void first_group_changed(const Leadership& now);

    ReplicaGroups& groups_;
    const Report report_;
    Leadership first_group_;  // used only by the system group's thread
    std::map<std::uint64_t, Leadership> reported_;  // by group, as of the last summary
    Deadline next_summary_{0};
};

}  // namespace aerolith
