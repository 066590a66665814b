#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

class Scope;
struct ScopeTable;

/// The rules that one INSERT, UPDATE or DELETE fires (PostgreSQL manual, 41.4; docs/guides/rules.md). Each
/// action is a statement of its own, joined to the rows that the first one names, as NEW and OLD.
class RuleBinder {
  public:
    RuleBinder(BindContext& context, const ast::Statement& statement);

    /// Binds an action of a new rule, and fails if it is not valid there.
    static Status check_action(BindContext& context, const RuleDescriptor& rule,
                               const RelationPtr& table, const ast::Statement& action);

    /// The rules of the relation that a change is for by now. `target`: its scan; null: INSERT.
    Status fire(LogicalModify& change, std::uint8_t event, const ScopeTable* target);
    bool is_replaced() const { return is_replaced_; }
    /// The statement is bound again: its actions are known.
    void keep_actions() { collects_ = false; }
    /// The statement with its actions.
    Result<BoundStatement> finish(BoundStatement bound, bool has_with);

    /// What stands in for the scan of a view, or of a table with children: all their rows.
    Result<LogicalPtr> read_whole(const LogicalScan& scan);

    // --- Where the statement is itself an action
    const Scope* outer_scope() const { return outer_ ? outer_->scope : nullptr; }
    /// A plan that is run for each of the rule's rows.
    LogicalPtr for_outer_rows(LogicalPtr plan) const;
    LogicalPtr beside_outer_rows(LogicalPtr target) const;

  private:
    /// NEW and OLD.
    struct Rows {
        const Scope* scope = nullptr;
        LogicalPtr plan;
        const RuleDescriptor* rule = nullptr;
        const ast::Statement* action = nullptr;  // that is being bound
        const Rows* outer = nullptr;
    };
    struct Action {
        LogicalPtr plan;
        bool is_counted = false, returns = false;
    };

    /// Columns for NEW and OLD, and their values over the change's child.
    Scope& describe_rows(const LogicalModify& change, std::uint8_t event, const ScopeTable* target,
                         std::vector<ProjectItem>& values);
    Result<LogicalPtr> source_of(const LogicalModify& change, const ScopeTable* target);
    /// Returns a copy of `rows` with the column names of the tree that is being bound.
    Scope& named_rows(const Scope& rows, const RelationDescriptor& table);
    Result<ExprPtr> bind_condition(const BoundTree& condition, const Scope& rows,
                                   const RelationDescriptor& table);
    Result<BoundStatement> bind_action(const ast::Statement& action, Rows& rows);
    Status fire_rule(const RuleDescriptor& rule, LogicalModify& change, const ScopeTable* target);
    /// The statement's RETURNING over the rows that the action returns.
    Result<LogicalPtr> return_from(BoundStatement action, const LogicalModify& change,
                                   const ScopeTable* target);

    BindContext& context_;
    const ast::Statement& statement_;
    const Rows* outer_ = nullptr;
    const Rows* firing_ = nullptr;
    std::vector<Action> actions_;
    std::vector<ExprPtr> taken_over_;  // conditions of rules that have some rows for themselves
    std::string_view obstacle_;        // to standing in a WITH query
    bool collects_ = true, is_replaced_ = false, has_fired_ = false;
    bool is_in_with_;
};

}  // namespace aerolith
