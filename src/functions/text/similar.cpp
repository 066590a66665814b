#include "functions/text/similar.h"

#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Tracks just enough of a bracket expression's syntax to find its end.
class BracketTracker {
  public:
    bool inside() const { return depth_ > 0; }
    void open() {
        depth_ = 1;
        place_ = kFirst;
    }
    void pass_escaped() { place_ = kFurther; }
    void pass(char32_t c) {
        if (c == ']' && place_ >= kFurther) {
            --depth_;
        } else if (c == '[') {  // of a collating element or a class
            ++depth_;
            place_ = kFurther;
        } else {
            place_ = c == '^' ? place_ + 1 : kFurther;
        }
    }

  private:
    /// A ] is literal if it is the first character, or the first after ^.
    static constexpr int kFirst = 1, kFurther = 3;
    int depth_ = 0, place_ = 0;
};

std::string_view plain_meaning(char32_t c) {
    switch (c) {
        case '%':
            return ".*";
        case '_':
            return ".";
        case '(':
            return "(?:";
        case '\\':
            return "\\\\";
        case '.':
            return "\\.";
        case '^':
            return "\\^";
        case '$':
            return "\\$";
        default:
            return {};
    }
}

}  // namespace

Status translate_similar(std::string_view pattern, std::optional<char32_t> escape,
                         std::string& out) {
    // The quantifiers make the first section non-greedy ({1,1}?) and the second greedy ({1,1}).
    constexpr std::string_view kSeparators[] = {"){1,1}?(", "){1,1}(?:"};
    BracketTracker bracket;
    bool escaped = false;
    std::size_t separators = 0;
    out += "^(?:";
    for (std::size_t at = 0; at < pattern.size();) {
        std::size_t start = at;
        char32_t code = next_character(pattern, at);
        std::string_view letter = pattern.substr(start, at - start);
        if (escaped && code == '"' && !bracket.inside()) {
            if (separators == std::size(kSeparators)) {
                return Error(SqlState::kInvalidEscapeSequence,
                             "SQL regular expression may not contain more than two "
                             "escape-double-quote separators");
            }
            out += kSeparators[separators++];
            escaped = false;
        } else if (escaped) {
            out.append("\\").append(letter);
            bracket.pass_escaped();
            escaped = false;
        } else if (escape && code == *escape) {
            escaped = true;
        } else if (bracket.inside()) {
            if (code == '\\') out += '\\';
            out += letter;
            bracket.pass(code);
        } else if (std::string_view meaning = plain_meaning(code); !meaning.empty()) {
            out += meaning;
        } else {
            if (code == '[') bracket.open();
            out += letter;
        }
    }
    out += ")$";
    return {};
}

Status similar_to_escape(std::string_view pattern, std::string& out) {
    return translate_similar(pattern, U'\\', out);
}

Status similar_to_escape_by(std::string_view pattern, std::string_view escape, std::string& out) {
    if (escape.empty()) return translate_similar(pattern, std::nullopt, out);
    std::size_t at = 0;
    char32_t code = next_character(escape, at);
    if (at < escape.size()) {
        return Error(SqlState::kInvalidEscapeSequence, "invalid escape string")
            .hint("Escape string must be empty or one character.");
    }
    return translate_similar(pattern, code, out);
}

}  // namespace aerolith
