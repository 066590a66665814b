#pragma once

#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/catalog_view.h"

// Locks that keep a role or a tablespace from being dropped while a transaction in any database adds a reference to it.
// They last until the transaction ends.
namespace aerolith {

/// Protects a role or a tablespace from DROP. Does nothing if `object` is built in, or is neither of these in `known`.
/// Fails with 42704 if it has been dropped since `known` was read. Does not reload the session's catalog.
Status hold_shared_object(Oid object, const Catalog& known, CatalogView& context);

/// Waits for other transactions that change the memberships in or of `role`, or drop it. The caller must then reload the
/// catalog.
Status lock_role_for_memberships(Oid role, CatalogView& context);

/// Waits for the transactions that have called hold_shared_object(), and blocks later calls. The caller must then look
/// for dependents in the newest catalogs. `object_class` is kRole or kTablespace.
Status lock_shared_object_for_drop(ObjectClass object_class, Oid object, CatalogView& context);

}  // namespace aerolith
