#pragma once

#include <map>

#include "catalog/catalog.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Reconstructs the past catalogs of a database from the MVCC versions of its descriptors, moving forward in time.
class CatalogHistory {
  public:
    CatalogHistory(TransactionManager& transactions, Oid database)
        : transactions_(transactions), database_(database) {}

    /// Finds the descriptors that changed up to `moment`. REQUIRES: advance_to() has been called.
    Status search_through(Timestamp moment);
    /// Makes current() the catalog as of `moment`, and returns whether that is another object than before.
    /// REQUIRES: a slot retains `moment`. After the first call, `moment` does not decrease and has been searched.
    Result<bool> advance_to(Timestamp moment);
    const CatalogPtr& current() const { return catalog_; }

  private:
    Status find_changes(Oid scope, Timestamp until);

    TransactionManager& transactions_;
    const Oid database_;
    CatalogPtr catalog_;
    Timestamp searched_;  // pending_ is complete up to this timestamp
    std::multimap<Timestamp, std::string>
        pending_;  // keys of descriptors, by the commits that changed them
};

}  // namespace aerolith
