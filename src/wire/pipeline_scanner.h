#pragma once

#include "session/session.h"

namespace aerolith {

/// Finds further executions among the messages that have arrived and are not handled yet, as drivers send them for a
/// batch.
class PipelineScanner {
  public:
    /// Calls Session::expect_executions() with those at the beginning of `input`, unless the next execution is among
    /// the announced ones. Call it before each Execute.
    Status announce(std::string_view portal, std::string_view input, Session& session);
    /// Discards the announced executions, which an error has skipped.
    void reset() { announced_ = 0; }

  private:
    std::size_t announced_ = 0;  // executions after the current one
};

}  // namespace aerolith
