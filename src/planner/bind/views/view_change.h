#pragma once

#include "parser/ast/dml.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/views/simple_view.h"

namespace aerolith {

/// Rewrites a data-modifying statement on a view. The statement is first bound as if the view were a table. This class
/// then retargets it to the base relation, one view at a time, until it reaches a table or a view with INSTEAD OF
/// triggers.
class ViewChange {
  public:
    /// Returns the descriptor to bind the statement against. For an automatically updatable view, this is a copy whose
    /// columns inherit the defaults of their base columns. Fails with 55000 if the view is not updatable.
    static Result<RelationPtr> as_target(const RelationPtr& relation, std::uint8_t event,
                                         const BindEnvironment& environment);

    /// Prepares to rewrite `change`. `target` is the scope entry of the rows to modify, or null for INSERT. `conflict`
    /// is the ON CONFLICT clause, or null.
    ViewChange(BindContext& context, LogicalModify& change, const ScopeTable* target,
               const ast::OnConflict* conflict);
    /// Sets the columns for which the INSERT specifies DEFAULT.
    void set_defaulted(std::set<std::int16_t> columns) { defaulted_ = std::move(columns); }
    /// Fires rules, descends through views and completes the statement with complete_change(). Also call it when the
    /// target is a table.
    Status rewrite();

    /// Returns the TriggerDescriptor event of a MERGE action, or 0 for DO NOTHING.
    static std::uint8_t event_of(MergeAction::Kind kind);
    /// Returns whether a MERGE with the actions `events` continues with the base relation of `relation`. That is false
    /// for a table, and for a view whose INSTEAD OF triggers do the work. Fails with 0A000 if the relation has rules, or
    /// such triggers for only some of the events.
    static Result<bool> passes_merge_on(const RelationDescriptor& relation, std::uint8_t events);
    using MergeCompletion = std::function<Status(const ScopeTable& target, bool reads_target)>;
    /// Replaces rewrite() for MERGE. Calls `complete` for the table, with the privileges that apply to it.
    /// REQUIRES: for a view, the INSERT actions have values only for the columns that the statement names.
    Status rewrite_merge(const MergeCompletion& complete);

  private:
    // Defined in view_merge.cpp:
    Status descend_merge(LogicalMerge& merge);
    Status add_view_defaults(MergeAction& action);
    Status move_action(MergeAction& action);
    Result<LogicalPtr> scan_base(Scope& scope);

    /// Sets the base columns that need SELECT: `selected`, and those that the view reads if the statement reads its
    /// target.
    void note_view_reads(std::set<std::int16_t> selected);
    Status add_view_check(RowCheck::Kind kind);
    Status descend();
    Result<std::int16_t> written_column(std::int16_t number) const;
    Status move_assignments(std::vector<AssignmentTarget>& assignments);
    /// Returns whether the view, and not its base relation, supplies the default of this column.
    bool has_view_default(std::int16_t number) const;
    void drop_repeated_defaults(std::vector<AssignmentTarget>& values);
    Status move_values(LogicalInsert& insert);
    Status move_arbiters();
    /// Fails with 42501 if `filter`, the view's condition, reads a column of the base `row` that neither the view's owner
    /// nor the accessing role may select.
    Status check_condition_readable(LogicalOp& filter, const std::vector<ScanColumn>& row) const;
    Status move_scan();
    /// Replaces references to the view columns `from` with the view's expressions over the base columns `to`.
    Status replace_row(const std::vector<ScanColumn>& from, const std::vector<ScanColumn>& to);
    Status read_for_triggers();
    LogicalPtr& place_of_scan() const;

    BindContext& context_;
    LogicalModify& change_;
    std::uint8_t event_;  // for MERGE, that of the action being moved
    /// True if the statement reads the rows that it modifies. Other scans of the relation do not count.
    bool reads_target_;
    std::optional<ScopeTable> target_;
    std::optional<ast::OnConflict> conflict_;
    std::vector<ast::IndexElement> arbiters_;  // storage for conflict_->arbiter
    RelationPtr view_;                         // the view currently being rewritten
    SimpleView simple_;
    std::set<std::int16_t> defaulted_;
    bool checks_all_ = false;  // an outer view has CASCADED CHECK OPTION
};

}  // namespace aerolith
