#pragma once

#include "executor/rows/change_capture.h"

namespace aerolith {

/// Reconstructs the catalog in the middle of a transaction that ran DDL. It is exact for the publications, and for the
/// written tables with their ancestors, schemas and types. Other objects are defined as of the commit.
class TransactionCatalog {
  public:
    /// Takes the catalogs just before the commit, and as of the commit.
    TransactionCatalog(CatalogPtr before, const Catalog& after);

    /// Applies a record that has a descriptor. Fails with XX001 if it is corrupt.
    Status apply(ChangeRecordKind kind, Oid oid, std::string_view bytes);
    /// Returns the catalog after the records so far. Later records do not modify that object.
    const CatalogPtr& current();

  private:
    Catalog& modified();
    Status apply_relation(Oid oid, std::string_view bytes);
    Status apply_type(Oid oid, std::string_view bytes);
    Status apply_publication(Oid oid, std::string_view bytes);
    void restore_dropped_objects();
    /// Registers a type that the transaction both created and dropped.
    void register_transient_type(auto descriptor);

    const CatalogPtr before_;
    std::shared_ptr<Catalog> catalog_;
    CatalogPtr shared_;  // equals `catalog_` once current() has returned it
    bool has_dropped_objects_ = false;
    /// The descriptors that keep the transient types registered, because later records can define types based on them.
    std::vector<std::shared_ptr<const void>> transient_types_;
};

}  // namespace aerolith
