#include "executor/inverted/posting_block.h"

#include <algorithm>
#include <bit>
#include <numeric>

#include "common/byte_numbers.h"
#include "common/bytes.h"
#include "common/short_bytes.h"
#include "common/vectorised.h"

namespace aerolith {
namespace {

constexpr std::size_t kPostingBlockBytes = 1024, kPostingBlockRows = 2048;
/// Size limits of a pack. The high parts sum to less than twice their count, and each adds a terminating one.
constexpr std::size_t kMaxLowBytes = kRowsOfPack * 4, kMaxHighBytes = kRowsOfPack * 3 / 8;

/// Returns the offset of the trailing bytes that are treated as a number.
std::size_t row_number_start(std::string_view row) {
    return row.size() - std::min<std::size_t>(row.size(), 7);
}

[[gnu::always_inline]] inline std::uint64_t row_number(std::string_view row) {
    if (row.size() >= 8) return load_big<std::uint64_t>(row.end() - 8) << 8 >> 8;
    return number_of_bytes(row);
}

/// Adds to the trailing number, propagating the carry from the last byte.
[[gnu::always_inline]] inline void add_to_row_number(std::string& row, std::int64_t difference) {
    if (row.size() >= 8) {
        constexpr std::uint64_t kNumber = UINT64_MAX >> 8;
        char* last = row.data() + row.size() - 8;
        const auto before = load_big<std::uint64_t>(last);
        const std::uint64_t sum = before + static_cast<std::uint64_t>(difference);
        return store_little(last, byte_swap((before & ~kNumber) | (sum & kNumber)));
    }
    const std::size_t start = row_number_start(row);
    for (std::size_t at = row.size(); difference != 0 && at > start; difference >>= 8) {
        difference += static_cast<unsigned char>(row[--at]);
        row[at] = static_cast<char>(difference);
    }
}

std::size_t shared_bytes(std::string_view left, std::string_view right) {
    return static_cast<std::size_t>(std::ranges::mismatch(left, right).in1 - left.begin());
}

[[gnu::always_inline]] inline bool differ_in_number(std::string_view left, std::string_view right) {
    const std::size_t start = row_number_start(left);
    return left.size() == right.size() &&
           compare_short({left.data(), start}, {right.data(), start}) == 0;
}

void append_posted_row(std::string& out, std::string_view before, std::string_view row) {
    if (differ_in_number(before, row)) {
        const std::uint64_t from = row_number(before), to = row_number(row);
        return append_varint(out, (to >= from ? (to - from) << 1 : ((from - to) << 1) - 1) << 1);
    }
    const std::size_t shared = shared_bytes(before, row);
    append_varint(out, shared << 1 | 1);
    append_sized(out, row.substr(shared));
}

/// Truncates `text` to `shared` bytes and appends the length-prefixed string that follows in `in`.
bool take_rest(std::string_view& in, std::uint64_t shared, std::string& text) {
    std::string_view rest;
    if (shared > text.size() || !take_sized(in, rest)) return false;
    text.resize(shared);
    text += rest;
    return true;
}

/// Writes `before` plus the running sum of the steps to `out`. Returns the length of the high parts in bits, or 0 if
/// they are not terminated.
VECTORISED std::size_t decode_pack(const char* lows, std::size_t count, std::size_t bits,
                                   std::uint64_t least, std::uint64_t before,
                                   std::uint64_t* __restrict out) {
    const char* highs = lows + (count * bits + 7) / 8;
    // The position of the n-th one bit, minus n, is the sum of the high parts so far.
    const std::uint64_t unit = std::uint64_t{1} << bits, each = least - unit;
    std::uint64_t sum = before + unit;
    for (std::size_t word = 0, bit = 0; word < kMaxHighBytes; word += 8, sum += 64 * unit) {
        auto ones = load_little<std::uint64_t>(highs + word);
        const std::size_t here = std::min<std::size_t>(count, std::popcount(ones));
        std::uint64_t place = 0;
        if (bits == 0) {
#pragma GCC unroll 4
            for (std::size_t i = 0; i < here; ++i, ones &= ones - 1)
                out[i] = (sum += each) + (place = __builtin_ctzll(ones));
        } else {
            for (std::size_t i = 0; i < here; ++i, ones &= ones - 1, bit += bits) {
                sum += each + (load_little<std::uint64_t>(lows + bit / 8) >> bit % 8 & (unit - 1));
                out[i] = sum + ((place = __builtin_ctzll(ones)) << bits);
            }
        }
        out += here;
        if ((count -= here) == 0) return word * 8 + place + 1;
    }
    return 0;
}

}  // namespace

Error corrupt_postings() {
    return Error(SqlState::kIndexCorrupted, "inverted index contains a corrupt entry")
        .hint("Please REINDEX it.");
}

void PostingBlockWriter::add(std::string_view term, std::span<const std::string_view> rows) {
    if (term != term_) end_group();
    while (!rows.empty()) {
        if (is_full()) end_block();
        if (block_.empty()) {
            first_row_ = rows[0];
            append_sized(block_, first_row_);
        }
        std::string_view before = row_;
        if (group_.empty()) {
            const std::size_t shared = shared_bytes(term_, term);
            append_varint(block_, shared);
            append_sized(block_, term.substr(shared));
            term_ = term;
            before = first_row_;
        }
        do {
            add_row(before, rows[0]);
            before = rows[0];
            rows = rows.subspan(1);
        } while (!rows.empty() && !is_full());
        row_ = before;
    }
}

bool PostingBlockWriter::is_full() const {
    return block_.size() + group_.size() >= kPostingBlockBytes || rows_ >= kPostingBlockRows;
}

void PostingBlockWriter::add_row(std::string_view before, std::string_view row) {
    ++rows_;
    if (!group_.empty() && differ_in_number(before, row)) {
        const std::uint64_t step = row_number(row) - row_number(before);
        if (step <= UINT32_MAX) {
            steps_.push_back(static_cast<std::uint32_t>(step));
            if (steps_.size() == kRowsOfPack) end_pack();
            return;
        }
    }
    end_pack();
    append_posted_row(group_, before, row);
}

void PostingBlockWriter::end_pack() {
    constexpr std::size_t kWorthPacking = 6;
    if (steps_.size() < kWorthPacking) {
        for (const std::uint64_t step : steps_) append_varint(group_, step << 2);
        return steps_.clear();
    }
    const std::uint32_t least = std::ranges::min(steps_);
    const std::uint64_t mean =
        std::accumulate(steps_.begin(), steps_.end(), std::uint64_t{0}) / steps_.size() - least;
    const auto bits = static_cast<std::size_t>(std::bit_width(mean / 2));
    group_ += {'\0', static_cast<char>(steps_.size()), static_cast<char>(bits)};
    append_varint(group_, least);
    char lows[kMaxLowBytes + 8], highs[kMaxHighBytes] = {};
    std::uint64_t begun = 0;
    std::size_t low_bit = 0, high_bit = 0;
    for (const std::uint64_t step : steps_) {
        const std::uint64_t high = (step - least) >> bits, low = step - least - (high << bits);
        store_little(lows + low_bit / 8, begun |= low << low_bit % 8);
        begun >>= (low_bit % 8 + bits) / 8 * 8;
        low_bit += bits;
        high_bit += high;
        highs[high_bit / 8] |= static_cast<char>(1 << high_bit % 8);
        ++high_bit;
    }
    group_.append(lows, (low_bit + 7) / 8).append(highs, (high_bit + 7) / 8);
    steps_.clear();
}

void PostingBlockWriter::end_group() {
    end_pack();
    if (!group_.empty()) append_sized(block_, group_);
    group_.clear();
}

void PostingBlockWriter::end_block() {
    end_group();
    if (!block_.empty()) blocks_.push_back({term_ + row_, block_});
    block_.clear();
    term_.clear();
    rows_ = 0;
}

std::vector<PostingBlock> PostingBlockWriter::finish() {
    end_block();
    return std::exchange(blocks_, {});
}

void PostingBlockReader::open(std::string_view block) {
    rest_ = block;
    rows_ = {};
    term_.clear();
    is_single_ = false;
    step_at_ = step_count_ = 0;
    if (!take_sized(rest_, first_row_)) fail();
}

void PostingBlockReader::open_single(std::string_view term, std::string_view row) {
    rest_ = rows_ = {};
    term_ = term;
    first_row_ = row;
    is_single_ = true;
}

bool PostingBlockReader::fail() {
    is_corrupt_ = true;
    rest_ = rows_ = {};
    step_at_ = step_count_;
    return false;
}

bool PostingBlockReader::next_term() {
    is_at_first_row_ = true;
    step_at_ = step_count_ = 0;
    if (std::exchange(is_single_, false)) {
        rows_ = std::string_view("\0", 1);
        return true;
    }
    rows_ = {};
    if (rest_.empty()) return false;
    std::uint64_t shared = 0;
    return (take_varint(rest_, shared) && take_rest(rest_, shared, term_) &&
            take_sized(rest_, rows_)) ||
           fail();
}

std::size_t PostingBlockReader::unpack(std::uint64_t before, std::uint64_t* out) {
    if (rows_.size() < 3) return fail();
    const std::size_t count = static_cast<unsigned char>(rows_[1]),
                      bits = static_cast<unsigned char>(rows_[2]), bytes = (count * bits + 7) / 8;
    std::uint64_t least = 0;
    rows_.remove_prefix(3);
    if (count == 0 || count > kRowsOfPack || bits > 32 || !take_varint(rows_, least) ||
        bytes > rows_.size())
        return fail();
    // Eight bytes are read at a time.
    char padded[kMaxLowBytes + kMaxHighBytes];
    const char* lows = rows_.data();
    if (bytes + kMaxHighBytes > rows_.size()) {
        std::fill_n(std::copy_n(lows, rows_.size(), padded), bytes + kMaxHighBytes - rows_.size(),
                    '\0');
        lows = padded;
    }
    const std::size_t high_bit =
        decode_pack(lows, count, bits, static_cast<std::uint32_t>(least), before, out);
    if (high_bit == 0) return fail();
    rows_.remove_prefix(bytes + (high_bit + 7) / 8);
    return count;
}

void PostingBlockReader::step_to(std::size_t row) {
    add_to_row_number(row_, static_cast<std::int64_t>(sums_[row] - sums_[step_at_]));
    step_at_ = row;
}

bool PostingBlockReader::next_row() {
    if (step_at_ == step_count_ && !is_at_first_row_ && rows_.starts_with('\0')) {
        step_count_ = unpack(sums_[0] = 0, &sums_[1]);
        step_at_ = 0;
        if (step_count_ == 0) return false;
    }
    if (step_at_ < step_count_) {
        step_to(step_at_ + 1);
        return true;
    }
    if (rows_.empty()) return false;
    if (std::exchange(is_at_first_row_, false)) row_ = first_row_;
    std::uint64_t code = 0;
    if (!take_varint(rows_, code)) return fail();
    if (code & 1) return take_rest(rows_, code >> 1, row_) || fail();
    const auto half = static_cast<std::int64_t>(code >> 2);
    add_to_row_number(row_, code & 2 ? -half - 1 : half);
    return true;
}

void PostingBlockReader::append_numbers(std::size_t width, std::vector<std::uint64_t>& out) {
    while (next_row() && (row_.size() == width || fail())) {
        const std::uint64_t first = number_of_bytes(row_);
        out.push_back(first);
        if (!rows_.starts_with('\0')) continue;
        do {
            std::uint64_t numbers[8 * kRowsOfPack], last = out.back();
            std::size_t count = 0;
            while (count + kRowsOfPack <= std::size(numbers) && rows_.starts_with('\0')) {
                count += unpack(last, numbers + count);
                if (is_corrupt_) return;
                last = numbers[count - 1];
            }
            out.insert(out.end(), numbers, numbers + count);
        } while (rows_.starts_with('\0'));
        add_to_row_number(row_, static_cast<std::int64_t>(out.back() - first));
    }
}

bool PostingBlockReader::next_row_from(std::string_view row) {
    while (next_row()) {
        if (compare_short(row_, row) >= 0) return true;
        if (step_at_ == step_count_ || !differ_in_number(row_, row)) continue;
        const std::uint64_t wanted = sums_[step_at_] + row_number(row) - row_number(row_);
        std::size_t last_below = step_at_;
        while (last_below < step_count_ && sums_[last_below + 1] < wanted) ++last_below;
        step_to(last_below);
    }
    return false;
}

}  // namespace aerolith
