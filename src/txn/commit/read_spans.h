#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "storage/encoding/key_value.h"

namespace aerolith {

/// The read set of a serializable transaction, as key ranges. When there are more than kMaxSpans, the ranges of each
/// index are merged into one that covers them all. Adding is thread-safe, for the parallel readers of one transaction.
class ReadSpans {
  public:
    static constexpr std::size_t kMaxSpans = 4096;

    void add_key(std::string_view key);
    void add(std::string_view start, std::string_view end);
    void add_all(const ReadSpans& other);
    /// Sorts the ranges and merges overlapping ones. Must be called before touches().
    void settle();
    /// Returns a copy on which settle() has been called. Other threads may add ranges meanwhile.
    std::unique_ptr<ReadSpans> settled_copy() const;
    bool touches(std::string_view key) const { return touches(key, key); }
    /// Returns whether a key in [first, last] may have been read. False positives are possible.
    bool touches(std::string_view first, std::string_view last) const;
    /// Like touches(), but takes linear time and needs no settle(). Other threads may add ranges meanwhile.
    bool touches_unsettled(std::string_view first, std::string_view last);
    /// Returns the ranges. REQUIRES: no concurrent call adds ranges.
    const std::vector<KeySpan>& spans() const { return spans_; }

  private:
    void coarsen();

    mutable std::mutex mutex_;
    std::vector<KeySpan> spans_;
};

/// A cursor that forwards the rows of `base` and adds the key range scanned so far to a read set.
class TrackingCursor final : public ScanCursor {
  public:
    TrackingCursor(std::unique_ptr<ScanCursor> base, ReadSpans& spans, KeySpan span,
                   Direction direction)
        : base_(std::move(base)), spans_(spans), rest_(std::move(span)), direction_(direction) {}

    Status next(KeyValueBatch& batch, std::size_t max_rows) override;

  private:
    std::unique_ptr<ScanCursor> base_;
    ReadSpans& spans_;
    KeySpan rest_;
    Direction direction_;
};

}  // namespace aerolith
