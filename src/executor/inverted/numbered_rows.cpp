#include "executor/inverted/numbered_rows.h"

#include "common/byte_numbers.h"
#include "executor/inverted/posting_reader.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

using Numbers = std::span<const std::uint64_t>;

/// Galloping lower bound, fast when the result is near the front.
Numbers::iterator first_from(Numbers numbers, std::uint64_t least) {
    std::size_t step = 16;
    for (; step < numbers.size() && numbers[step] < least; step *= 2)
        numbers = numbers.subspan(step);
    if (numbers.empty()) return numbers.end();
    // Branch-free, because the comparisons are unpredictable.
    auto first = numbers.begin();
    for (auto left = static_cast<std::ptrdiff_t>(std::min(step, numbers.size())); left > 1;
         left -= left / 2)
        first += first[left / 2] < least ? left / 2 : 0;
    return first + (*first < least);
}

/// Limits the work that a union or intersection does at once, because the caller may need only a few rows.
Numbers some_of(Numbers numbers) {
    return numbers.first(std::min<std::size_t>(numbers.size(), 1024));
}

std::optional<std::uint64_t> number_behind(std::uint64_t number) {
    return number < UINT64_MAX ? std::optional(number + 1) : std::nullopt;
}

/// An ascending list of row numbers, read in batches.
class NumberList {
  public:
    virtual ~NumberList() = default;

    /// Returns the next numbers >= `least`, valid until the next call, or an empty span at the end. Never moves
    /// backward.
    Result<Numbers> from(std::uint64_t least) {
        while (!has_ended_ && (rest_.empty() || rest_.back() < least)) {
            numbers_.clear();
            rest_ = {};
            has_ended_ = !TRY(fill(least));
            if (!has_ended_ && rest_.empty()) rest_ = numbers_;
        }
        return rest_ = {first_from(rest_, least), rest_.end()};
    }

  protected:
    /// Appends zero or more new numbers to `numbers_`, or points `rest_` at another list's numbers. Returns false if
    /// there are no numbers >= `least`.
    virtual Result<bool> fill(std::uint64_t least) = 0;
    std::vector<std::uint64_t> numbers_;
    Numbers rest_;

  private:
    bool has_ended_ = false;
};
using NumberListPtr = std::unique_ptr<NumberList>;

/// Converts between row numbers and row keys, which are their last `width` big-endian bytes.
class RowBytes {
  public:
    explicit RowBytes(std::size_t width) : width_(width) {}
    std::size_t width() const { return width_; }
    std::uint64_t greatest() const { return UINT64_MAX >> (64 - 8 * width_); }
    /// The result is valid until the next call.
    std::string_view of(std::uint64_t number) {
        store_little(bytes_, byte_swap(number));
        return {bytes_ + 8 - width_, width_};
    }
    /// Returns the smallest number whose key is >= `bound`, or nullopt if there is none.
    std::optional<std::uint64_t> first_from(std::string_view bound) const {
        if (bound.empty()) return 0;
        const std::uint64_t number = number_of_bytes(bound.substr(0, width_));
        if (bound.size() <= width_) return number << 8 * (width_ - bound.size());
        return number < greatest() ? std::optional(number + 1) : std::nullopt;
    }

  private:
    char bytes_[8];
    const std::size_t width_;
};

class TermNumbers final : public NumberList {
  public:
    TermNumbers(const PostingPart& part, std::string_view term, std::size_t width,
                ExecContext& context)
        : reader_(part, term, context), row_(width) {}

  private:
    Result<bool> fill(std::uint64_t least) override {
        if (least > row_.greatest()) return false;
        return reader_.next_numbers(row_.of(least), numbers_);
    }

    PostingReader reader_;
    RowBytes row_;
};

class KnownNumbers final : public NumberList {
  public:
    explicit KnownNumbers(Numbers all) { rest_ = all; }

  private:
    Result<bool> fill(std::uint64_t) override { return false; }
};

/// The union of two lists. Each step merges up to the point to which both have been read.
class UnionList final : public NumberList {
  public:
    UnionList(NumberListPtr left, NumberListPtr right)
        : left_(std::move(left)), right_(std::move(right)) {}

  private:
    Result<bool> fill(std::uint64_t least) override {
        if (!next_) return false;
        least = std::max(least, *next_);
        Numbers left = some_of(TRY(left_->from(least))), right = some_of(TRY(right_->from(least)));
        if (left.empty() && right.empty()) return false;
        const std::uint64_t last = std::min(left.empty() ? UINT64_MAX : left.back(),
                                            right.empty() ? UINT64_MAX : right.back());
        next_ = number_behind(last);
        for (Numbers* side : {&left, &right})
            *side = {side->begin(), std::ranges::upper_bound(*side, last)};
        if (left.empty() || right.empty())
            rest_ = left.empty() ? right : left;
        else
            std::ranges::set_union(left, right, std::back_inserter(numbers_));
        return true;
    }

    const NumberListPtr left_, right_;
    std::optional<std::uint64_t> next_ = 0;
};

/// Intersection: the numbers of the locally sparsest list are looked up in the next sparsest, the survivors in the
/// third, and so on ("small versus small", Demaine, Lopez-Ortiz and Munro 2001).
class IntersectionList final : public NumberList {
  public:
    explicit IntersectionList(std::vector<NumberListPtr> lists) {
        for (NumberListPtr& list : lists) parts_.push_back({std::move(list)});
    }

  private:
    struct Part {
        NumberListPtr list;
        std::uint64_t spacing = 0;
    };

    Result<bool> fill(std::uint64_t least) override {
        if (!next_) return false;
        least = std::max(least, *next_);
        for (Part& part : parts_) {
            const Numbers some = TRY(part.list->from(least));
            if (some.empty()) return false;
            part.spacing = (some.back() - least) / some.size();
            least = some.front();
        }
        std::ranges::sort(parts_, std::greater(), &Part::spacing);
        const Numbers sought = some_of(TRY(parts_[0].list->from(least)));
        if (sought.empty()) return false;
        next_ = number_behind(sought.back());
        numbers_.assign(sought.begin(), sought.end());
        for (const Part& part : std::span(parts_).subspan(1)) TRY(keep_those_of(*part.list));
        return true;
    }

    Status keep_those_of(NumberList& list) {
        auto kept = numbers_.begin();
        Numbers many;
        for (const std::uint64_t number : numbers_) {
            if (many.empty() || many.back() < number) many = TRY(list.from(number));
            if (many.empty()) break;
            many = {first_from(many, number), many.end()};
            *kept = number;
            kept += many.front() == number;
        }
        numbers_.erase(kept, numbers_.end());
        return {};
    }

    std::vector<Part> parts_;
    std::optional<std::uint64_t> next_ = 0;
};

class NumberedRows final : public RowCursor {
  public:
    NumberedRows(NumberListPtr list, std::size_t width) : list_(std::move(list)), bytes_(width) {}

    Result<bool> seek(std::string_view row) override {
        const Numbers next = TRY(from(row));
        if (!next.empty()) row_ = bytes_.of(next.front());
        return !next.empty();
    }

    Result<bool> read(std::string& position, std::optional<std::string_view> end, std::size_t most,
                      RowKeys& out) override {
        const std::optional<std::uint64_t> limit = end ? bytes_.first_from(*end) : std::nullopt;
        while (out.size() < most) {
            Numbers next = TRY(from(position));
            if (next.empty()) return false;
            if (limit) next = {next.begin(), std::ranges::lower_bound(next, *limit)};
            if (next.empty()) break;
            next = next.first(std::min(next.size(), most - out.size()));
            out.add(next, bytes_.width());
            (position = bytes_.of(next.back())) += '\0';
        }
        return true;
    }

  private:
    Result<Numbers> from(std::string_view row) {
        const std::optional<std::uint64_t> least = bytes_.first_from(row);
        return least ? list_->from(*least) : Numbers();
    }

    const NumberListPtr list_;
    RowBytes bytes_;
};

/// Builds a balanced tree of two-way unions.
NumberListPtr unite_numbers(std::span<NumberListPtr> lists) {
    if (lists.size() == 1) return std::move(lists[0]);
    const std::size_t half = lists.size() / 2;
    return std::make_unique<UnionList>(unite_numbers(lists.first(half)),
                                       unite_numbers(lists.subspan(half)));
}

struct NumberListMaker {
    NumberListPtr read(const std::string& term) const {
        std::vector<NumberListPtr> lists;
        lists.reserve(index.parts.size());
        for (const PostingPart& part : index.parts)
            lists.push_back(std::make_unique<TermNumbers>(part, term, width, context));
        return unite_numbers(lists);
    }

    /// Returns nullopt if the list does not fit in the cache.
    Result<std::optional<std::vector<std::uint64_t>>> read_whole(const std::string& term) const {
        std::optional<std::vector<std::uint64_t>> all(std::in_place);
        const NumberListPtr list = read(term);
        for (Numbers some = TRY(list->from(0)); !some.empty();) {
            if ((all->size() + some.size()) * sizeof some[0] > kept->room)
                return all = std::nullopt;
            all->insert(all->end(), some.begin(), some.end());
            some = some.back() < UINT64_MAX ? TRY(list->from(some.back() + 1)) : Numbers();
        }
        kept->room -= all->size() * sizeof(std::uint64_t);
        return all;
    }

    Result<NumberListPtr> make(const TermQuery& query) const {
        TRY(check_stack_depth());
        if (query.kind == TermQuery::Kind::kTerm) {
            if (!kept) return read(query.term);
            if (!kept->rows.contains(query.term))
                kept->rows.emplace(query.term, TRY(read_whole(query.term)));
            const auto& rows = kept->rows.at(query.term);
            return rows ? NumberListPtr(std::make_unique<KnownNumbers>(*rows)) : read(query.term);
        }
        std::vector<NumberListPtr> lists;
        lists.reserve(query.parts.size());
        for (const TermQuery& part : query.parts) lists.push_back(TRY(make(part)));
        if (query.kind != TermQuery::Kind::kAnd) return unite_numbers(lists);
        return NumberListPtr(std::make_unique<IntersectionList>(std::move(lists)));
    }

    const PostingParts& index;
    const std::size_t width;
    PostingListCache* const kept;
    ExecContext& context;
};

}  // namespace

std::size_t row_number_bytes(const RelationDescriptor& table) {
    std::size_t bytes = (table.sharding.is_hashed() ? 2 : 0) + (table.key_columns.empty() ? 8 : 0);
    for (const std::int16_t number : table.key_columns) {
        const Oid type = table.column(number).type.oid;
        if (type != type_oid::kInt4 && type != type_oid::kInt8) return 0;
        bytes += type == type_oid::kInt4 ? 4 : 8;
    }
    return bytes <= 8 ? bytes : 0;
}

Result<RowCursorPtr> open_numbered_rows(const TermQuery& query, const PostingParts& index,
                                        std::size_t width, PostingListCache* kept,
                                        ExecContext& context) {
    const NumberListMaker maker{index, width, kept, context};
    return RowCursorPtr(std::make_unique<NumberedRows>(TRY(maker.make(query)), width));
}

}  // namespace aerolith
