#pragma once

#include "catalog/catalog.h"

namespace aerolith {

class Backend;

/// Keeps concurrent DDL from leaving a definition that refers to a dropped object or to an old form
/// of a row type, and from forming a cycle of row types or of inheritance. A statement takes a shared
/// lock on each object that its definitions have begun to refer to, and an exclusive lock on each
/// object that it has dropped or given other fields or parents, both until the end of the
/// transaction. With the locks held, the guard compares with the newest catalog.
class DependencyGuard {
  public:
    /// `before`: the catalog that the statement began with. `first_change`: the size that
    /// CatalogStore::changes() had then.
    DependencyGuard(Backend& backend, CatalogPtr before, std::size_t first_change)
        : backend_(backend), before_(std::move(before)), first_change_(first_change) {}

    /// Takes the locks. Returns false if another transaction has changed a referenced object, or has
    /// given a changed object a new dependent; the caller must then undo the statement. Fails with
    /// 42704 if a new reference is to an object that no longer exists.
    Result<bool> hold();

  private:
    Result<bool> hold_references();
    Result<bool> hold_changed();
    std::vector<Oid> changed_objects() const;
    Status read_newest_catalog();

    Backend& backend_;
    const CatalogPtr before_;
    const std::size_t first_change_;
};

/// Returns the error 40001 for a statement whose hold() has returned false.
Error dependency_conflict();

/// Calls hold() for all changes of the transaction. For statements that commit midway and so cannot be retried. Fails
/// with dependency_conflict() if hold() returns false.
Status hold_all_dependencies(Backend& backend);

}  // namespace aerolith
