#pragma once

#include <map>
#include <vector>

#include "common/scoped_value.h"
#include "planner/bind/bind_environment.h"
#include "planner/bind/bound_statement.h"

namespace aerolith {

/// What a statement uses, and in whose name: tables to lock, privileges to check, functions to keep.
class StatementUses {
  public:
    enum class Calls : std::uint8_t { kChecked, kDeferred, kNotMade };

    explicit StatementUses(const BindEnvironment& environment)
        : environment_(environment), purpose_(environment.purpose) {}

    /// Whose rights count for what is bound now.
    Oid reader() const { return check_as_ != kInvalidOid ? check_as_ : environment_.role; }
    /// Those of another role count, inside a view or a rule; invalid: the current user's again.
    [[nodiscard]] ScopedValue<Oid> read_as(Oid role) { return {check_as_, role}; }
    /// For who passes from one view to the next: the reader is as before when the result is gone.
    [[nodiscard]] ScopedValue<Oid> keep_reader() { return ScopedValue(check_as_); }
    void pass_to(Oid role) { check_as_ = role; }

    void use_table(const RelationPtr& table, TableAccess access);
    /// What the reader does with it. The reference is good until the next call.
    RelationAccess& access(Oid relation) { return access_as(relation, check_as_); }
    const std::vector<TableUse>& tables() const { return tables_; }
    /// In the order they are named.
    const std::vector<RelationAccess>& accesses() const { return accesses_; }

    void remember_source(ColumnId id, Oid table, std::int16_t attribute) {
        sources_[id] = {table, attribute, check_as_};
    }
    /// `to` is `from` under another id.
    void copy_source(ColumnId from, ColumnId to);
    std::vector<ResultField> fields_of(const std::vector<OutputColumn>& columns) const;
    /// The columns in `expr` are read.
    void note_columns(const Expr& expr);
    /// Returns whether note_columns() has seen one of the columns.
    bool reads_any(const std::vector<ScanColumn>& columns) const;
    /// For expressions of the table's own: nobody needs a privilege for what they read.
    [[nodiscard]] ScopedValue<bool> pause_notes() { return {notes_columns_, false}; }

    /// Notes a call of a function of any kind. Fails with 42501 unless the current user may execute
    /// it or the check is deferred.
    Status use_function(Oid function);
    Status use_routine(const Routine& routine);
    /// Notes that a name was qualified by the schema. Fails with 42501 without USAGE.
    Status use_schema(Oid schema);
    /// Leaves EXECUTE to check_access(), which the result of a whole statement has to pass.
    [[nodiscard]] ScopedValue<Calls> defer_checks() { return {calls_, Calls::kDeferred}; }
    /// For expressions that are only compared with others and never evaluated.
    [[nodiscard]] ScopedValue<Calls> without_calls() { return {calls_, Calls::kNotMade}; }
    /// Stores a missing EXECUTE privilege in `denial` instead of failing the statement. The executor
    /// must raise it instead of evaluating the expressions that are bound meanwhile.
    using Denial = std::shared_ptr<const Error>;
    [[nodiscard]] ScopedValue<Denial*> deny_at_evaluation(Denial& denial) {
        return {denial_, &denial};
    }
    const std::vector<ObjectAccess>& objects() const { return objects_; }
    /// See BindPurpose::kDescribe.
    void describe_only() { purpose_ = BindPurpose::kDescribe; }
    bool is_executable() const { return purpose_ == BindPurpose::kExecute; }
    /// Returns whether the policies of the table are left out; see BindEnvironment::constrained_tables.
    bool is_constrained(const RelationDescriptor& table) const;
    /// A call of `routine` was replaced by its body, which `body` has bound. `known`: how many
    /// routines there were before the call was resolved.
    void note_inlined(const Routine& routine, std::size_t known, const StatementUses& body);
    const std::vector<RoutinePtr>& routines() const { return routines_; }

    /// Somewhere in what was bound: see collations.h.
    bool has_collations() const { return has_collations_; }
    void note_collation() { has_collations_ = true; }
    void note_collations_of(const RelationDescriptor& table);

  private:
    struct Source {
        Oid table;
        std::int16_t attribute;
        Oid role;
        bool is_read = false;
    };
    RelationAccess& access_as(Oid relation, Oid role);

    void add_object(ObjectAccess access);

    const BindEnvironment& environment_;
    BindPurpose purpose_;
    Calls calls_ = Calls::kChecked;
    Denial* denial_ = nullptr;
    std::vector<ObjectAccess> objects_;
    Oid check_as_ = kInvalidOid;
    std::vector<TableUse> tables_;
    std::vector<RelationAccess> accesses_;
    std::map<ColumnId, Source> sources_;
    std::vector<RoutinePtr> routines_;
    bool notes_columns_ = true;
    bool has_collations_ = false;
};

}  // namespace aerolith
