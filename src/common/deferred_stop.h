#pragma once

#include <optional>

#include "common/statement_boundary.h"
#include "common/stop_point.h"

namespace aerolith {

/// A stop point for callbacks from a library that an exception must not unwind. The callback makes the library return
/// early, and the library's caller then aborts the statement.
class DeferredStop {
  public:
    /// Calls stop_point(), and returns whether the statement must be aborted.
    bool is_stopped() {
        try {
            if (!failure_) stop_point();
        } catch (StatementFailure& failure) {  // stop_point() never throws into a catch (...)
            failure_ = std::move(failure);
        }
        return failure_.has_value();
    }
    /// Throws StatementFailure if is_stopped() has returned true.
    void throw_if_stopped() {
        if (failure_) throw std::move(*failure_);
    }

  private:
    std::optional<StatementFailure> failure_;
};

}  // namespace aerolith
