#include "executor/inverted/run_merge.h"

#include <deque>

#include "common/arena.h"
#include "common/short_bytes.h"
#include "runtime/background_work.h"

namespace aerolith {
namespace {

/// A cursor over one input run. It is at a posting after the first next().
struct MergedRun {
    enum class Move : std::uint8_t { kInTerm, kFurther, kEnd };

    Result<Move> next() {
        if (block.next_row()) return Move::kInTerm;
        while (!block.next_term() || !block.next_row()) {
            TRY(block.status());
            const std::string_view bytes = TRY(source());
            if (bytes.empty()) return Move::kEnd;
            block.open(bytes);
        }
        return Move::kFurther;
    }
    static bool is_behind(const MergedRun* left, const MergedRun* right) {
        const int order = compare_short(left->block.term(), right->block.term());
        return (order != 0 ? order : compare_short(left->block.row(), right->block.row())) > 0;
    }

    BlockSource source;
    PostingBlockReader block = {};
};

/// Buffers the rows of a term and passes them to the writer in batches.
class MergedPostings {
  public:
    explicit MergedPostings(PostingBlockWriter& out) : out_(out) {}

    /// Call before adding rows from another run. Returns false if `row` duplicates the last posting.
    bool begin(std::string_view term, std::string_view row) {
        constexpr std::size_t kRowsAtOnce = 1024;
        const bool goes_on = !rows_.empty() && compare_short(term, term_) == 0;
        if (goes_on && compare_short(row, rows_.back()) == 0) return false;
        if (!goes_on || rows_.size() >= kRowsAtOnce) flush();
        if (!goes_on) term_ = term;
        return true;
    }
    void add(std::string_view row) {
        char* copy = static_cast<char*>(arena_.allocate(row.size(), 1));
        copy_short(copy, row);
        rows_.emplace_back(copy, row.size());
    }
    /// Returns the number of postings written so far.
    std::uint64_t flush() {
        out_.add(term_, rows_);
        count_ += rows_.size();
        rows_.clear();
        arena_.clear();
        return count_;
    }

  private:
    PostingBlockWriter& out_;
    std::string term_;
    Arena arena_{64 * 1024};
    std::vector<std::string_view> rows_;
    std::uint64_t count_ = 0;
};

}  // namespace

BlockSource blocks_in_memory(std::vector<PostingBlock> blocks) {
    return [blocks = std::move(blocks), at = std::size_t{0}]() mutable -> Result<std::string_view> {
        return at < blocks.size() ? std::string_view(blocks[at++].bytes) : std::string_view();
    };
}

Result<std::uint64_t> merge_blocks(std::vector<BlockSource> sources, PostingBlockWriter& out,
                                   const std::function<Status(std::vector<PostingBlock>)>& drain) {
    constexpr std::size_t kBlocksAtOnce = 256;
    using Move = MergedRun::Move;
    const auto is_behind = [](auto* left, auto* right) {
        return MergedRun::is_behind(left, right);
    };
    std::deque<MergedRun> runs;
    std::vector<MergedRun*> heap;
    for (BlockSource& source : sources)
        if (TRY(runs.emplace_back(MergedRun{std::move(source)}).next()) != Move::kEnd)
            heap.push_back(&runs.back());
    std::make_heap(heap.begin(), heap.end(), is_behind);
    MergedPostings merged(out);
    while (!heap.empty()) {
        if (drain && out.complete_blocks() >= kBlocksAtOnce) TRY(drain(out.take_complete_blocks()));
        BackgroundWork::maybe_yield();
        std::pop_heap(heap.begin(), heap.end(), is_behind);
        MergedRun& run = *heap.back();
        const PostingBlockReader &block = run.block, &rival = heap[0]->block;
        const bool is_alone = heap.size() == 1 || compare_short(block.term(), rival.term()) != 0;
        if (merged.begin(block.term(), block.row())) merged.add(block.row());
        Move move;
        while ((move = TRY(run.next())) == Move::kInTerm &&
               (is_alone || compare_short(block.row(), rival.row()) < 0))
            merged.add(block.row());
        if (move == Move::kEnd)
            heap.pop_back();
        else
            std::push_heap(heap.begin(), heap.end(), is_behind);
    }
    return merged.flush();
}

}  // namespace aerolith
