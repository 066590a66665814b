#pragma once

#include "catalog/conflict_resolution.h"
#include "replication/subscriber/pgoutput_reader.h"
#include "session/state/session_context.h"

namespace aerolith {

class StatementRunner;

/// The values of the replicated columns of a row, in the publisher's order.
using AppliedRow = std::vector<Value>;

/// Maps a published table to one version of a local table, and changes its rows with statements that are planned once.
/// REQUIRES: the table is locked, and its owner is the current role whenever values are parsed or statements run.
class ApplyTarget {
  public:
    using Changes = std::span<const RemoteChange* const>;

    /// Fails with 55000 if the local table lacks a published column.
    static Result<std::unique_ptr<ApplyTarget>> make(const RemoteRelation& remote,
                                                     RelationPtr table, SessionContext& session,
                                                     StatementRunner& runner);
    ApplyTarget(const RemoteRelation& remote, RelationPtr table, SessionContext& session,
                StatementRunner& runner);

    const RelationDescriptor& table() const { return *table_; }
    ConflictResolution resolution() const { return resolution_; }
    /// Returns whether a row trigger fires for replicated changes, and so can observe their order.
    bool has_triggers() const { return has_triggers_; }
    /// Returns the positions of the columns of the unique key that identifies a row. Empty if rows have to be compared.
    const std::vector<std::size_t>& key() const { return key_; }
    bool changes_key(const RemoteChange& change) const;
    /// Returns whether `change` may be passed to apply_batch().
    bool can_batch(const RemoteChange& change) const;

    /// Converts received values. With `only_key`, the columns outside the publisher's replica identity become NULL.
    Result<AppliedRow> parse(const RemoteRow& row, bool only_key = false) const;
    /// Locks and returns the row with the key of `identity`, or returns nullopt. REQUIRES: key() is not empty.
    Result<std::optional<AppliedRow>> lock(const AppliedRow& identity);
    /// Returns a row, other than that with the key of `replaced`, that equals `row` in a unique index. Ignores partial
    /// and expression indexes. REQUIRES: key() is not empty.
    Result<std::optional<AppliedRow>> find_duplicate(const AppliedRow& row,
                                                     const AppliedRow& replaced);
    Status insert(AppliedRow row);
    /// Replaces the row that matches `identity`, except for the columns that are unchanged in `sent`, if given.
    /// Returns false if there is no such row.
    Result<bool> update(const AppliedRow& identity, AppliedRow row,
                        const RemoteChange* sent = nullptr);
    Result<bool> erase(const AppliedRow& identity);
    /// Applies changes of one kind with a single statement. Returns for each whether its row existed.
    /// REQUIRES: no two updates or deletions have the same key.
    Result<std::vector<bool>> apply_batch(Changes changes);
    /// Calls the table's conflict function. nullopt stands for an absent row, in the arguments and in the result.
    Result<std::optional<AppliedRow>> call_resolver(
        std::span<const std::optional<AppliedRow>> rows);
    /// Returns `row` as a JSON object.
    Result<std::string> to_json(AppliedRow row);

  private:
    struct Outcome {
        std::uint64_t changed = 0;
        std::vector<Chunk> chunks;

        std::optional<AppliedRow> first_row() const;
    };

    Status inspect_table();
    Result<Value> parse(const RemoteCell& cell, std::size_t position) const;
    /// Returns an array of one column's values.
    Result<Value> parse_column(Changes changes, std::size_t position) const;
    /// Returns columns_.size() if the column is not replicated.
    std::size_t position_of(std::int16_t column) const;
    /// Like match(), for the columns of an index. Returns an empty string unless all of them are replicated.
    std::string match_index(const IndexDescriptor& index, const AppliedRow& row,
                            std::vector<Value>& parameters) const;
    Result<Outcome> run(const std::string& sql, std::vector<Value> parameters);
    /// Returns a condition for the row that matches `identity`, and appends its parameters.
    Result<std::string> match(const AppliedRow& identity, std::vector<Value>& parameters);
    Result<std::string> match_whole_row(const AppliedRow& identity, std::vector<Value>& parameters);
    std::string batch_sql(RemoteChange::Kind kind, const std::vector<std::size_t>& positions) const;
    bool is_key(std::size_t position) const { return std::ranges::count(key_, position) > 0; }

    const RemoteRelation& remote_;
    const RelationPtr table_;
    SessionContext& session_;
    StatementRunner& runner_;
    const ConflictResolution resolution_;
    const std::string name_;  // qualified and quoted
    const std::string scan_;  // the table with the alias t, without inheritance children
    // By position in the published row:
    std::vector<const ColumnDescriptor*> columns_;
    std::vector<std::string> names_, equalities_;  // quoted names, and "t.name = "
    std::vector<std::size_t> key_;
    bool has_triggers_ = false, fits_arrays_ = true, has_other_keys_ = false;
    std::unordered_map<std::string, PreparedPtr> statements_;
};

}  // namespace aerolith
