#pragma once

#include <functional>

#include "executor/inverted/posting_block.h"

namespace aerolith {

/// The bytes of a run's next block, which stay until the next call; none: it has no more.
using BlockSource = std::function<Result<std::string_view>()>;
BlockSource blocks_in_memory(std::vector<PostingBlock> blocks);

/// Each posting of the runs once; how many they are. Fastest where the rows of each lie behind those of the one before.
/// `drain`, if given, receives the complete blocks of `out` a few hundred at a time, which bounds the memory.
Result<std::uint64_t> merge_blocks(std::vector<BlockSource> runs, PostingBlockWriter& out,
                                   const std::function<Status(std::vector<PostingBlock>)>& drain = {});

}  // namespace aerolith
