#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace aerolith {

/// Terms are what an inverted index finds rows by: bytes, of which within one column none begins
/// with another. In the index each has its column's number in front. Stored: a class never changes
/// the terms of a value.
class TermList {
  public:
    void clear() {
        bytes_.clear();
        ends_.clear();
    }
    /// Of the terms that are added from now on.
    void set_column(std::size_t column) { column_ = static_cast<char>(column); }
    /// The same one may come again.
    void add(std::string_view term) {
        (bytes_ += column_) += term;
        ends_.push_back(bytes_.size());
    }
    std::size_t size() const { return ends_.size(); }
    /// With its column.
    std::string_view operator[](std::size_t at) const {
        const std::size_t begin = at ? ends_[at - 1] : 0;
        return {bytes_.data() + begin, ends_[at] - begin};
    }
    /// Each of them once, in their order.
    std::vector<std::string_view> sorted() const;

  private:
    std::string bytes_;
    std::vector<std::size_t> ends_;
    char column_ = 0;
};

/// The terms that a row must have to meet a condition.
struct TermQuery {
    enum class Kind : std::uint8_t { kTerm, kPrefix, kAnd, kOr, kAtLeast };

    Kind kind = Kind::kAnd;
    std::string term;              ///< or its beginning
    std::vector<TermQuery> parts;  ///< of kAnd, kOr and kAtLeast
    /// Every row that has them does meet it.
    bool is_exact = false;
    std::size_t minimum = 0;  ///< of kAtLeast: so many parts, from 1 to all

    static TermQuery all_rows() { return {Kind::kAnd}; }
    static TermQuery no_rows() { return {Kind::kOr, {}, {}, true}; }
    static TermQuery of(std::string term, bool is_exact = false) {
        return {Kind::kTerm, std::move(term), {}, is_exact};
    }
    bool is_all_rows() const { return kind == Kind::kAnd && parts.empty(); }
    bool is_no_rows() const { return kind == Kind::kOr && parts.empty(); }

    /// AND and OR. Neither leaves all_rows() or no_rows() among parts.
    void require(TermQuery other) { join(Kind::kAnd, std::move(other)); }
    void allow(TermQuery other) { join(Kind::kOr, std::move(other)); }
    /// Puts a column's number in front of its terms.
    void set_column(std::size_t column);

  private:
    void join(Kind how, TermQuery other);
};

}  // namespace aerolith
