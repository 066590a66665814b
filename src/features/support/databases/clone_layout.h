#pragma once

#include <map>
#include <span>

#include "catalog/descriptors.h"
#include "storage/mvcc/shared_span.h"

namespace aerolith {

class StatementContext;

/// Places the new `tables` and their indexes with the shard boundaries and commit groups of their sources, and waits a
/// limited time until the groups own the keys. `sources` has the ids of the sources by those of the new indexes. Takes
/// effect immediately, and is not undone by a rollback. REQUIRES: the node is in a cluster.
Status place_like_sources(std::span<const RelationDescriptor* const> tables,
                          const std::map<IndexId, IndexId>& sources, StatementContext& context);

/// The keys of a source index, divided by how a new index can get their rows.
struct ClonePlan {
    std::vector<SharedSpan> shared;
    std::vector<KeySpan> copied;  ///< keys of the source
};

/// Plans to share the rows of `source` at `at` wherever one commit group owns the keys of both indexes.
ClonePlan plan_clone(IndexId clone, IndexId source, Timestamp at, StatementContext& context);

}  // namespace aerolith
