#pragma once

#include <array>
#include <optional>

#include "functions/json/key_place.h"
#include "functions/json/path/compiled_path.h"

namespace aerolith {

/// A lax path that only asks for a string or number behind some keys, as those that an index answers
/// mostly do: `$.a[*] ? (@.b == 1)`, or `$.a[*].b == 1`. Each of its steps unwraps one array, so
/// arrays count for nothing unless one lies right in another. Several times as fast as PathEvaluator.
class SoughtValue {
  public:
    enum class Form : std::uint8_t { kFilter, kCondition };
    /// kUnsure: of arrays in arrays, and of values of another kind. PathEvaluator has to say.
    enum class Answer : std::uint8_t { kAbsent, kThere, kUnsure };

    /// Nothing: it is another kind of path. The path outlives it.
    static std::optional<SoughtValue> of(const CompiledPath& path, Form form);

    Answer look_in(JsonbView document) { return look_in(document, keys_.data()); }

  private:
    struct Key {
        std::string_view text;
        std::uint32_t last_place = 0;
    };
    static constexpr std::size_t kMostKeys = 8;

    /// Gives the first step that is neither a key nor [*], or one key too many; 0: there is none.
    std::uint32_t take_keys(const CompiledPath& path, std::uint32_t step);
    Answer look_in(JsonbView item, Key* key);
    Answer compare(JsonbView item) const;

    std::array<Key, kMostKeys> keys_;
    std::size_t key_count_ = 0;
    JsonbView value_{{}};
};

}  // namespace aerolith
