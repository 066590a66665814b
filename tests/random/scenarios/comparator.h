#pragma once

#include <functional>
#include <optional>
#include <string>

#include "audit_check.h"
#include "database.h"
#include "statement.h"

namespace aerolith::testing {

/// The result of running one statement on both servers.
struct ScenarioOutcome {
    enum class Verdict { kSameResult, kSameError, kSkipped, kDifferent };

    Verdict verdict;
    /// For kDifferent, a description without names and numbers, equal for similar differences.
    std::string signature;
    /// Both answers for kDifferent, otherwise PostgreSQL's error or command tag.
    std::string report;
    /// True if the two databases may no longer have the same contents.
    bool diverged = false;
    /// True if a later statement may depend on this one.
    bool had_effect = false;
};

/// Runs statements on the server under test and on PostgreSQL. Not thread-safe.
class ScenarioComparator {
  public:
    /// Returns the queries by which a role reads every secret that it is entitled to.
    using Probes = std::function<Script()>;

    /// Starts both servers. With `compares_sqlstates`, two errors agree only if their codes do.
    ScenarioComparator(const ServerChoice& tested, bool compares_sqlstates)
        : ours_(tested), theirs_({.server = "postgres"}), compares_sqlstates_(compares_sqlstates) {}

    /// Empties both databases. Throws std::runtime_error if that fails.
    void reset();
    /// Runs the statement on both servers. Throws std::runtime_error if PostgreSQL crashes.
    ScenarioOutcome compare(const ScenarioStatement& statement, const Probes& probes);

    ScenarioDatabase& reference() { return theirs_; }

  private:
    ScenarioOutcome compare_restore();
    /// Returns true if PostgreSQL's planner finds a part of the statement empty. PostgreSQL then
    /// omits privilege checks for that part, and our server may be stricter.
    bool is_planned_away(const ScenarioStatement& statement, const Answer& denial);
    /// Returns whether PostgreSQL's error is one that README.md lists as having no reference result.
    bool is_known_quirk(const ScenarioStatement& statement, const Answer& ours,
                        const Answer& theirs);
    /// Returns whether the denied relation is read by a policy of a table that has a rule.
    bool is_denied_by_unused_policy(const Answer& denial);
    /// Returns whether some table has both a rule and a policy with a subquery.
    bool has_rules_and_policies();
    /// Returns a secret in `ours` that PostgreSQL shows the role neither for the statement nor for
    /// a probe. The plan decides which row raises an error or a notice, so the statement alone
    /// does not show what the role is entitled to.
    std::optional<std::string> find_leak(const ScenarioStatement& statement, const Answer& ours,
                                         const Probes& probes);

    ScenarioDatabase ours_, theirs_;
    bool compares_sqlstates_;
    AuditCheck audit_;
};

}  // namespace aerolith::testing
