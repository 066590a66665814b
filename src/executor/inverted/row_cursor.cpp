#include "executor/inverted/row_cursor.h"

#include "common/bytes.h"
#include "common/short_bytes.h"
#include "common/stop_point.h"

namespace aerolith {
namespace {

/// Leapfrog intersection: each cursor seeks to the position of another until all are at the same row.
class IntersectionCursor final : public RowCursor {
  public:
    explicit IntersectionCursor(std::vector<RowCursorPtr> parts) : parts_(std::move(parts)) {}

    Result<bool> seek(std::string_view row) override {
        if (!row_.empty() && compare_short(row_, row) >= 0) return true;
        if (!TRY(parts_[0]->seek(row))) return false;
        for (std::size_t at = 1; at < parts_.size();) {
            if (!TRY(parts_[at]->seek(parts_[0]->row()))) return false;
            if (compare_short(parts_[at]->row(), parts_[0]->row()) == 0) {
                ++at;
                continue;
            }
            // The cursor that skipped ahead goes first from now on: it tends to be the most selective.
            std::swap(parts_[0], parts_[at]);
            at = 1;
        }
        row_ = parts_[0]->row();
        return true;
    }

  private:
    std::vector<RowCursorPtr> parts_;
};

class UnionCursor final : public RowCursor {
  public:
    explicit UnionCursor(std::vector<RowCursorPtr> parts) : heap_(std::move(parts)) {}

    Result<bool> seek(std::string_view row) override {
        if (heap_.size() == 1) {
            Result<bool> found = heap_[0]->seek(row);
            row_ = heap_[0]->row();
            return found;
        }
        auto is_behind = [](const RowCursorPtr& left, const RowCursorPtr& right) {
            return compare_short(left->row(), right->row()) > 0;
        };
        // Cursors that have not started have an empty row, which sorts first.
        while (!heap_.empty() &&
               (heap_[0]->row().empty() || compare_short(heap_[0]->row(), row) < 0)) {
            std::ranges::pop_heap(heap_, is_behind);
            if (TRY(heap_.back()->seek(row)))
                std::ranges::push_heap(heap_, is_behind);
            else
                heap_.pop_back();
        }
        if (heap_.empty()) return false;
        row_ = heap_[0]->row();
        return true;
    }

  private:
    std::vector<RowCursorPtr> heap_;
};

/// With the cursors sorted by position, no row before that of the n-th cursor can be matched by n of them.
class QuorumRows final : public RowCursor {
  public:
    QuorumRows(std::size_t minimum, std::vector<RowCursorPtr> parts)
        : minimum_(minimum), parts_(std::move(parts)) {}

    Result<bool> seek(std::string_view row) override {
        if (!row_.empty() && compare_short(row_, row) >= 0) return true;
        const auto is_before = [](const RowCursorPtr& left, const RowCursorPtr& right) {
            return compare_short(left->row(), right->row()) < 0;
        };
        for (target_ = row;;) {
            stop_point();
            std::size_t at_target = 0;
            for (RowCursorPtr& part : parts_) {
                if (TRY(part->seek(target_)))
                    at_target += part->row() == target_;
                else
                    part.reset();
            }
            std::erase(parts_, nullptr);
            if (parts_.size() < minimum_) return false;
            if (at_target >= minimum_) break;
            const auto nth = parts_.begin() + static_cast<std::ptrdiff_t>(minimum_ - 1);
            std::ranges::nth_element(parts_, nth, is_before);
            target_ = (*nth)->row();
        }
        row_ = target_;
        return true;
    }

  private:
    const std::size_t minimum_;
    std::vector<RowCursorPtr> parts_;
    std::string target_;
};

}  // namespace

void RowKeys::clear() {
    bytes_.clear();
    ends_.clear();
}

void RowKeys::add(std::string_view row) {
    (bytes_ += prefix_) += row;
    ends_.push_back(bytes_.size());
}

void RowKeys::add(std::span<const std::uint64_t> rows, std::size_t width) {
    const auto prefix = load_little<std::uint32_t>(prefix_.data());
    std::size_t end = bytes_.size();
    // Each row is stored as eight bytes. The next key overwrites the excess.
    bytes_.resize(end + rows.size() * (sizeof prefix + width) + 8);
    for (char* bytes = bytes_.data(); const std::uint64_t row : rows) {
        store_little(bytes + end, prefix);
        store_little(bytes + end + sizeof prefix, byte_swap(row << (64 - 8 * width)));
        ends_.push_back(end += sizeof prefix + width);
    }
    bytes_.resize(end);
}

std::span<const std::string_view> RowKeys::keys() {
    keys_.clear();
    for (std::size_t begin = 0; std::size_t end : ends_)
        keys_.emplace_back(bytes_.data() + std::exchange(begin, end), bytes_.data() + end);
    return keys_;
}

Result<bool> RowCursor::read(std::string& position, std::optional<std::string_view> end,
                             std::size_t most, RowKeys& out) {
    while (out.size() < most) {
        if (!TRY(seek(position))) return false;
        if (end && compare_short(row_, *end) >= 0) break;
        out.add(row_);
        // The smallest key greater than row_.
        position.resize(row_.size() + 1);
        position[row_.copy(position.data(), row_.size())] = '\0';
    }
    return true;
}

RowCursorPtr intersect_cursors(std::vector<RowCursorPtr> parts) {
    std::erase(parts, nullptr);
    if (parts.size() > 1) return std::make_unique<IntersectionCursor>(std::move(parts));
    return parts.empty() ? nullptr : std::move(parts[0]);
}

RowCursorPtr union_cursors(std::vector<RowCursorPtr> parts) {
    if (std::count(parts.begin(), parts.end(), nullptr) > 0) return nullptr;
    if (parts.size() == 1) return std::move(parts[0]);
    return std::make_unique<UnionCursor>(std::move(parts));
}

RowCursorPtr rows_of_at_least(std::size_t minimum, std::vector<RowCursorPtr> parts) {
    return std::make_unique<QuorumRows>(minimum, std::move(parts));
}

bool SortedRowBuffer::add(std::string_view row, std::size_t& room) {
    const std::size_t bytes = row.size() + sizeof(std::string_view);
    if (bytes > room) return false;
    room -= bytes;
    rows_.push_back(arena_.copy(row));
    return true;
}

Result<bool> SortedRowBuffer::seek(std::string_view row) {
    WorkCounter work;
    auto is_before = [&](std::string_view left, std::string_view right) {
        work.add();
        return compare_short(left, right) < 0;
    };
    if (!std::exchange(is_sorted_, true) && !std::ranges::is_sorted(rows_, std::ref(is_before)))
        std::ranges::sort(rows_, std::ref(is_before));
    while (at_ < rows_.size() && is_before(rows_[at_], row)) ++at_;
    if (at_ == rows_.size()) return false;
    row_ = rows_[at_];
    return true;
}

}  // namespace aerolith
