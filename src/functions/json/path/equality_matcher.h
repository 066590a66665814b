#pragma once

#include <array>
#include <optional>

#include "functions/json/key_index.h"
#include "functions/json/path/compiled_path.h"

namespace aerolith {

/// Fast path for a lax jsonpath that only tests whether a chain of keys leads to a given string or number, such as
/// `$.a[*] ? (@.b == 1)` or `$.a[*].b == 1`. Most indexable paths have this form. Each lax step unwraps one array
/// level, so arrays can be searched transparently unless they are directly nested. Several times faster than
/// PathEvaluator.
class PathEqualityMatcher {
  public:
    /// kFilter is a path of the form `$.a ? (@.b == 1)`; kCondition is one of the form `$.a.b == 1`.
    enum class Form : std::uint8_t { kFilter, kCondition };
    /// Whether the document has the value. kUnsure is returned for nested arrays and for values of another JSON type;
    /// the caller must then use PathEvaluator.
    enum class Answer : std::uint8_t { kAbsent, kThere, kUnsure };

    /// Returns a matcher for `path`, or nullopt if the path is not a lax equality test of the given form. `path` must
    /// outlive the result.
    static std::optional<PathEqualityMatcher> of(const CompiledPath& path, Form form);

    Answer look_in(JsonbView document) { return look_in(document, keys_.data()); }

  private:
    struct Key {
        std::string_view text;
        std::uint32_t last_place = 0;
    };
    static constexpr std::size_t kMaxKeys = 8;

    /// Collects the key steps starting at `step`. Returns the first step that is neither a key nor [*], or that exceeds
    /// kMaxKeys; returns 0 at the end of the path.
    std::uint32_t take_keys(const CompiledPath& path, std::uint32_t step);
    Answer look_in(JsonbView item, Key* key);
    Answer compare(JsonbView item) const;

    std::array<Key, kMaxKeys> keys_;
    std::size_t key_count_ = 0;
    JsonbView value_{{}};
};

}  // namespace aerolith
