#pragma once

#include <unordered_map>

#include "cluster/history/checker.h"

namespace aerolith::history {

/// Determines the writer of each value and the version order of each list, and finds the anomalies that need
/// no dependency graph.
class Versions {
  public:
    /// An index into the history's transactions.
    using Index = std::size_t;
    struct Append {
        Index writer = 0;
        Key key = 0;
        bool last = true;   ///< the transaction's last append to this key
        bool seen = false;  ///< read by another transaction, or in the final lists
    };

    explicit Versions(const History& history);

    /// Returns the append of the value, or nullptr if there is none.
    const Append* append(Value value) const;
    /// Returns the longest known list of a key, which is empty if the key was never read.
    const List& order(Key key) const;
    /// Returns true if the transaction was acknowledged, or if other transactions saw its writes.
    bool committed(Index transaction) const { return committed_[transaction]; }
    /// Returns the length of the list that was read, excluding the transaction's own appends.
    std::size_t external_size(Index transaction, const Operation& read) const;

    const std::vector<Anomaly>& anomalies() const { return anomalies_; }
    /// Returns a description such as "T12 (client 3 at node 2)".
    std::string describe(Index transaction) const;

  private:
    void collect_appends();
    void choose_orders();
    void judge_outcomes();
    void note_seen(const List& list, const Index* reader);
    void check_list(Key key, const List& list, const std::string& reader);
    void check_read(Index reader, const Operation& read, const List& own);
    void check_reads();
    void check_final();
    void check_stale_reads();
    void report(AnomalyKind kind, std::string what);

    const History& history_;
    std::unordered_map<Value, Append> appends_;
    std::map<Key, List> orders_;
    std::vector<bool> committed_;
    std::vector<Anomaly> anomalies_;
};

}  // namespace aerolith::history
