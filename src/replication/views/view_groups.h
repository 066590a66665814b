#pragma once

#include "executor/keys/key_table.h"
#include "replication/views/spooled_cte.h"
#include "replication/views/tallies.h"

// The maintenance state of an incremental view, under view_state_storage(). A change to this on-disk format needs a
// new kViewStateVersion, which rebuilds existing views:
//   'h'                                             ViewHeader
//   'g' group 's'                                   StoredViewGroup
//   'g' group 'v' aggregate(u32) sort key, value    the value and its count, unless a tally suffices
//   'g' group 'r' number(u64)                       a row link: the storage key of one of the view's rows
// `group` and `value` are a length byte and the bytes or, if these are long, their SHA-256 digest.
namespace aerolith {

inline constexpr std::uint32_t kViewStateVersion = 3;

/// Maintains the groups of a view with the counting algorithm (Gupta, Mumick and Subrahmanian, "Maintaining Views
/// Incrementally", 1993). REQUIRES: the transaction has locked the view's header, which protects the whole state.
class ViewGroups {
  public:
    ViewGroups(IndexId storage, const IncrementalQuery& query, ExecContext& context);

    /// Adds rows of IncrementalQuery::input or of a delta plan.
    Status add(const Chunk& rows);
    /// Stores the changed groups, and passes the links of their outdated rows to `handle`, in batches. `results` is
    /// the input of IncrementalQuery::output for the new rows, which are tagged with their links. Fails with XX001 if
    /// a row was removed that the state does not have.
    using BatchHandler = std::function<Status(std::set<std::string> outdated, SpooledCte& results)>;
    Status finish(const BatchHandler& handle);

  private:
    struct CountedValue {
        std::int64_t count = 0;
        std::string value;

        void fields(auto& archive) { archive(count, value); }
    };
    struct PendingAggregate {
        Tallies tallies;
        std::map<std::string, CountedValue> values;  // by the end of their keys
    };
    struct PendingGroup {
        std::map<std::string, std::int64_t> spellings;
        std::vector<PendingAggregate> aggregates;
    };

    PendingGroup& pending_group(const std::string& key);
    Status add_argument(const IncrementalAggregate& aggregate, const Chunk& rows, std::size_t row,
                        int weight, PendingAggregate& pending);
    /// Applies `change` to the aggregate's stored values and to `state`, which is empty if it must be computed from them.
    Status store_aggregate(const std::string& group, std::size_t aggregate,
                           PendingAggregate& change, std::string& state);
    Result<Value> aggregate_result(const std::string& group, std::size_t aggregate,
                                   std::string& state);
    Status store_pending();
    Status store_group(const std::string& key, PendingGroup& change);
    Status finish_group(const std::string& key, std::set<std::string>& outdated,
                        SpooledCte& results, const BatchHandler& handle);
    Result<Value> first_value(const std::string& group, std::size_t aggregate);
    template <class Record>
    Result<Record> load(std::string_view key);

    const std::string prefix_;
    const IncrementalQuery& query_;
    ExecContext& context_;
    const KeyEncoder group_encoder_;
    Snapshot snapshot_;  // includes the state written so far
    std::map<std::string, PendingGroup> groups_;
    std::size_t pending_bytes_ = 0;
    SpooledCte changed_keys_;
};

}  // namespace aerolith
