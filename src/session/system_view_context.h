#pragma once

#include "executor/statements/catalog_view.h"

namespace aerolith {

class Backend;

/// What the row source of a system view may read.
struct SystemViewContext {
    CatalogView& session;
    /// For views of the session's own objects and of the node.
    Backend& backend;
};

}  // namespace aerolith
