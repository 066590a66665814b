#pragma once

#include <cstdint>
#include <string_view>

#include "common/result.h"

// One number versions all formats: the data directory, the log, the catalog, backups and the
// messages between nodes. A cluster writes the formats of its cluster version, which an operator
// raises after a rolling upgrade; a standalone node writes the newest. docs/operations/upgrades.md describes
// when to add a version. Do not include this file from widely used headers.
namespace aerolith {

class MvccStore;

/// The oldest version that this binary supports. Lower numbers belong to development builds.
inline constexpr std::uint32_t kOldestClusterVersion = 45;

/// Returns the newest version that this binary supports. Thread-safe.
std::uint32_t newest_cluster_version();

/// Makes this process also support the next version, with unchanged formats, so that tests can run
/// a rolling upgrade with one binary. Must be called before other threads start.
void simulate_next_release();

/// Fails with 55000 unless this binary supports the format `version`. `subject` names the versioned data in the error
/// message, and `hint` becomes the error's hint on how to migrate that data.
Status check_format_version(std::uint32_t version, std::string_view subject, std::string_view hint);

/// Returns the cluster version that the node has applied. Fails with 55000 if this binary does not support it.
Result<std::uint32_t> read_cluster_version(MvccStore& store);

}  // namespace aerolith
