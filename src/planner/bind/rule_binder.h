#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

class Scope;
struct ScopeTable;

/// Applies the rewrite rules of one INSERT, UPDATE or DELETE (PostgreSQL manual, 41.4; docs/guides/rules.md). Each rule
/// action becomes a separate statement, joined to the rows of the original statement, which it sees as NEW and OLD.
class RuleBinder {
  public:
    RuleBinder(BindContext& context, const ast::Statement& statement);

    /// Binds an action of a rule that is being created, and fails if the action is invalid for that rule.
    static Status check_action(BindContext& context, const RuleDescriptor& rule,
                               const RelationPtr& table, const ast::Statement& action);

    /// Fires the rules for `event` on the current target relation of `change`. `target` is the scope entry of the
    /// target's scan, or null for INSERT.
    Status fire(LogicalModify& change, std::uint8_t event, const ScopeTable* target);
    /// Returns whether an unconditional DO INSTEAD rule has replaced the statement.
    bool is_replaced() const { return is_replaced_; }
    /// Keeps the rule actions collected so far and ignores further ones. Call it before binding the same statement
    /// again, so that its actions are not duplicated.
    void keep_actions() { collects_ = false; }
    /// Returns `bound` combined with the actions of the fired rules, or unchanged if no rule fired. `has_with` is true
    /// if the statement has a WITH clause.
    Result<BoundStatement> finish(BoundStatement bound, bool has_with);

    /// Returns a plan that replaces `scan` and produces all rows of a view or of a table with children.
    Result<LogicalPtr> read_whole(const LogicalScan& scan);

    // --- For a statement that is itself a rule action
    /// Returns the scope that contains NEW and OLD, or null if the statement is not a rule action.
    const Scope* outer_scope() const { return outer_ ? outer_->scope : nullptr; }
    /// Joins `plan` to the NEW and OLD rows, so that it runs for each of them. Returns `plan` unchanged if the
    /// statement is not a rule action.
    LogicalPtr for_outer_rows(LogicalPtr plan) const;
    /// Joins `target`, the scan of a rule action's target table, to the rule's NEW and OLD rows. Unlike
    /// for_outer_rows(), keeps `target` on the left side of the join.
    LogicalPtr join_target_to_outer_rows(LogicalPtr target) const;

  private:
    /// The NEW and OLD rows of a firing rule.
    struct Rows {
        const Scope* scope = nullptr;
        LogicalPtr plan;
        const RuleDescriptor* rule = nullptr;
        const ast::Statement* action = nullptr;  // the action being bound
        const Rows* outer = nullptr;
    };
    struct Action {
        LogicalPtr plan;
        bool is_counted = false, returns = false;
    };

    /// Creates a scope with columns for NEW and OLD. Appends their values, as expressions over the input of `change`,
    /// to `values`.
    Scope& describe_rows(const LogicalModify& change, std::uint8_t event, const ScopeTable* target,
                         std::vector<ProjectItem>& values);
    Result<LogicalPtr> source_of(const LogicalModify& change, const ScopeTable* target);
    /// Returns a copy of the NEW and OLD scope `rows`, with the column names that the stored rule definition uses.
    Scope& named_rows(const Scope& rows, const RelationDescriptor& table);
    Result<ExprPtr> bind_condition(const BoundTree& condition, const Scope& rows,
                                   const RelationDescriptor& table);
    Result<BoundStatement> bind_action(const ast::Statement& action, Rows& rows);
    Status fire_rule(const RuleDescriptor& rule, LogicalModify& change, const ScopeTable* target);
    /// Evaluates the statement's RETURNING list over the rows that `action` returns.
    Result<LogicalPtr> return_from(BoundStatement action, const LogicalModify& change,
                                   const ScopeTable* target);

    BindContext& context_;
    const ast::Statement& statement_;
    const Rows* outer_ = nullptr;
    const Rows* firing_ = nullptr;
    std::vector<Action> actions_;
    std::vector<ExprPtr> instead_conditions_;  // conditions of conditional DO INSTEAD rules
    // For the error message: the kind of fired rule that is not allowed in WITH, if any
    std::string_view obstacle_;
    bool collects_ = true, is_replaced_ = false, has_fired_ = false;
    bool is_in_with_;
};

}  // namespace aerolith
