#pragma once

#include <functional>
#include <memory>
#include <string>

#include "choices.h"
#include "comparison_counts.h"
#include "harness/connection.h"
#include "harness/server.h"

namespace aerolith::testing {

/// A server of ours beside PostgreSQL, which are asked the same.
class Twins {
  public:
    /// `ours`: the program, or the connection string of one that runs.
    Twins(const std::string& ours, const std::vector<std::string>& options);

    Connection& ours() { return *ours_; }
    Connection& theirs() { return *theirs_; }
    /// On both; throws what went wrong.
    void set_up(const std::string& sql);

    /// Of equal numbers, 1.0 and 1.00, the plan decides which stands for a group: from now on they
    /// are the same answer.
    void ignore_trailing_zeros() { ignores_zeros_ = true; }

    using Source = std::function<std::string(Choices&)>;
    /// Statements of the source, one for each seed, until so many were answered differently. They
    /// change nothing for good. What differed, each as small as could be found; empty: nothing.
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
