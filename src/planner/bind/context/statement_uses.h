#pragma once

#include <map>
#include <optional>
#include <vector>

#include "common/scoped_value.h"
#include "planner/bind/bind_environment.h"
#include "planner/bind/bound_statement.h"
#include "planner/bind/collation/derivation.h"

namespace aerolith {

/// Collects the objects that a statement uses: the tables to lock, the privileges to check for each role, and the
/// functions to keep alive.
class StatementUses {
  public:
    enum class Calls : std::uint8_t { kChecked, kDeferred, kNotMade };

    explicit StatementUses(const BindEnvironment& environment)
        : environment_(environment), purpose_(environment.purpose) {}

    /// Returns the role whose privileges apply to the relations currently being bound.
    Oid reader() const { return check_as_ != kInvalidOid ? check_as_ : environment_.role; }
    /// Applies the privileges of `role` until the returned guard is destroyed, as needed inside a view or rule.
    /// kInvalidOid selects the current user.
    [[nodiscard]] ScopedValue<Oid> read_as(Oid role) { return {check_as_, role}; }
    /// Returns a guard that, when destroyed, restores the role whose privileges apply (reader()). Use it with pass_to()
    /// when descending through nested views.
    [[nodiscard]] ScopedValue<Oid> keep_reader() { return ScopedValue(check_as_); }
    void pass_to(Oid role) { check_as_ = role; }

    void use_table(const RelationPtr& table, TableAccess access);
    /// Returns the entry for the privileges that reader() needs on `relation`, creating it if necessary. The reference
    /// is valid until the next call.
    RelationAccess& access(Oid relation) { return access_as(relation, check_as_); }
    const std::vector<TableUse>& tables() const { return tables_; }
    /// Returns the entries in order of first reference.
    const std::vector<RelationAccess>& accesses() const { return accesses_; }

    /// Records that plan column `id` is column `attribute` of `table`.
    void remember_source(ColumnId id, Oid table, std::int16_t attribute) {
        const Origin origin = origin_of(id).value_or(Origin{table, attribute});
        sources_[id] = {table, attribute, check_as_, origin};
    }
    struct Origin {
        Oid table;
        std::int16_t attribute;
    };
    /// Returns the table column that plan column `id` passes on unchanged, also through views, or nullopt.
    std::optional<Origin> origin_of(ColumnId id) const {
        const auto source = sources_.find(id);
        return source == sources_.end() ? std::nullopt : std::optional(source->second.origin);
    }
    /// Records that column `to` comes from the same table column as `from`.
    void copy_source(ColumnId from, ColumnId to);
    std::vector<ResultField> fields_of(const std::vector<OutputColumn>& columns) const;
    /// Records that the statement reads the table columns in `expr`, which requires the SELECT privilege.
    void note_columns(const Expr& expr);
    /// Returns whether the statement reads any of `columns`, as recorded by note_columns().
    bool reads_any(const std::vector<ScanColumn>& columns) const;
    /// Disables note_columns() until the returned guard is destroyed. Used for a table's own expressions, such as
    /// constraints, which need no column privileges.
    [[nodiscard]] ScopedValue<bool> pause_column_tracking() { return {notes_columns_, false}; }

    /// Records a call of a function of any kind. Fails with 42501 if the current user lacks EXECUTE, unless the check
    /// is deferred.
    Status use_function(Oid function);
    Status use_routine(const Routine& routine);
    /// Records that a name was qualified with `schema`. Fails with 42501 if the current user lacks USAGE.
    Status use_schema(Oid schema);
    /// Defers EXECUTE checks to check_access(), which every complete statement must pass before it runs.
    [[nodiscard]] ScopedValue<Calls> defer_checks() { return {calls_, Calls::kDeferred}; }
    /// Skips EXECUTE checks, for expressions that are only compared with others and never evaluated, and for the
    /// support functions of aggregates.
    [[nodiscard]] ScopedValue<Calls> without_calls() { return {calls_, Calls::kNotMade}; }
    /// The error for a missing EXECUTE privilege, or null.
    using Denial = std::shared_ptr<const Error>;
    /// While the returned guard lives, stores a missing EXECUTE privilege in `denial` instead of failing the statement.
    /// The executor must raise that error instead of evaluating the expressions bound during this time.
    [[nodiscard]] ScopedValue<Denial*> deny_at_evaluation(Denial& denial) {
        return {denial_, &denial};
    }
    const std::vector<ObjectAccess>& objects() const { return objects_; }
    /// Marks the statement as bound only for inspection or printing, so that it cannot be executed. See
    /// BindPurpose::kDescribe.
    void describe_only() { purpose_ = BindPurpose::kDescribe; }
    bool is_executable() const { return purpose_ == BindPurpose::kExecute; }
    /// Returns whether the row-level security policies of `table` are bypassed. See
    /// BindEnvironment::constrained_tables.
    bool is_constrained(const RelationDescriptor& table) const;
    /// Records that a call of `routine` was inlined, and merges in the uses of its `body`. `known` is the size of
    /// routines() before the call was resolved.
    void note_inlined(const Routine& routine, std::size_t known, const StatementUses& body);
    const std::vector<RoutinePtr>& routines() const { return routines_; }

    /// Returns whether anything bound so far has a non-default collation; see Collations::are_needed().
    bool has_collations() const { return has_collations_; }
    void note_collation() { has_collations_ = true; }
    void note_collation_of(Type type) {
        if (type.oid >= kFirstUserOid && !has_collations_)
            has_collations_ = has_declared_collation(type.oid);
    }
    void note_collations_of(const RelationDescriptor& table);

  private:
    struct Source {
        Oid table;
        std::int16_t attribute;
        Oid role;
        Origin origin;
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
