#pragma once

#include <memory>
#include <mutex>

#include "catalog/catalog.h"
#include "catalog/catalog_memory.h"
#include "session/instance.h"

namespace aerolith {

/// The memory that the committed objects of all databases need, by the role that pays for them.
struct CatalogUsage {
    BytesByRole by_payer;
    BytesByRole by_owner;
    std::int64_t of_ordinary_roles = 0;

    /// Returns the memory that `payer` may use: three quarters of what the other ordinary roles leave of the budget.
    std::int64_t limit_of(Oid payer) const;
};

/// Returns the role that pays for the objects of `owner` in `database`: the owner, or for those of a superuser, the
/// ordinary role that owns the database. Otherwise returns kBootstrapRole, which stands for all superusers.
Oid catalog_payer(Oid owner, Oid database, const Catalog& catalog);

/// The catalog of a session that is waiting for its client. CatalogBudget may replace it with a newer one, so that idle
/// sessions do not keep old definitions in memory.
struct IdleCatalog {
    std::mutex mutex;
    CatalogPtr catalog;
    bool is_replaced = false;
};

/// Keeps the catalogs of a node within catalog_memory::budget(). docs/operations/memory.md describes the rules.
/// Thread-safe.
class CatalogBudget {
  public:
    explicit CatalogBudget(Instance::Parts& node);
    ~CatalogBudget();

    /// Starts the service that frees the memory of unused and outdated catalogs.
    void start();

    /// Returns the usage, loading the catalogs that have changed since they were last measured.
    Result<std::shared_ptr<const CatalogUsage>> usage();
    /// Fails with 53200 if the objects of `payer` may not take `growth` bytes more than its committed ones. `catalog`
    /// has the roles.
    Status check_growth(Oid payer, std::int64_t growth, const Catalog& catalog);

    /// Returns the place where a session of `database` keeps its catalog while it is idle.
    std::shared_ptr<IdleCatalog> new_idle_catalog(Oid database);
    /// Returns the number of definitions that were refused since the node started.
    std::uint64_t refusals() const;

  private:
    struct State;
    const std::unique_ptr<State> state_;
};

}  // namespace aerolith
