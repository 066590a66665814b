#pragma once

#include <concepts>
#include <string>
#include <string_view>

#include "types/json/json_tree.h"

namespace aerolith {

/// Builds single-line JSON text, inserting commas automatically.
class JsonWriter {
  public:
    /// Starts an object or array; `bracket` is '{' or '['. `name` is its key in the enclosing object, or empty if there
    /// is no enclosing object.
    JsonWriter& open(char bracket, std::string_view name = {}) {
        begin_value(name);
        text_ += bracket;
        return *this;
    }
    JsonWriter& close(char bracket) {
        text_ += bracket;
        return *this;
    }
    JsonWriter& member(std::string_view name, std::string_view text) {
        begin_value(name);
        append_json_string(text, text_);
        return *this;
    }
    JsonWriter& member(std::string_view name, std::integral auto number) {
        begin_value(name);
        text_ += fmt::to_string(number);
        return *this;
    }
    std::string take() { return std::move(text_); }

  private:
    void begin_value(std::string_view name) {
        if (!text_.empty() && text_.back() != '{' && text_.back() != '[') text_ += ',';
        if (name.empty()) return;
        append_json_string(name, text_);
        text_ += ':';
    }

    std::string text_;
};

}  // namespace aerolith
