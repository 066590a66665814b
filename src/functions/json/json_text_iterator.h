#pragma once

#include "types/json/json_tree.h"

// Helpers for navigating the text of a json value without parsing it into a tree.
// REQUIRES: the text passed to any of them is valid JSON.
namespace aerolith {

std::string_view trimmed_json(std::string_view text);
JsonKind kind_of_json(std::string_view text);

/// Fails if a string contains an escape that the text type cannot represent: \u0000 or an unpaired surrogate.
Status check_json_strings(std::string_view text);
/// Returns the contents of a JSON string literal, with quotes removed and escapes decoded.
/// REQUIRES: check_json_strings() has succeeded.
std::string json_string_text(std::string_view string);

/// Iterates over the members of a JSON object or the elements of a JSON array. `container` must outlive the iterator.
class JsonTextIterator {
  public:
    explicit JsonTextIterator(std::string_view container);
    /// Advances to the next member or element. Returns false at the end, or at once for a scalar.
    bool next();
    std::string key() const { return json_string_text(key_); }
    std::string_view value() const { return value_; }

  private:
    void skip() { at_ = text_.find_first_not_of(" \t\n\r,", at_); }

    std::string_view text_, key_, value_;
    std::size_t at_;
};

}  // namespace aerolith
