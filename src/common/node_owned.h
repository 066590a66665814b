#pragma once

#include "common/statement_meter.h"

namespace aerolith {

/// Makes the node the owner of the memory that the calling fiber allocates during its lifetime. Use it where a
/// statement fills a bounded cache or buffer that all sessions share, which would otherwise stay charged to the session
/// that happened to fill it. Unlike under Unmetered, the statement can still be cancelled.
class NodeOwned {
  public:
    NodeOwned() {
        if (meter_) ++meter_->node_scopes_;
    }
    NodeOwned(const NodeOwned&) = delete;
    NodeOwned& operator=(const NodeOwned&) = delete;
    ~NodeOwned() {
        if (meter_) --meter_->node_scopes_;
    }

  private:
    // A meter is never a const object.
    StatementMeter* const meter_ = const_cast<StatementMeter*>(StatementMeter::running());
};

}  // namespace aerolith
