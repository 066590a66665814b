#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace aerolith {

class ReadSpans;

/// The keys that a transaction writes, for conflict checks against the read sets of serializable transactions. To bound
/// memory, neighbouring keys of a large transaction are merged into ranges, which can cause false conflicts.
class WrittenKeys {
  public:
    static constexpr std::size_t kMaxSpans = 1u << 16;
    /// A range of keys that includes both ends.
    struct Span {
        std::string first, last;
        void fields(auto& archive) { archive(first, last); }
    };

    WrittenKeys() = default;
    /// REQUIRES: add() is not called afterwards.
    explicit WrittenKeys(std::vector<Span> spans) : spans_(std::move(spans)) {}

    /// Adds a key. The ranges are most precise if keys are added in ascending order.
    void add(std::string_view key);
    /// Returns whether `reads` may contain one of the keys. There are no false negatives.
    bool were_read(const ReadSpans& reads) const;
    /// Like were_read(), for the read set of a running transaction, which is not settled and may grow meanwhile.
    bool were_read_so_far(ReadSpans& reads) const;
    const std::vector<Span>& spans() const { return spans_; }

  private:
    void join_neighbours();

    std::vector<Span> spans_;
    std::size_t keys_per_span_ = 1;
    std::size_t keys_in_last_ = 0;
};

}  // namespace aerolith
