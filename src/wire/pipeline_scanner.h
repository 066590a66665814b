#pragma once

#include <string>

#include "session/session.h"

namespace aerolith {

/// Finds repeated executions of a statement among the messages that have arrived and are not handled yet, as drivers
/// send them for a batch.
class PipelineScanner {
  public:
    /// Records the body of the Parse message that is being handled.
    void note_parse(std::string_view body) { parse_hash_ = std::hash<std::string_view>()(body); }
    void note_bind(std::string_view portal, std::string_view statement) {
        portal_ = portal;
        statement_ = statement;
    }
    /// Calls Session::expect_executions() if `input` begins with further executions of the portal's statement that are
    /// not announced yet. Call it before each Execute.
    void announce(std::string_view portal, std::string_view input, Session& session);
    /// Discards the announced executions, which an error has skipped.
    void reset() { announced_ = 0; }

  private:
    std::size_t parse_hash_ = 0;
    std::string portal_, statement_;  // of the last Bind
    std::size_t announced_ = 0;       // executions after the current one
};

}  // namespace aerolith
