#pragma once

#include <span>

#include "catalog/descriptors.h"

namespace aerolith {

class SessionContext;

/// Estimates the bytes of an ordered index on a table, or on all its partitions, before compression. In `columns`, 0 stands
/// for an expression.
double estimated_index_bytes(const RelationDescriptor& table, std::span<const std::int16_t> columns,
                             SessionContext& session);

}  // namespace aerolith
