#pragma once

#include <optional>
#include <vector>

#include "storage/encoding/key_value.h"

namespace aerolith {

/// A KeySpan as a field of a message or a stored record.
struct SpanField : KeySpan {
    void fields(auto& archive) { archive(start, end); }
};

/// A set of keys. Iteration yields ascending, non-empty spans that do not touch each other.
class SpanSet {
  public:
    void add(KeySpan span);
    /// Takes linear time, unlike adding the spans one by one.
    void add_all(const SpanSet& other);
    void remove(const KeySpan& span);
    void remove(const SpanSet& other);
    bool contains(std::string_view key) const;
    /// Returns whether all keys of `span` are in the set.
    bool covers(const KeySpan& span) const;
    bool covers_all(const SpanSet& other) const;
    /// Returns the first run of the set's keys within `span`, or nullopt if there are none.
    std::optional<KeySpan> first_within(const KeySpan& span) const;

    bool empty() const { return spans_.empty(); }
    auto begin() const { return spans_.begin(); }
    auto end() const { return spans_.end(); }
    /// Decoding fails unless the spans are as iteration yields them.
    template <class Archive>
    void fields(Archive& archive) {
        archive(spans_);
        if constexpr (Archive::kReads)
            if (!is_ordered()) archive.fail();
    }

  private:
    bool is_ordered() const;
    std::vector<SpanField>::const_iterator first_ending_after(std::string_view key) const;

    std::vector<SpanField> spans_;
};

}  // namespace aerolith
