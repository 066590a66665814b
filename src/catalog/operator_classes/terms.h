#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace aerolith {

/// A list of terms, the byte strings by which an inverted index finds rows. Within one column, no term is a prefix of
/// another. In the index, each term is prefixed with its column number. Terms are stored on disk, so an operator class
/// must never change the terms of a value.
class TermList {
  public:
    void clear() {
        bytes_.clear();
        ends_.clear();
        row.clear();
    }
    /// Sets the column number for the terms added from now on.
    void set_column(std::size_t column) { column_ = static_cast<char>(column); }
    /// Appends a term. Duplicates are allowed.
    void add(std::string_view term) {
        (bytes_ += column_) += term;
        ends_.push_back(bytes_.size());
    }
    std::size_t size() const { return ends_.size(); }
    /// Returns a term, including its column prefix.
    std::string_view operator[](std::size_t at) const {
        const std::size_t begin = at ? ends_[at - 1] : 0;
        return {bytes_.data() + begin, ends_[at] - begin};
    }
    /// Returns the distinct terms in sorted order.
    std::vector<std::string_view> sorted() const;

    /// For the terms of a table row: the row as their postings store it. See RowTerms::read().
    std::string row;

  private:
    std::string bytes_;
    std::vector<std::size_t> ends_;
    char column_ = 0;
};

/// A Boolean query over the terms of an inverted index, derived from a SQL condition. Every row that satisfies the
/// condition matches the query.
struct TermQuery {
    enum class Kind : std::uint8_t { kTerm, kPrefix, kAnd, kOr, kAtLeast };

    Kind kind = Kind::kAnd;
    std::string term;  ///< the term for kTerm, or the term prefix for kPrefix
    std::vector<TermQuery> parts;  ///< the subqueries of kAnd, kOr and kAtLeast
    /// True if every row that matches this query also satisfies the SQL condition, so no recheck is needed.
    bool is_exact = false;
    /// For kAtLeast: how many of the subqueries in `parts` must match, from 1 to all.
    std::size_t minimum = 0;

    static TermQuery all_rows() { return {Kind::kAnd}; }
    static TermQuery no_rows() { return {Kind::kOr, {}, {}, true}; }
    static TermQuery of(std::string term, bool is_exact = false) {
        return {Kind::kTerm, std::move(term), {}, is_exact};
    }
    bool is_all_rows() const { return kind == Kind::kAnd && parts.empty(); }
    bool is_no_rows() const { return kind == Kind::kOr && parts.empty(); }

    /// Replaces this query by `*this AND other`, simplifying away all_rows() and no_rows() operands.
    void require(TermQuery other) { join(Kind::kAnd, std::move(other)); }
    /// Replaces this query by `*this OR other`, simplifying away all_rows() and no_rows() operands.
    void allow(TermQuery other) { join(Kind::kOr, std::move(other)); }
    /// Prefixes every term of the query with the column number.
    void set_column(std::size_t column);

  private:
    void join(Kind how, TermQuery other);
};

}  // namespace aerolith
