#pragma once

#include <functional>

#include "features/support/past_tables/reference_map.h"

namespace aerolith {

class StatementContext;

/// Adds to recreated tables the objects that the tables can do without: defaults, indexes, constraints, triggers,
/// policies and the like. One that does not fit the catalog or the rows is skipped with a warning.
///
/// The functions take the past descriptor of a table, with the names that it and its indexes now have. Parents must be
/// passed before their children, because an object is added together with the copies that the descendants inherit.
class DependentObjects {
  public:
    /// `tables` has these descriptors by their past OID.
    DependentObjects(const PastTables& past, const std::map<Oid, RelationDescriptor>& tables,
                     const ReferenceMap& references, SessionContext& session,
                     SessionTransaction& transaction)
        : past_(past),
          tables_(tables),
          references_(references),
          session_(session),
          transaction_(transaction) {}

    /// Adds the objects that read no rows. Call it first, so that the policies apply before any function runs.
    Status add_definitions(const RelationDescriptor& old);
    /// Adds and validates the CHECK constraints, and builds the indexes.
    Status add_checks_and_indexes(const RelationDescriptor& old);
    /// Makes the table a child or partition of its parents that are not being recreated.
    Status join_parents(const RelationDescriptor& old);
    /// REQUIRES: the indexes of all tables have been added.
    Status add_foreign_keys(const RelationDescriptor& old);

  private:
    using Change = std::function<Status(RelationDescriptor& table)>;
    using Printer = std::function<Result<std::string>()>;

    /// Runs `add`. If it fails because the object does not fit, undoes it, sends a warning with the definition that
    /// `print` returns, and returns false. The object is the `kind` named `name`, which may be empty.
    Result<bool> attempt(const RelationDescriptor& old, std::string_view kind,
                         std::string_view name, const std::function<Status()>& add,
                         const Printer& print = {});
    /// Applies `change` to the new table, and validates the rows.
    Status alter(const RelationDescriptor& old, const Change& change);
    Result<RelationPtr> recreated(const RelationDescriptor& old) const;
    /// Calls `add` for each element of `list` in the children of `old` that `is_copy` accepts.
    template <class Part>
    Status add_copies(const RelationDescriptor& old, std::vector<Part> RelationDescriptor::*list,
                      const auto& is_copy,
                      Status (DependentObjects::*add)(const RelationDescriptor&, Part,
                                                      bool is_copy));
    /// Returns whether the table will be a child of `parent` again. One that has a new name does not join the
    /// original's parent.
    bool returns_to(Oid parent, const RelationDescriptor& old) const;
    /// Returns whether the table will get the triggers and foreign keys of a partitioned table.
    bool is_attached(const RelationDescriptor& old) const;

    Status add_trigger(const RelationDescriptor& old, TriggerDescriptor trigger, bool is_copy);
    Status add_check(const RelationDescriptor& old, ConstraintDescriptor check, bool is_copy);
    Status add_index(const RelationDescriptor& old, IndexDescriptor index, bool is_copy);
    Status add_foreign_key(const RelationDescriptor& old, ConstraintDescriptor key, bool is_copy);
    Status add_policies(const RelationDescriptor& old);
    Status add_mask(const RelationDescriptor& old, const PolicyDescriptor& mask);
    /// Does nothing if none of the policy's roles still exists.
    Status add_policy(PolicyDescriptor policy, RelationDescriptor& table) const;
    Status join_parent(const RelationDescriptor& old, const RelationDescriptor& old_parent);

    const PastTables& past_;
    const std::map<Oid, RelationDescriptor>& tables_;
    const ReferenceMap& references_;
    SessionContext& session_;
    SessionTransaction& transaction_;
};

/// Adds an index of the past table `old` and its constraint to `table`, with new and empty storage. Unless
/// `keeps_parent`, the index is no longer a partition of another.
Status add_past_index(const RelationDescriptor& old, IndexDescriptor index, bool keeps_parent,
                      const ReferenceMap& references, RelationDescriptor& table,
                      StatementContext& session);
/// Returns the error 55006 for a schema or relation that a function has renamed or dropped during the statement.
Error replaced_meanwhile(std::string_view kind, std::string_view name);

}  // namespace aerolith
