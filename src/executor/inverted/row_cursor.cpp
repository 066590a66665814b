#include "executor/inverted/row_cursor.h"

#include "common/arena.h"
#include "executor/inverted/posting_reader.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

/// Of one term in one part.
class TermRows final : public RowCursor {
  public:
    TermRows(const PostingPart& part, std::string_view term, ExecContext& context)
        : reader_(part, term, context) {}

    Result<bool> seek(std::string_view row) override {
        if (!row_.empty() && row_ >= row) return true;
        if (!TRY(reader_.next_from(row))) return false;
        row_ = reader_.row();
        return true;
    }

  private:
    PostingReader reader_;
};

class GatheredRows final : public RowCursor {
  public:
    /// Of all terms that begin so. false: they need more than `room` bytes; else it has less then.
    Result<bool> gather(std::string_view prefix, const PostingParts& index, std::size_t& room,
                        ExecContext& context) {
        std::size_t bytes = 0;
        for (const PostingPart& part : index.parts) {
            for (PostingReader postings(part, prefix, context); TRY(postings.next());) {
                bytes += postings.row().size() + sizeof(std::string_view);
                if (bytes > room) return false;
                rows_.push_back(arena_.copy(postings.row()));
            }
        }
        room -= bytes;
        if (!std::ranges::is_sorted(rows_)) std::ranges::sort(rows_);
        return true;
    }

    Result<bool> seek(std::string_view row) override {
        while (at_ < rows_.size() && rows_[at_] < row) ++at_;
        if (at_ == rows_.size()) return false;
        row_ = rows_[at_];
        return true;
    }

  private:
    Arena arena_{1024};
    std::vector<std::string_view> rows_;
    std::size_t at_ = 0;
};

/// Each skips to where another has come, until all stand at the same row.
class CommonRows final : public RowCursor {
  public:
    explicit CommonRows(std::vector<RowCursorPtr> parts) : parts_(std::move(parts)) {}

    Result<bool> seek(std::string_view row) override {
        if (!target_.empty() && target_ >= row) return true;
        target_ = row;
        for (std::size_t at = 0; at < parts_.size();) {
            if (!TRY(parts_[at]->seek(target_))) return false;
            if (parts_[at]->row() == target_) {
                ++at;
                continue;
            }
            target_ = parts_[at]->row();
            // Who was able to skip is asked first from now on: it tends to be the rarest.
            std::swap(parts_[0], parts_[at]);
            at = 1;
        }
        row_ = target_;
        return true;
    }

  private:
    std::vector<RowCursorPtr> parts_;
    std::string target_;
};

class UnitedRows final : public RowCursor {
  public:
    explicit UnitedRows(std::vector<RowCursorPtr> parts) : heap_(std::move(parts)) {}

    Result<bool> seek(std::string_view row) override {
        auto is_behind = [](const RowCursorPtr& left, const RowCursorPtr& right) {
            return left->row() > right->row();
        };
        // Those that have not begun stand at an empty row, before all.
        while (!heap_.empty() && (heap_[0]->row() < row || heap_[0]->row().empty())) {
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

struct CursorMaker {
    template <class Joined>
    static RowCursorPtr joined(std::vector<RowCursorPtr> parts) {
        if (parts.size() == 1) return std::move(parts[0]);
        return std::make_unique<Joined>(std::move(parts));
    }

    Result<RowCursorPtr> make(const TermQuery& query) {
        TRY(check_stack_depth());
        using Kind = TermQuery::Kind;
        std::vector<RowCursorPtr> parts;
        if (query.kind == Kind::kPrefix) {
            auto rows = std::make_unique<GatheredRows>();
            if (TRY(rows->gather(query.term, index, room, context)))
                return RowCursorPtr(std::move(rows));
            is_whole = false;
            return RowCursorPtr();
        }
        if (query.kind == Kind::kTerm) {
            for (const PostingPart& part : index.parts)
                parts.push_back(std::make_unique<TermRows>(part, query.term, context));
        }
        for (const TermQuery& part : query.parts) {
            if (RowCursorPtr rows = TRY(make(part)))
                parts.push_back(std::move(rows));
            else if (query.kind == Kind::kOr)
                return RowCursorPtr();
        }
        if (query.kind != Kind::kAnd) return joined<UnitedRows>(std::move(parts));
        return parts.empty() ? RowCursorPtr() : joined<CommonRows>(std::move(parts));
    }

    const PostingParts& index;
    ExecContext& context;
    std::size_t room = context.work_mem_bytes;
    bool is_whole = true;
};

}  // namespace

Result<RowCursorPtr> open_row_cursor(TermQuery& query, const PostingParts& index,
                                     ExecContext& context) {
    CursorMaker maker{index, context};
    RowCursorPtr rows = TRY(maker.make(query));
    query.is_exact &= maker.is_whole;
    return rows;
}

}  // namespace aerolith
