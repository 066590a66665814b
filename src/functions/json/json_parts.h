#pragma once

#include "types/json/json_tree.h"

/// Finding the way in a text of type json. REQUIRES, all of them: it is valid.
namespace aerolith {

std::string_view trimmed_json(std::string_view text);
JsonKind kind_of_json(std::string_view text);

/// Fails where a string has an escape that no text can hold: \u0000, or half a surrogate pair.
Status check_json_strings(std::string_view text);
/// The text that a string stands for. REQUIRES: check_json_strings() has passed.
std::string json_string_text(std::string_view string);

/// Steps through the members of an object or the elements of an array.
class JsonParts {
  public:
    explicit JsonParts(std::string_view container);
    bool next();
    std::string key() const { return json_string_text(key_); }
    std::string_view value() const { return value_; }

  private:
    void skip() { at_ = text_.find_first_not_of(" \t\n\r,", at_); }

    std::string_view text_, key_, value_;
    std::size_t at_;
    std::size_t count_ = 0;
};

}  // namespace aerolith
