#pragma once

#include "executor/vectors/vector_segment.h"
#include "runtime/disk.h"

// The file that saves a node from building an index's graphs again after a restart or an eviction. The file may be out
// of date, because the cache compares its nodes with the index entries before it uses them.
namespace aerolith {

/// Replaces the file with the segments that have a graph. Does not sync it, because checksums reveal a torn file.
Status write_graph_file(Disk& disk, const std::string& path, const VectorSpace& space,
                        const VectorSegments& segments);

/// Returns no segments if the file is missing, is corrupt or belongs to another kind of vectors, or if `admits` returns
/// false for its size in bytes.
VectorSegments read_graph_file(Disk& disk, const std::string& path, const VectorSpace& space,
                               const std::function<bool(std::size_t bytes)>& admits);

}  // namespace aerolith
