#include "executor/inverted/run_builder.h"

#include <numeric>

#include "common/bytes.h"
#include "common/stop_point.h"
#include "executor/inverted/posting_keys.h"
#include "planner/physical/division.h"

namespace aerolith {
namespace {

/// Goes through the postings of blocks, and frees those that it has passed.
class PieceReader {
  public:
    explicit PieceReader(std::vector<PostingBlock> blocks) : blocks_(std::move(blocks)) {}

    bool next() {
        while (!reader_.next_row()) {
            if (reader_.next_term()) continue;
            if (next_ == blocks_.size()) return false;
            block_ = std::move(blocks_[next_++]);
            reader_.open(block_.bytes);
            stop_point();
        }
        return true;
    }
    std::string_view term() const { return reader_.term(); }
    std::string_view row() const { return reader_.row(); }
    bool is_behind(const PieceReader& other) const {
        const int order = term().compare(other.term());
        return order != 0 ? order > 0 : row() > other.row();
    }

  private:
    std::vector<PostingBlock> blocks_;
    std::size_t next_ = 0;
    PostingBlock block_;
    PostingBlockReader reader_;
};

/// Ordered as the terms are, as far as they differ there.
std::uint64_t term_head(std::string_view term) {
    char bytes[8] = {};
    term.copy(bytes, sizeof bytes);
    return load_big<std::uint64_t>(bytes);
}

}  // namespace

RunBuilder::RunBuilder(ExecContext& context)
    : context_(context),
      // Numbers of terms, rows and postings have 32 bits.
      most_bytes_(static_cast<std::size_t>(
          std::min(number_setting(context.eval, "maintenance_work_mem"), 4e9))) {}

/// With what sorting will take.
std::size_t RunBuilder::bytes() const {
    constexpr std::size_t kOfTerm = 80, kOfRow = 24, kOfPosting = 12;
    return arena_.bytes_reserved() + terms_.size() * kOfTerm + rows_.size() * kOfRow +
           postings_.size() * kOfPosting;
}

void RunBuilder::add(const TermList& terms, std::string_view row) {
    if (terms.size() == 0) return;
    const auto row_at = static_cast<std::uint32_t>(rows_.size());
    rows_.push_back(arena_.copy(row));
    for (std::size_t i = 0; i < terms.size(); ++i) {
        auto found = known_.find(terms[i]);
        if (found == known_.end()) {
            const auto number = static_cast<std::uint32_t>(terms_.size());
            terms_.push_back(arena_.copy(terms[i]));
            found = known_.emplace(terms_.back(), KnownTerm{number, row_at}).first;
        } else if (std::exchange(found->second.last_row, row_at) == row_at) {
            continue;
        }
        postings_.push_back({found->second.number, row_at});
        ++total_;
    }
    if (bytes() > most_bytes_) end_piece();
}

std::vector<std::uint32_t> RunBuilder::terms_in_order() const {
    std::vector<std::pair<std::uint64_t, std::uint32_t>> heads;
    heads.reserve(terms_.size());
    for (std::uint32_t i = 0; i < terms_.size(); ++i) heads.emplace_back(term_head(terms_[i]), i);
    std::size_t compared = 0;
    std::ranges::sort(heads, [&](const auto& left, const auto& right) {
        if (++compared % 65536 == 0) stop_point();
        return left.first != right.first ? left.first < right.first
                                         : terms_[left.second] < terms_[right.second];
    });
    std::vector<std::uint32_t> order;
    order.reserve(heads.size());
    for (const auto& head : heads) order.push_back(head.second);
    return order;
}

/// Brings the postings into the order of their rows; mostly they have it.
void RunBuilder::sort_rows() {
    if (std::ranges::is_sorted(rows_)) return;
    std::vector<std::size_t> starts(rows_.size() + 1);
    for (const Posting& posting : postings_) ++starts[posting.row + 1];
    std::partial_sum(starts.begin(), starts.end(), starts.begin());
    std::vector<std::uint32_t> order(rows_.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::sort(order, {}, [&](std::uint32_t row) { return rows_[row]; });
    std::vector<Posting> sorted;
    sorted.reserve(postings_.size());
    for (std::uint32_t row : order)
        sorted.insert(sorted.end(), postings_.data() + starts[row],
                      postings_.data() + starts[row + 1]);
    postings_ = std::move(sorted);
}

/// A counting sort by term.
void RunBuilder::end_piece() {
    if (postings_.empty()) return;
    known_.clear();
    sort_rows();
    const std::vector<std::uint32_t> order = terms_in_order();
    std::vector<std::uint32_t> places(terms_.size());
    for (const Posting& posting : postings_) ++places[posting.term];
    std::uint32_t start = 0;
    for (std::uint32_t term : order) start += std::exchange(places[term], start);
    std::vector<std::uint32_t> rows(postings_.size());
    for (const Posting& posting : postings_) rows[places[posting.term]++] = posting.row;
    PostingBlockWriter writer;
    std::uint32_t at = 0;
    for (std::uint32_t term : order)
        for (; at < places[term]; ++at) writer.add(terms_[term], rows_[rows[at]]);
    pieces_.push_back(writer.finish());
    terms_.clear();
    rows_.clear();
    postings_.clear();
    arena_.clear();
}

RunBuilder::Piece RunBuilder::finish() {
    end_piece();
    if (pieces_.size() == 1) return std::move(pieces_.front());
    std::vector<std::unique_ptr<PieceReader>> heap;
    for (Piece& piece : pieces_) {
        heap.push_back(std::make_unique<PieceReader>(std::move(piece)));
        if (!heap.back()->next()) heap.pop_back();
    }
    auto is_behind = [](const auto& left, const auto& right) { return left->is_behind(*right); };
    std::ranges::make_heap(heap, is_behind);
    PostingBlockWriter writer;
    while (!heap.empty()) {
        std::ranges::pop_heap(heap, is_behind);
        PieceReader& first = *heap.back();
        bool more = false;
        do {
            writer.add(first.term(), first.row());
            more = first.next();
        } while (more && !first.is_behind(*heap.front()));
        if (more)
            std::ranges::push_heap(heap, is_behind);
        else
            heap.pop_back();
    }
    return writer.finish();
}

Status RunBuilder::write_run(IndexId storage, Timestamp exact_through) {
    const auto number = static_cast<std::uint64_t>(TRY(context_.row_ids.next_row_id()));
    const std::string prefix = PostingPart::run(storage, number).prefix;
    Piece blocks = finish();
    for (PostingBlock& next : blocks) {
        TRY(context_.eval.check_interrupts());
        const PostingBlock block = std::move(next);
        TRY(context_.transaction.put(prefix + block.last, block.bytes, PutKind::kInsertNew));
    }
    return put_run_entry(storage, number, exact_through, context_.transaction);
}

Status RunBuilder::write_tail(IndexId storage) {
    TailWriter tail(storage, context_.transaction);
    for (PieceReader postings(finish()); postings.next();)
        TRY(tail.add(postings.term(), postings.row()));
    return {};
}

}  // namespace aerolith
