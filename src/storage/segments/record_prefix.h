#pragma once

#include <string_view>

namespace aerolith {

/// Begins the keys of a SegmentManifest in the store's `state` family. They must never be copied to another store.
inline constexpr std::string_view kSegmentRecordPrefix = "column segment ";

}  // namespace aerolith
