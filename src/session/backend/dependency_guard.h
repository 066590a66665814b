#pragma once

#include "catalog/catalog.h"

namespace aerolith {

class SessionContext;

/// Keeps concurrent DDL from leaving a definition that refers to a dropped object or to an outdated row type, and from
/// forming a cycle of row types or of inheritance. A statement takes a shared lock on each object that its definitions
/// newly refer to, and an exclusive lock on each object that it has dropped or whose fields or parents it has changed.
/// The locks last until the end of the transaction. With the locks held, the guard checks the newest catalog for
/// conflicting changes.
class DependencyGuard {
  public:
    /// `before` is the catalog that the statement began with. `first_change` is the size that CatalogStore::changes()
    /// had then.
    DependencyGuard(SessionContext& session, CatalogPtr before, std::size_t first_change)
        : session_(session), before_(std::move(before)), first_change_(first_change) {}

    /// Locks the objects that the statement has changed or newly refers to. Returns false if another transaction has
    /// changed a referenced object, or has given a changed object a new dependent; the caller must then undo the
    /// statement. Fails with 42704 if a new reference is to an object that no longer exists, and if
    /// check_mask_invariants() does.
    Result<bool> hold();

  private:
    Status hold_roles_and_tablespaces();
    Result<bool> hold_references();
    Result<bool> hold_changed();
    std::vector<Oid> changed_objects() const;
    Status read_newest_catalog();

    SessionContext& session_;
    const CatalogPtr before_;
    const std::size_t first_change_;
};

/// Returns the error 40001 for a statement that conflicts with concurrent DDL (DependencyGuard::hold() returned false).
Error dependency_conflict();

/// Calls DependencyGuard::hold() for all catalog changes of the transaction. For statements that commit midway and so
/// cannot be retried. Fails with dependency_conflict() if hold() returns false.
Status hold_all_dependencies(SessionContext& session);

}  // namespace aerolith
