#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace aerolith::sim {

using ListContent = std::vector<std::uint64_t>;

/// Records the clients' reads and commit outcomes, and checks them against the final state.
class History {
  public:
    enum class Outcome { kUnknown, kAcknowledged, kRolledBack };

    /// Whether commits may be acknowledged before they are durable. A crash may then lose values that were
    /// read.
    bool asynchronous = false;

    std::uint64_t new_id() { return ++last_id_; }
    void appended(std::uint64_t id, std::uint32_t list, Outcome outcome, bool durable);
    void read_list(std::uint32_t list, ListContent content) {
        reads_.emplace_back(list, std::move(content));
    }
    /// Records a violated invariant.
    void violation(std::string what) { violations_.push_back(std::move(what)); }

    /// Checks the history against the final lists, and returns a description of each violation.
    std::vector<std::string> check(const std::map<std::uint32_t, ListContent>& final_lists) const;
    std::size_t acknowledged() const;

  private:
    struct Append {
        std::uint32_t list;
        Outcome outcome;
        bool durable;
    };
    std::uint64_t last_id_ = 0;
    std::map<std::uint64_t, Append> appends_;
    std::vector<std::pair<std::uint32_t, ListContent>> reads_;
    std::vector<std::string> violations_;
};

}  // namespace aerolith::sim
