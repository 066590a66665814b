#pragma once

#include <cstdint>

namespace aerolith::process_memory {

/// Sets the limit on the process's resident memory, in bytes. There is no limit until this is called.
void set_limit(std::int64_t bytes);
std::int64_t limit_bytes();
/// Returns the resident set size of the process, or 0 if the operating system does not report it.
std::int64_t resident_bytes();

/// Returns the limit minus the current resident size, in bytes. Cheap enough for a few hundred calls per second.
std::int64_t room();

/// Returns whether `bytes` more fit within the limit. If they do not, first makes the allocator return freed memory to
/// the operating system and checks again.
bool has_room_for(std::int64_t bytes);

/// Returns whether less than a fifth of the limit was free at the last update_memory_pressure(), or the running
/// statement's share has used half of its budget. Components that can work with less memory should then do so.
bool is_short();
/// Measures memory usage and updates the result of is_short().
void update_memory_pressure();
/// Returns whether the process has practically reached the limit.
bool is_exhausted();

}  // namespace aerolith::process_memory
