#include "executor/inverted/run_builder.h"

#include <numeric>

#include "common/short_bytes.h"
#include "common/stop_point.h"
#include "executor/inverted/posting_block.h"
#include "executor/inverted/posting_keys.h"
#include "planner/physical/division.h"

namespace aerolith {
namespace {

constexpr std::size_t kTermHeadBytes = 16, kBytesPerSample = 16 * 1024;

/// Returns the first 8 bytes as a big-endian number, padded with zeros.
std::uint64_t leading_number(std::string_view bytes) {
    if (bytes.size() >= 8) return load_big<std::uint64_t>(bytes.data());
    std::uint64_t number = 0;
    for (std::size_t at = 0; at < bytes.size(); ++at)
        number |= std::uint64_t{static_cast<unsigned char>(bytes[at])} << (56 - 8 * at);
    return number;
}

}  // namespace

inline RunBuilder::Term::Term(std::string_view bytes)
    : high(leading_number(bytes)),
      low(bytes.size() > 8 ? leading_number({bytes.data() + 8, bytes.size() - 8}) : 0),
      bytes(bytes) {}

inline bool RunBuilder::Term::operator==(const Term& other) const {
    return high == other.high && low == other.low && bytes.size() == other.bytes.size() &&
           (bytes.size() <= kTermHeadBytes || bytes == other.bytes);
}

inline bool RunBuilder::Term::operator<(const Term& other) const {
    if (high != other.high) return high < other.high;
    return low != other.low ? low < other.low : compare_short(bytes, other.bytes) < 0;
}

/// No mixing is needed: the hash table does it.
inline std::size_t RunBuilder::TermHash::operator()(const Term& term) const {
    if (term.bytes.size() > kTermHeadBytes) return std::hash<std::string_view>()(term.bytes);
    return term.high ^ byte_swap(term.low) * 0x9E3779B97F4A7C15;
}

class RunBuilder::PieceReader {
  public:
    /// Positions the reader before the first term >= `first`.
    PieceReader(const Piece& piece, std::string_view first) : piece_(&piece), rest_(piece.lists) {
        const auto behind = std::ranges::partition_point(
            piece.samples, [&](std::size_t at) { return term_at(piece, at) < first; });
        if (behind != piece.samples.begin()) rest_.remove_prefix(behind[-1]);
        while (!rest_.empty() && term_at(piece, piece.lists.size() - rest_.size()) < first)
            next({});
    }

    static std::string_view term_at(const Piece& piece, std::size_t at) {
        std::string_view lists = std::string_view(piece.lists).substr(at), term;
        take_sized(lists, term);
        return term;
    }
    /// Returns false if there is no further term before `end`.
    bool next(std::string_view end) {
        std::string_view bytes;
        if (!take_sized(rest_, bytes) || (!end.empty() && compare_short(bytes, end) >= 0))
            return false;
        term_ = Term(bytes);
        return take_sized(rest_, list_);
    }
    const Term& term() const { return term_; }
    void append_rows(std::vector<std::string_view>& rows) const {
        std::uint64_t number = 0, step = 0;
        for (std::string_view list = list_; take_varint(list, step);)
            rows.push_back(piece_->row(number += step));
    }
    /// For equal terms, the earlier piece comes first.
    static bool is_behind(const PieceReader* left, const PieceReader* right) {
        return left->term_ == right->term_ ? left->piece_ > right->piece_
                                           : right->term_ < left->term_;
    }

  private:
    const Piece* piece_;
    std::string_view rest_, list_;
    Term term_{{}};
};

// Small pieces stay in the processor's cache, and their numbers have 32 bits.
RunBuilder::RunBuilder(std::size_t memory, std::shared_ptr<SortedBatches> overflow,
                       std::size_t builders)
    : max_bytes_(std::min<std::size_t>(memory, 16u << 20)),
      overflow_(std::move(overflow)),
      max_piece_bytes_(overflow_ ? overflow_->memory_limit() / builders : SIZE_MAX) {}

std::size_t RunBuilder::memory_of(EvalContext& session, std::size_t builders) {
    return static_cast<std::size_t>(number_setting(session, "maintenance_work_mem")) / builders;
}

/// Includes the memory that sorting will need.
std::size_t RunBuilder::bytes() const {
    constexpr std::size_t kOfTerm = 112, kOfRow = 24, kOfPosting = 12;
    return arena_.bytes_reserved() + known_.size() * kOfTerm + rows_.size() * kOfRow +
           postings_.size() * kOfPosting;
}

Status RunBuilder::add(const TermList& terms, std::string_view row) {
    if (terms.size() == 0) return {};
    const auto row_at = static_cast<std::uint32_t>(rows_.size());
    rows_.push_back(arena_.copy(row));
    for (std::size_t i = 0; i < terms.size(); ++i) {
        Term term(terms[i]);
        auto found = known_.find(term);
        if (found == known_.end()) {
            term.bytes = arena_.copy(term.bytes);
            found =
                known_.emplace(term, KnownTerm{static_cast<std::uint32_t>(known_.size()), row_at})
                    .first;
        } else if (std::exchange(found->second.last_row, row_at) == row_at) {
            continue;
        }
        postings_.push_back({found->second.number, row_at});
        ++total_;
    }
    if (bytes() > max_bytes_) end_piece();
    return piece_bytes_ > max_piece_bytes_ ? spill_pieces() : Status();
}

void RunBuilder::add(RunBuilder&& other) {
    other.end_piece();
    std::ranges::move(other.pieces_, std::back_inserter(pieces_));
    total_ += other.total_;
}

/// Renumbers the rows in key order and reorders the postings to match. Usually they are already sorted.
void RunBuilder::sort_rows() {
    if (std::ranges::is_sorted(rows_)) return;
    std::vector<std::size_t> starts(rows_.size() + 1);
    for (const Posting& posting : postings_) ++starts[posting.row + 1];
    std::partial_sum(starts.begin(), starts.end(), starts.begin());
    std::vector<std::uint32_t> order(rows_.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::sort(order, {}, [&](std::uint32_t row) { return rows_[row]; });
    std::vector<Posting> postings;
    std::vector<std::string_view> rows;
    postings.reserve(postings_.size());
    for (std::uint32_t row : order) {
        for (std::size_t at = starts[row]; at < starts[row + 1]; ++at)
            postings.push_back({postings_[at].term, static_cast<std::uint32_t>(rows.size())});
        rows.push_back(rows_[row]);
    }
    postings_ = std::move(postings);
    rows_ = std::move(rows);
}

/// A counting sort by term.
void RunBuilder::end_piece() {
    if (postings_.empty()) return;
    stop_point();
    sort_rows();
    std::vector<std::pair<Term, std::uint32_t>> terms;
    terms.reserve(known_.size());
    for (const auto& [term, known] : known_) terms.emplace_back(term, known.number);
    std::sort(terms.begin(), terms.end(),
              [](const auto& left, const auto& right) { return left.first < right.first; });
    std::vector<std::uint32_t> places(terms.size());
    for (const Posting& posting : postings_) ++places[posting.term];
    std::uint32_t start = 0;
    for (const auto& [term, number] : terms) start += std::exchange(places[number], start);
    std::vector<std::uint32_t> rows(postings_.size());
    for (const Posting& posting : postings_) rows[places[posting.term]++] = posting.row;

    Piece& piece = pieces_.emplace_back(Piece{{}, {0}});
    for (std::string_view row : rows_)
        piece.starts.push_back(static_cast<std::uint32_t>((piece.rows += row).size()));
    std::string list;
    std::uint32_t at = 0;
    for (const auto& [term, number] : terms) {
        list.clear();
        for (std::uint32_t before = 0; at < places[number]; before = rows[at++])
            append_varint(list, rows[at] - before);
        if (piece.lists.size() >= (piece.samples.size() + 1) * kBytesPerSample)
            piece.samples.push_back(piece.lists.size());
        append_sized(piece.lists, term.bytes);
        append_sized(piece.lists, list);
    }
    piece.lists.shrink_to_fit();
    piece_bytes_ +=
        piece.lists.size() + piece.rows.size() + piece.starts.size() * sizeof(std::uint32_t);
    known_.clear();
    rows_.clear();
    postings_.clear();
    arena_.clear();
}

void RunBuilder::end_pieces() {
    end_piece();
    std::ranges::sort(pieces_, {}, [](const Piece& piece) { return piece.row(0); });
}

std::vector<std::string_view> RunBuilder::dividing_terms(std::size_t count) const {
    std::vector<std::string_view> samples, terms;
    for (const Piece& piece : pieces_)
        for (std::size_t at : piece.samples) samples.push_back(PieceReader::term_at(piece, at));
    std::ranges::sort(samples);
    for (std::size_t i = 1; i <= count && samples.size() > count; ++i)
        terms.push_back(samples[i * samples.size() / (count + 1)]);
    return terms;
}

Status RunBuilder::read(const Visitor& visit) {
    if (has_spilled()) return read_spilled(visit);
    end_pieces();
    return read({}, {}, visit);
}

Status RunBuilder::read(std::string_view first, std::string_view end, const Visitor& visit) const {
    constexpr std::size_t kRowsAtOnce = 16384;
    const bool overlap =
        std::ranges::adjacent_find(pieces_, [](const Piece& one, const Piece& next) {
            return one.row(one.starts.size() - 2) > next.row(0);
        }) != pieces_.end();
    std::vector<PieceReader> readers;
    readers.reserve(pieces_.size());
    for (const Piece& piece : pieces_) readers.emplace_back(piece, first);
    std::vector<PieceReader*> heap;
    for (PieceReader& reader : readers)
        if (reader.next(end)) heap.push_back(&reader);
    auto is_behind = [](auto* left, auto* right) { return PieceReader::is_behind(left, right); };
    std::make_heap(heap.begin(), heap.end(), is_behind);
    std::vector<std::string_view> rows;
    while (!heap.empty()) {
        stop_point();
        std::pop_heap(heap.begin(), heap.end(), is_behind);
        const Term term = heap.back()->term();
        heap.back()->append_rows(rows);
        if (heap.back()->next(end))
            std::push_heap(heap.begin(), heap.end(), is_behind);
        else
            heap.pop_back();
        const bool goes_on = !heap.empty() && heap[0]->term() == term;
        if (goes_on && (overlap || rows.size() < kRowsAtOnce)) continue;
        if (overlap)
            std::ranges::sort(rows,
                              [](auto left, auto right) { return compare_short(left, right) < 0; });
        TRY(visit(term.bytes, rows));
        rows.clear();
    }
    return {};
}

Status RunBuilder::write_run(IndexId storage, Timestamp exact_through, ExecContext& context,
                             const WorkerGroup& worker_group) {
    constexpr std::size_t kRangesPerThread = 8;
    const auto number = static_cast<std::uint64_t>(TRY(context.node.row_ids.next_row_ids(1)));
    if (has_spilled()) {
        TRY(write_spilled_run(PostingPart::run(storage, number), context));
        return put_run_entry(storage, number, exact_through, context.transaction);
    }
    end_pieces();
    std::vector<std::string_view> bounds =
        dividing_terms((worker_group.threads - 1) * kRangesPerThread);
    bounds.emplace(bounds.begin());
    bounds.emplace_back();
    std::vector<std::vector<PostingBlock>> ranges(bounds.size() - 1);
    TRY(worker_group.run(ranges.size(), [&](std::size_t range) -> Status {
        PostingBlockWriter writer;
        TRY(read(bounds[range], bounds[range + 1],
                 [&](std::string_view term, std::span<const std::string_view> rows) {
                     writer.add(term, rows);
                     return Status();
                 }));
        ranges[range] = writer.finish();
        return {};
    }));
    pieces_.clear();
    for (std::vector<PostingBlock>& blocks : ranges)
        TRY(put_blocks(PostingPart::run(storage, number), std::move(blocks), context));
    return put_run_entry(storage, number, exact_through, context.transaction);
}

Status RunBuilder::write_tail(IndexId storage, Transaction& transaction) {
    TailWriter tail(storage, transaction);
    return read([&](std::string_view term, std::span<const std::string_view> rows) -> Status {
        for (std::string_view row : rows) TRY(tail.add(term, row));
        return {};
    });
}

}  // namespace aerolith
