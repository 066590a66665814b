#pragma once

#include "ddl/catalog/catalog_view.h"

namespace aerolith {

class Backend;

/// The session state that is available to the row source of a system view.
struct SystemViewContext {
    CatalogView& session;
    /// The whole session, for views that need more than the catalog: those that show its own objects or the node's
    /// state.
    Backend& backend;
};

}  // namespace aerolith
