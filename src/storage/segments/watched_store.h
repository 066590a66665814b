#pragma once

#include "storage/ordered_store.h"

namespace aerolith {

class SegmentStore;

/// The store for who writes rows otherwise than by applying commits, as when they come from another
/// node: segments of what he has written to are forgotten. Both outlive it.
std::unique_ptr<OrderedStore> watch_store(OrderedStore& store, SegmentStore& segments);

}  // namespace aerolith
