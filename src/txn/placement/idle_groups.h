#pragma once

#include "cluster/shards/group_directory.h"

namespace aerolith {

class CancelToken;
class CommitGroups;

/// Finds the idle commit groups that can be deleted; see docs/internals/group-placement.md. Used by the system group's
/// leader. Not thread-safe.
class IdleGroups {
  public:
    /// Marks those groups of `directory` as deleted that no commit and no handover can need any more. Call it in each
    /// round of planning, before a group can become idle.
    void mark_deleted(CommitGroups& groups, GroupDirectory& directory, CancelToken& cancel);

  private:
    struct Observation {
        Timestamp since;
        std::vector<std::uint64_t>
            handovers;  ///< HandoverClock::counts; empty until the group has been asked
    };

    std::map<std::uint64_t, Observation> idle_;
};

}  // namespace aerolith
