#pragma once

#include <functional>
#include <memory>
#include <string>

#include "choices.h"
#include "comparison_counts.h"
#include "harness/connection.h"
#include "harness/server.h"

namespace aerolith::testing {

/// Runs the same statements on AerolithDB and on PostgreSQL, and compares the results.
class Twins {
  public:
    /// `ours` is the AerolithDB binary, or the connection string of a running server.
    Twins(const std::string& ours, const std::vector<std::string>& options);

    Connection& ours() { return *ours_; }
    Connection& theirs() { return *theirs_; }
    /// Runs the SQL on both servers. Throws if it fails.
    void set_up(const std::string& sql);

    /// Treats equal numbers such as 1.0 and 1.00 as the same result from now on, because the plan determines
    /// which of them represents a group.
    void ignore_trailing_zeros() { ignores_zeros_ = true; }

    using Source = std::function<std::string(Choices&)>;
    /// Runs one generated statement per seed, and stops once the requested number of differences is found.
    /// The statements have no lasting effect. Returns the differences, each shrunk as far as possible, or an
    /// empty string.
    std::string find_differences(const Source& source, unsigned first_seed, unsigned statements,
                                 unsigned wanted);
    /// Returns the outcomes of the statements of find_differences(), excluding those run while shrinking.
    const ComparisonCounts& counts() const { return counts_; }

  private:
    enum class Verdict { kSameResult, kSameError, kSkipped, kDifferent, kTimedOut };
    struct Comparison {
        Verdict verdict;
        std::string report;  ///< the statement and both answers, for kDifferent and kTimedOut
    };
    /// Runs the statement on both servers. With `retries`, repeats the statement with a longer timeout if only our server timed out.
    Comparison compare(const std::string& sql, bool retries);

    std::unique_ptr<Server> our_server_, their_server_;
    std::unique_ptr<Connection> ours_, theirs_;
    ComparisonCounts counts_;
    bool ignores_zeros_ = false;
};

/// The main function of a test: `<binary> [first seed] [statements] [differences to find]`. Without
/// a seed it takes AEROLITH_SEED of the environment, or else a new one. Fails if fewer than
/// `min_compared_percent` of the statements return a result on both servers.
int run_twins(int argc, char** argv, unsigned statements, int min_compared_percent,
              const std::function<Twins::Source(Twins&)>& prepare);

}  // namespace aerolith::testing
