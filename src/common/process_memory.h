#pragma once

#include <cstdint>

namespace aerolith::process_memory {

/// What the process may have resident, in bytes; nothing is refused before it is said.
void set_limit(std::int64_t bytes);
std::int64_t limit_bytes();
/// 0 where the system does not say.
std::int64_t resident_bytes();

/// Bytes left below the limit, measured now. Cheap enough for some hundred calls a second.
std::int64_t room();

/// Whether there is room for so much more. Makes the allocator give back what it keeps of freed
/// memory if that is what is missing.
bool has_room_for(std::int64_t bytes);

/// Whether less than a fifth of the limit was left when somebody last looked: who can do with less should.
bool is_short();
void look_for_shortage();
/// Whether it is far above the limit, or has been above it for long enough for those to have given way.
bool is_exhausted();

}  // namespace aerolith::process_memory
