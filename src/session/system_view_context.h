#pragma once

#include "ddl/catalog/catalog_view.h"

namespace aerolith {

class Backend;

/// The session state that is available to the row source of a system view.
struct SystemViewContext {
    CatalogView& session;
    /// For views of the session's own objects and of the node.
    Backend& backend;
};

}  // namespace aerolith
