#pragma once

#include "catalog/published_types.h"
#include "common/statement_meter.h"

namespace aerolith {

/// Makes the running statement print values with earlier enum labels and attribute names, until it is destroyed.
/// REQUIRES: `types`, a result of type_versions_of(), outlives it, and the session loads no catalog meanwhile.
class ScopedPastTypes {
  public:
    ScopedPastTypes(StatementUse& use, const DraftTypes& types)
        : current_(use.draft_types), outer_(current_) {
        current_.store(&types, std::memory_order_release);
    }
    ~ScopedPastTypes() { current_.store(outer_, std::memory_order_release); }
    ScopedPastTypes(const ScopedPastTypes&) = delete;

  private:
    std::atomic<const DraftTypes*>& current_;
    const DraftTypes* const outer_;
};

}  // namespace aerolith
