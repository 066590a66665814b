#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/assert.h"
#include "common/result.h"
#include "types/vector.h"

namespace aerolith {

/// The half-open key range [start, end).
struct KeySpan {
    std::string start;
    std::string end;

    bool contains(std::string_view key) const { return key >= start && key < end; }
    /// Returns the span of all keys that begin with `prefix`.
    static KeySpan of_prefix(std::string_view prefix);
    /// Returns the span that contains only `key`.
    static KeySpan of_key(std::string_view key);
};

/// Returns the smallest string greater than every string that begins with `prefix`, or "" if there is none.
std::string prefix_end(std::string_view prefix);

enum class Direction : std::uint8_t { kForward, kReverse };

/// Holds the row returned by a point lookup. Reuse it across lookups to avoid allocations.
class RowBuffer {
  public:
    std::string_view view() const { return view_; }
    /// Makes view() refer to bytes() from `offset` to the end.
    void set_from_bytes(std::size_t offset) { view_ = std::string_view(bytes_).substr(offset); }
    void assign(std::string_view row) {
        bytes_.assign(row);
        view_ = bytes_;
    }
    std::string& bytes() { return bytes_; }

  private:
    std::string bytes_;
    std::string_view view_;
};

/// A batch of rows from a scan. Keys and values stay valid until the batch is refilled. Reuse it to avoid allocations.
class KeyValueBatch {
  public:
    std::size_t size() const { return keys_.size(); }
    bool empty() const { return keys_.empty(); }
    std::string_view key(std::size_t i) const { return keys_[i]; }
    std::string_view value(std::size_t i) const { return values_[i]; }
    const std::string_view* keys() const { return keys_.data(); }
    const std::string_view* values() const { return values_.data(); }

    void clear();
    /// Appends a copy of `key` and `value`. They are accessible after finish().
    void add(std::string_view key, std::string_view value) {
        std::size_t middle = used_ + key.size(), end = middle + value.size();
        if (end > bytes_.size()) make_room(end);
        key.copy(bytes_.data() + used_, key.size());
        value.copy(bytes_.data() + middle, value.size());
        places_.push_back({used_, middle, end});
        used_ = end;
    }
    /// Like add(), but copies only the key. REQUIRES: `value` is pinned by the handle passed to set_loan().
    void add_lent(std::string_view key, std::string_view value) {
        DEBUG_ASSERT(loan_ && values_.size() == places_.size());
        add(key, {});
        values_.push_back(value);
    }
    void finish();
    /// Returns the number of rows added since clear(), including those not yet finished.
    std::size_t pending() const { return places_.size(); }
    /// Returns whether the batch has reached `max_rows` rows or kVectorBytes bytes.
    bool full(std::size_t max_rows) const {
        return places_.size() >= max_rows || used_ >= kVectorBytes;
    }
    /// Allows cursors started later to return values that point into the store's pinned blocks instead of copies.
    /// Intended for long rows.
    void take_loans() { takes_loans_ = true; }
    bool takes_loans() const { return takes_loans_; }
    /// Makes cursors started later read without filling the block cache, so that they evict nothing from it.
    void read_once() { reads_once_ = true; }
    bool reads_once() const { return reads_once_; }
    /// Returns the handle that pins all values. Holding it keeps them valid even after the batch and cursor are
    /// destroyed. Returns nullptr if the values are copies.
    const std::shared_ptr<const void>& loan() const { return loan_; }
    /// Returns a handle that pins nothing, for a reader that has finished with the values before the batch changes.
    std::shared_ptr<const void> short_loan() const { return {std::shared_ptr<void>(), this}; }
    /// Sets the handle that pins the values. If it is not null, all rows must be added with add_lent().
    /// REQUIRES: the batch is empty.
    void set_loan(std::shared_ptr<const void> loan) {
        DEBUG_ASSERT(places_.empty());
        loan_ = std::move(loan);
    }
    /// Drops all but the first `count` rows. REQUIRES: finish() has been called.
    void shrink(std::size_t count) {
        DEBUG_ASSERT(count <= keys_.size());
        keys_.resize(count);
        values_.resize(count);
    }

  private:
    struct Place {
        std::size_t key, value, end;
    };
    void make_room(std::size_t bytes);

    std::string bytes_;
    std::size_t used_ = 0;
    std::vector<Place> places_;
    std::vector<std::string_view> keys_;
    std::vector<std::string_view> values_;
    bool takes_loans_ = false, reads_once_ = false;
    std::shared_ptr<const void> loan_;
};

/// Returns the rows of a key span in order, in batches.
class ScanCursor {
  public:
    virtual ~ScanCursor() = default;
    /// Fills `batch` with up to `max_rows` rows, or fewer if they are long. An empty batch marks the end of the scan.
    virtual Status next(KeyValueBatch& batch, std::size_t max_rows) = 0;
};

}  // namespace aerolith
