#pragma once

#include <cstddef>

namespace aerolith {

/// Lowers the capacity of the process's block caches so that they release up to `bytes`, but not below a quarter of
/// their configured size. Returns whether any block was evicted. Thread-safe.
bool shrink_block_caches(std::size_t bytes);
/// Gives the block caches back up to `bytes` of their configured size. Thread-safe.
void regrow_block_caches(std::size_t bytes);

}  // namespace aerolith
