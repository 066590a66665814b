#pragma once

#include "parser/ast/dml.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/views/simple_view.h"

namespace aerolith {

/// INSERT, UPDATE and DELETE are bound as if a view were a table. This turns them into changes of the
/// relation below it, view by view, until that is a table or has INSTEAD OF triggers.
class ViewChange {
  public:
    /// What to bind a change for: columns have the defaults of those that they stand for.
    static Result<RelationPtr> as_target(const RelationPtr& relation, std::uint8_t event,
                                         const BindEnvironment& environment);

    /// `target`: the scan of the rows to change; null: INSERT. `conflict`: its ON CONFLICT, or null.
    ViewChange(BindContext& context, LogicalModify& change, const ScopeTable* target,
               const ast::OnConflict* conflict);
    /// Notes the columns of an INSERT whose value is DEFAULT.
    void set_defaulted(std::set<std::int16_t> columns) { defaulted_ = std::move(columns); }
    Status rewrite();

  private:
    Status descend();
    Result<std::int16_t> written_column(std::int16_t number) const;
    Status move_assignments(std::vector<AssignmentTarget>& assignments);
    void drop_repeated_defaults(std::vector<AssignmentTarget>& values);
    Status move_values(LogicalInsert& insert);
    Status move_arbiters();
    Status move_scan();
    /// What reads the view's columns `from` reads them off the columns `to` of its base.
    Status replace_row(const std::vector<ScanColumn>& from, const std::vector<ScanColumn>& to);
    Status read_for_triggers();
    LogicalPtr& place_of_scan() const;

    BindContext& context_;
    LogicalModify& change_;
    const std::uint8_t event_;
    /// The statement reads the rows that it changes. Other scans of the relation do not count.
    bool reads_target_;
    std::optional<ScopeTable> target_;
    std::optional<ast::OnConflict> conflict_;
    std::vector<ast::IndexElement> arbiters_;  // of conflict_
    RelationPtr view_;                         // that is being passed
    SimpleView simple_;
    std::set<std::int16_t> defaulted_;
    bool checks_all_ = false;  // a view above has a CASCADED CHECK OPTION
};

}  // namespace aerolith
