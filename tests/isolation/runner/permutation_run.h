#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/connection.h"
#include "harness/server.h"
#include "isolation/runner/spec.h"

namespace aerolith::testing {

/// Runs one permutation at one isolation level in a new schema, from its setup to its last result.
class PermutationRun {
  public:
    PermutationRun(Server& server, const Spec& spec, const std::string& level)
        : server_(server), spec_(spec), level_(level) {}

    /// Returns one line per step: "step: result", or "step: waits". The result of a waiting step follows the
    /// step that unblocked it.
    std::vector<std::string> run(const Spec::Permutation& permutation);

  private:
    struct SessionState {
        std::unique_ptr<Connection> connection;
        std::string waiting;  ///< the step that has no result yet
        bool fresh = false;   ///< it is the newest step
    };

    void prepare();
    std::unique_ptr<Connection> connect();
    void run_step(const std::string& name);
    /// Waits for the result of a session that no remaining step will unblock.
    void await(SessionState& session);
    /// Collects results until every session is either idle or blocked on a lock that is not about to be
    /// released.
    void settle();
    /// Returns whether the session is waiting for another session's lock, and is not part of a deadlock.
    bool is_blocked(int process_id);
    std::string with_level(std::string sql) const;

    Server& server_;
    const Spec& spec_;
    std::string level_;
    std::unique_ptr<Connection> observer_;
    std::vector<SessionState> sessions_;
    std::vector<std::string> lines_;
};

}  // namespace aerolith::testing
