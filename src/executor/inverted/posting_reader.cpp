#include "executor/inverted/posting_reader.h"
#include "common/short_bytes.h"
#include "executor/inverted/pending_list.h"
#include "executor/inverted/prefetched_postings.h"

namespace aerolith {

Result<bool> PostingReader::next_from(std::string_view row) {
    // A block is keyed by its last posting, so a block that ends before `row` can be skipped.
    if (is_in_term_ && !last_row_.empty() && compare_short(last_row_, row) < 0) {
        is_in_term_ = false;
        if (!TRY(open_block(row))) return false;
    }
    for (;;) {
        if (is_in_term_ && block_.next_row_from(row)) return true;
        is_in_term_ = false;
        if (block_.next_term()) {
            const int order = block_.term().substr(0, term_.size()).compare(term_);
            if (order > 0) return false;
            is_in_term_ = order == 0;
            continue;
        }
        TRY(block_.status());
        if (!TRY(open_block(row))) return false;
    }
}

Result<bool> PostingReader::next_numbers(std::string_view row, std::vector<std::uint64_t>& out) {
    for (const std::size_t before = out.size();;) {
        while (block_.next_term() && block_.term() <= term_)
            if (block_.term() == term_) block_.append_numbers(row.size(), out);
        TRY(block_.status());
        const bool has_some = out.size() > before;
        if (has_some && !(part_.is_tail && at_ < batch_.size())) return true;
        if ((at_ > 0 && last_row_.empty()) || !TRY(open_block(row))) return has_some;
    }
}

Result<bool> PostingReader::next_term() {
    const std::string behind = prefix_end(term());
    if (!behind.starts_with(term_)) return false;
    for (;;) {
        while (block_.next_term()) {
            if (block_.term() < behind) continue;
            is_in_term_ = block_.term().starts_with(term_);
            return is_in_term_ ? next() : Result<bool>(false);
        }
        TRY(block_.status());
        if (!TRY(open_block(std::string_view(behind).substr(term_.size())))) return false;
    }
}

/// Opens the next block that does not end before `row`.
Result<bool> PostingReader::open_block(std::string_view row) {
    ((wanted_ = part_.prefix) += term_) += row;
    while (at_ < batch_.size() && batch_.key(at_) < wanted_) ++at_;
    if (at_ == batch_.size()) {
        if (is_last_batch_) return false;
        TRY(fetch(at_ == 0 ? wanted_
                           : std::max(wanted_, KeySpan::of_key(batch_.key(at_ - 1)).end)));
        if (at_ == batch_.size()) return false;
    }
    const std::string_view posting = batch_.key(at_).substr(part_.prefix.size());
    std::string_view value = batch_.value(at_);
    ++at_, ++used_;
    last_row_ = posting.starts_with(term_) ? posting.substr(term_.size()) : std::string_view();
    if (!part_.is_tail) {
        block_.open(value);
        return true;
    }
    std::uint64_t size = 0;
    if (!take_varint(value, size) || size > posting.size()) return corrupt_postings();
    block_.open_single(posting.substr(0, posting.size() - size),
                       posting.substr(posting.size() - size));
    return true;
}

Status PostingReader::fetch(const std::string& start) {
    TRY(context_.eval.check_interrupts());
    if (part_.pending) {
        part_.pending->find(term_, batch_);
        is_last_batch_ = true;
        while (at_ < batch_.size() && batch_.key(at_) < start) ++at_;
        return {};
    }
    const std::size_t most = part_.is_tail ? std::clamp<std::size_t>(used_ * 4, 32, 1024)
                                           : std::clamp<std::size_t>(used_ * 8, 1, 64);
    at_ = used_ = 0;
    const std::string behind_term = prefix_end(part_.prefix + std::string(term_));
    if (part_.is_tail) return read({start, behind_term}, most);
    // The last block of a term may be keyed by a later term. Read only that one block beyond the term.
    if (most > 1 && start < behind_term && !has_passed_term_) {
        TRY(read({start, behind_term}, most));
        has_passed_term_ = std::exchange(is_last_batch_, false);
        if (!batch_.empty()) return {};
    }
    KeySpan rest{has_passed_term_ ? std::max(start, behind_term) : start, prefix_end(part_.prefix)};
    if (rest.start < rest.end) return read(std::move(rest), 1);
    batch_.clear();
    is_last_batch_ = true;
    return {};
}

Status PostingReader::read(KeySpan keys, std::size_t most) {
    if (part_.prefetched && part_.prefetched->read(keys, most, batch_, is_last_batch_)) return {};
    auto cursor = TRY(context_.scan(std::move(keys)));
    TRY(cursor->next(batch_, most));
    is_last_batch_ = batch_.empty();
    if (is_last_batch_ || batch_.size() == most) return {};
    // Only an empty batch signals the end, and it makes SERIALIZABLE record the rest of the range as read.
    KeyValueBatch behind;
    TRY(cursor->next(behind, 1));
    is_last_batch_ = behind.empty();
    return {};
}

}  // namespace aerolith
