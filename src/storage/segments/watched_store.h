#pragma once

#include "storage/ordered_store.h"

namespace aerolith {

class SegmentStore;
class StateCache;

using InvalidateRows = std::function<void(const KeySpan&)>;

/// Returns a wrapper around `store` that calls `invalidate_rows` with the span of rows covered by each write, so that
/// caches can be invalidated. For code that writes rows other than by applying commits, such as rows received from
/// another node. Each write also invalidates `states`. The references must outlive the wrapper.
std::unique_ptr<OrderedStore> watch_store(OrderedStore& store, StateCache& states,
                                          SegmentStore& segments, InvalidateRows invalidate_rows);

}  // namespace aerolith
