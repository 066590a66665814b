#pragma once

#include <map>

#include "session/instance.h"

namespace aerolith {

/// Drops the replication slots that jobs and watches no longer need. Runs on the leader. Not thread-safe.
class UnusedSlots {
  public:
    explicit UnusedSlots(Instance::Parts& node) : node_(node) {}

    /// Does the work if it is due. After an error, a later call does the rest.
    Status sweep(CancelToken& cancel);

  private:
    Instance::Parts& node_;
    std::map<std::string, std::chrono::nanoseconds> unused_since_;  // by slot
    Deadline next_sweep_ = Deadline::after(std::chrono::seconds(0));
};

}  // namespace aerolith
