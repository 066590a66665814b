#pragma once

#include <functional>

#include "copy/compression.h"
#include "copy/parquet/schema.h"
#include "types/vector.h"

namespace aerolith::parquet {

/// The bytes of a file.
struct Source {
    std::uint64_t size = 0;
    /// Replaces `out` by exactly `count` bytes at `offset`, or fails. Is only called for ranges within `size`.
    std::function<Status(std::uint64_t offset, std::size_t count, std::string& out)> read;
};

/// Iterates over the entries of one column in one row group. An entry has a repetition level, a definition level and,
/// if that is the maximum, a value. Keeps one page and the dictionary in memory.
class ColumnReader {
  public:
    /// `leaf` and `source` must outlive the reader. `chunk` is a ColumnChunk.
    static Result<ColumnReader> open(const Field& leaf, const Thrift& chunk, const Source& source);

    /// Makes the next entry current if the preceding one has been consumed. Returns false after the last one.
    Result<bool> has_entry() { return entry_ < entries_ ? Result<bool>(true) : read_pages(); }
    // REQUIRES: has_entry() has returned true.
    std::uint32_t repetition() const { return repetitions_.empty() ? 0 : repetitions_[entry_]; }
    std::uint32_t definition() const {
        return definitions_.empty() ? leaf_->definition : definitions_[entry_];
    }
    /// Consumes the entry. Returns its value, which is valid until has_entry() is called, or nullptr if it has none.
    const Datum* take() {
        const bool has_value = definition() == leaf_->definition;
        ++entry_;
        if (!has_value) return nullptr;
        return codes_.empty() ? &values_[value_++] : &dictionary_[codes_[value_++]];
    }
    /// Makes take_rows() available instead of take(). Call before the first entry is read.
    void read_as_vectors();
    /// Consumes `count` entries and returns their values, as `type`, which must have the representation of the leaf.
    /// Dictionaries and decimals are kept as such. Fails if the column has fewer entries.
    Result<Vector> take_rows(std::size_t count, Type type);

  private:
    /// The memory to which the values of a page point.
    struct PageMemory {
        std::string bytes;
        Arena arena;
    };

    ColumnReader(const Field& leaf, const Source& source) : leaf_(&leaf), source_(&source) {}
    Result<bool> read_pages();
    /// Reads the next page into `stored`, and returns its header.
    Result<Thrift> fetch_page(std::string& stored);
    Status decode_page(const Thrift& header, std::string_view stored);
    Status decode_entries(std::int64_t method, std::string_view repetitions,
                          std::string_view definitions, std::string_view values, std::size_t count);
    Status decode_dictionary(std::string_view values, std::size_t count);
    Status need_entry();
    /// Consumes the entries for rows [from, to), and calls `set(row, position)` with the position of each value in the page's
    /// values or in the dictionary, or `set_null(row)`. REQUIRES: the page has that many entries.
    void take_positions(std::size_t from, std::size_t to, auto set, auto set_null);
    void copy_page_rows(std::size_t from, std::size_t to, Vector& out, std::int64_t* decimals);

    const Field* leaf_;
    const Source* source_;
    FileCompression compression_ = FileCompression::kNone;
    std::uint64_t offset_ = 0;         // of the next page
    std::int64_t unread_entries_ = 0;  // in the following pages
    std::shared_ptr<PageMemory> page_, dictionary_page_;
    bool is_vectorized_ = false;
    bool has_integers_ = false;  // the values are in the form of decode_integers()
    std::vector<Datum> dictionary_, values_;
    std::vector<std::int64_t> integer_dictionary_, integers_;
    std::vector<std::uint32_t> codes_;  // empty unless the page uses the dictionary
    std::optional<Vector> coded_;       // a small dictionary of strings, followed by NULL
    std::vector<std::uint32_t> repetitions_, definitions_;  // empty if the level does not vary
    std::size_t entries_ = 0, entry_ = 0, value_ = 0;
};

}  // namespace aerolith::parquet
