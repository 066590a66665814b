#pragma once

#include "backup/manifest.h"
#include "storage/mvcc/version_scan.h"

// Encoding of row versions in the commit archive. This is an on-disk format and must not change.
//   versions = { key_size (varint) key begin (varint) end (varint) [ row_size (varint) row ] }*
// `begin` and `end` are the timestamps at which the version was created and superseded, as offsets from
// ArchiveWindow::from. A `begin` of 0 means before the window, and an `end` of 0 means after it. The row is stored only
// for a version that begins within the window.
namespace aerolith {

/// Appends the encoding of `version` to `versions`.
void append_version(std::string& versions, const ArchiveWindow& window, const VersionLife& version);
/// Decodes `versions` and calls `each` for every version. A version that began before the window has a `begin` of 0 and
/// no row. Fails with XX001 if the encoding is invalid.
Status read_versions(std::string_view versions, const ArchiveWindow& window,
                     const std::function<Status(const VersionLife&)>& each);

/// Returns, in order, the archive windows that cover the commits after the backup's snapshot without a gap, up to the
/// first window that reaches `until`. The windows may overlap, because two nodes can archive at the same time for a
/// short while.
/// REQUIRES: `windows` is sorted.
std::vector<ArchiveWindow> windows_after(const Manifest& backup,
                                         const std::vector<ArchiveWindow>& windows,
                                         Timestamp until = VersionLife::kOpenEnd);

}  // namespace aerolith
