#pragma once

#include "planner/nodes/modify.h"

namespace aerolith {

/// Binds a partition when the first row arrives at it. A plan has no routes to cold partitions, and need not have those to the
/// partitions of a table with a partition interval, which may not even exist yet.
class LateRoutes {
  public:
    struct Found {
        const PhysicalRoute* route = nullptr;  ///< valid until the statement ends
        std::uint32_t correlation_count = 0;   ///< of the plan that the route belongs to
    };

    virtual ~LateRoutes() = default;
    /// Returns the route to the partition of `table` for the non-NULL `key`, after creating it if necessary. Without a key,
    /// thaws `table` and returns the route to it. `root` is the PhysicalModify::route that has led to `table`.
    virtual Result<Found> find(const PhysicalRoute& root, const RelationDescriptor& table,
                               const Value* key) = 0;
};

}  // namespace aerolith
