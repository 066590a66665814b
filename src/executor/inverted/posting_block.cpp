#include "executor/inverted/posting_block.h"

#include <algorithm>

#include "common/byte_numbers.h"
#include "common/bytes.h"
#include "common/short_bytes.h"

namespace aerolith {
namespace {

constexpr std::size_t kPostingBlockBytes = 1024;

/// Where the bytes begin that are taken for a number.
std::size_t row_number_start(std::string_view row) {
    return row.size() - std::min<std::size_t>(row.size(), 7);
}

[[gnu::always_inline]] inline std::uint64_t row_number(std::string_view row) {
    if (row.size() >= 8) return load_big<std::uint64_t>(row.end() - 8) << 8 >> 8;
    return number_of_bytes(row);
}

/// Carries from the last byte on, as far as there is something to carry.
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

/// Keeps so many bytes of the text, and appends those that follow in the input.
bool take_rest(std::string_view& in, std::uint64_t shared, std::string& text) {
    std::string_view rest;
    if (shared > text.size() || !take_sized(in, rest)) return false;
    text.resize(shared);
    text += rest;
    return true;
}

}  // namespace

Error damaged_postings() {
    return Error(SqlState::kIndexCorrupted, "entry of an inverted index is damaged")
        .hint("Please REINDEX it.");
}

void PostingBlockWriter::add(std::string_view term, std::span<const std::string_view> rows) {
    if (term != term_) end_group();
    while (!rows.empty()) {
        if (block_.size() + group_.size() >= kPostingBlockBytes) end_block();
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
            append_posted_row(group_, before, rows[0]);
            before = rows[0];
            rows = rows.subspan(1);
        } while (!rows.empty() && block_.size() + group_.size() < kPostingBlockBytes);
        row_ = before;
    }
}

bool PostingBlockWriter::add_unless_last(std::string_view term, std::string_view row) {
    if (row == row_ && term == term_) return false;
    add(term, {&row, 1});
    return true;
}

void PostingBlockWriter::end_group() {
    if (!group_.empty()) append_sized(block_, group_);
    group_.clear();
}

void PostingBlockWriter::end_block() {
    end_group();
    if (!block_.empty()) blocks_.push_back({term_ + row_, block_});
    block_.clear();
    term_.clear();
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
    if (!take_sized(rest_, first_row_)) fail();
}

void PostingBlockReader::open_single(std::string_view term, std::string_view row) {
    rest_ = rows_ = {};
    term_ = term;
    first_row_ = row;
    is_single_ = true;
}

bool PostingBlockReader::fail() {
    is_damaged_ = true;
    rest_ = rows_ = {};
    return false;
}

bool PostingBlockReader::next_term() {
    is_at_first_row_ = true;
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

bool PostingBlockReader::next_row() {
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
    std::size_t size = out.size();
    out.resize(size + rows_.size());
    while (next_row() && (row_.size() == width || fail())) {
        const std::uint64_t first = number_of_bytes(row_);
        std::uint64_t number = out[size++] = first;
        // Short steps forward are only added up, without a guess at how many bytes each has.
        const auto* at = reinterpret_cast<const unsigned char*>(rows_.data());
        const auto* const end = at + rows_.size();
        for (std::uint64_t* const numbers = out.data(); end - at >= 2;) {
            const unsigned more = at[0] >> 7, high = at[1] & -more;
            if ((at[0] & 3) | (high & 0x80)) break;
            numbers[size++] = number += (at[0] & 0x7Fu) >> 2 | high << 5;
            at += 1 + more;
        }
        rows_.remove_prefix(rows_.size() - static_cast<std::size_t>(end - at));
        add_to_row_number(row_, static_cast<std::int64_t>(number - first));
    }
    out.resize(size);
}

bool PostingBlockReader::next_row_from(std::string_view row) {
    while (next_row()) {
        if (compare_short(row_, row) >= 0) return true;
        if (!differ_in_number(row_, row)) continue;
        // Rows on the way are only added up.
        const std::uint64_t distance = row_number(row) - row_number(row_);
        std::uint64_t passed = 0, code = 0;
        std::string_view unread = rows_;
        for (std::string_view rest = unread; take_varint(rest, code); unread = rest) {
            if ((code & 3) != 0 || passed + (code >> 2) >= distance) break;
            passed += code >> 2;
        }
        rows_ = unread;
        add_to_row_number(row_, static_cast<std::int64_t>(passed));
    }
    return false;
}

}  // namespace aerolith
