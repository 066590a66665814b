#pragma once

#include "backup/manifest.h"
#include "storage/version_scan.h"

// On disk: never change.
//   versions = { size of the key (varint) key, begin (varint), end (varint) [ size of the row (varint) row ] }*
// `begin` and `end` count from the window's `from`; 0: before it, and after its `to`. Only one that begins within
// the window has its row.
namespace aerolith {

void append_version(std::string& versions, const ArchiveWindow& window, const VersionLife& version);
/// Those that began before the window come with `begin` 0 and no row. XX001: they are none.
Status read_versions(std::string_view versions, const ArchiveWindow& window,
                     const std::function<Status(const VersionLife&)>& each);

/// Windows that lead on from the backup's snapshot without a gap, in their order, up to the first that
/// reaches `until`. They may overlap: for a moment two nodes may write. `windows`: sorted.
std::vector<ArchiveWindow> windows_behind(const Manifest& backup,
                                          const std::vector<ArchiveWindow>& windows,
                                          Timestamp until = VersionLife::kOpenEnd);

}  // namespace aerolith
