#pragma once

#include <functional>

#include "executor/inverted/posting_block.h"

namespace aerolith {

/// Returns the bytes of the next posting block of a sorted run, valid until the next call, or an empty view at the end.
using BlockSource = std::function<Result<std::string_view>()>;
BlockSource blocks_in_memory(std::vector<PostingBlock> blocks);

/// Merges the runs into `out`, dropping duplicates, and returns the number of postings. Fastest if the rows of each run
/// come after those of the previous one. If `drain` is set, it receives the complete blocks of `out` a few hundred at a
/// time, which bounds memory use.
Result<std::uint64_t> merge_blocks(std::vector<BlockSource> runs, PostingBlockWriter& out,
                                   const std::function<Status(std::vector<PostingBlock>)>& drain = {});

}  // namespace aerolith
