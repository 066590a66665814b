#pragma once

#include "catalog/catalog.h"

namespace aerolith {

class Backend;

/// Keeps concurrent DDL from leaving a definition that refers to a dropped object. A statement takes a
/// shared lock on each object that its definitions have begun to refer to, and an exclusive lock on
/// each object that it has dropped, both until the end of the transaction. With the locks held, the
/// guard reads the newest catalog and checks that nothing dangles.
class DependencyGuard {
  public:
    /// `before`: the catalog that the statement began with. `first_change`: the size that
    /// CatalogStore::changes() had then.
    DependencyGuard(Backend& backend, CatalogPtr before, std::size_t first_change)
        : backend_(backend), before_(std::move(before)), first_change_(first_change) {}

    /// Fails with 42704 if a new reference is to an object that no longer exists, and with 42P16 or 42P07 if
    /// another transaction has completed a cycle of row types or of inheritance.
    Status hold_references();
    /// Returns false if another transaction has given a dropped object a new dependent. The caller
    /// must then undo the statement.
    Result<bool> hold_dropped();

  private:
    std::vector<Oid> changed_objects() const;
    Status lock(Oid object, bool is_exclusive);
    Status read_newest_catalog();

    Backend& backend_;
    const CatalogPtr before_;
    const std::size_t first_change_;
};

/// Does hold_references() for all changes of the transaction, for a statement that commits on its way.
Status hold_all_references(Backend& backend);

}  // namespace aerolith
