#pragma once

#include "catalog/descriptors.h"

namespace aerolith {

/// The values of the table option conflict_resolution (docs/guides/active-active.md).
enum class ConflictResolution : std::uint8_t { kNone, kLastWriterWins, kFunction, kStop };

/// Parses a value of the option. Returns kNone for an empty or invalid one.
inline ConflictResolution parse_conflict_resolution(std::string_view text) {
    if (text == "last_writer_wins") return ConflictResolution::kLastWriterWins;
    if (text == "function") return ConflictResolution::kFunction;
    return text == "stop" ? ConflictResolution::kStop : ConflictResolution::kNone;
}

/// Returns how a subscription resolves conflicts in `table`.
inline ConflictResolution conflict_resolution(const RelationDescriptor& table) {
    if (table.options.empty()) return ConflictResolution::kNone;
    return parse_conflict_resolution(table.option("conflict_resolution"));
}

}  // namespace aerolith
