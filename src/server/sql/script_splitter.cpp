#include "server/sql/script_splitter.h"

#include <algorithm>
#include <cctype>
#include <utility>

namespace aerolith {

namespace {

bool is_script_word_byte(char c) {
    const auto byte = static_cast<unsigned char>(c);
    return std::isalnum(byte) || c == '_' || byte >= 0x80;
}

/// Returns the length of the $tag$ with which `text` begins, or 0.
std::size_t dollar_tag_length(std::string_view text) {
    if (text.size() < 2 || text[0] != '$' || std::isdigit(static_cast<unsigned char>(text[1])))
        return 0;
    const auto end = std::find_if_not(text.begin() + 1, text.end(), is_script_word_byte);
    return end != text.end() && *end == '$' ? static_cast<std::size_t>(end - text.begin()) + 1 : 0;
}

}  // namespace

std::optional<std::string> ScriptSplitter::next(std::string_view& line, bool has_standard_strings) {
    while (!line.empty()) {
        std::size_t size = 1;
        bool is_blank = false;
        if (!closing_quote_.empty()) {
            size = scan_quoted(line);
        } else if (comment_depth_ > 0 || line.starts_with("/*")) {
            size = scan_comment(line);
            is_blank = true;
        } else if (line.starts_with("--")) {
            size = line.size();
            is_blank = true;
        } else if (std::isspace(static_cast<unsigned char>(line[0]))) {
            is_blank = true;
        } else if (line[0] == '\\') {
            const std::string_view command = std::exchange(line, {});
            return std::string(command.substr(0, command.find_last_not_of(" \t\r\n") + 1));
        } else if (line[0] == ';' && parentheses_ == 0 && blocks_ == 0) {
            line.remove_prefix(1);
            if (!statement_.empty()) return finish();
            continue;
        } else {
            size = scan_token(line, has_standard_strings);
        }
        if (!is_blank || !statement_.empty()) statement_ += line.substr(0, size);
        line.remove_prefix(size);
    }
    return std::nullopt;
}

std::string ScriptSplitter::finish() {
    // The server reports a comment that hides the rest of a script.
    if (statement_.empty() && comment_depth_ > 0) statement_ = "/*";
    return std::exchange(*this, {}).statement_;
}

std::size_t ScriptSplitter::scan_comment(std::string_view text) {
    const int change = text.starts_with("/*") ? 1 : text.starts_with("*/") ? -1 : 0;
    comment_depth_ += change;
    return change == 0 ? 1 : 2;
}

std::size_t ScriptSplitter::scan_quoted(std::string_view text) {
    if (has_escapes_ && (text[0] == '\\' || text.starts_with("''")))
        return std::min<std::size_t>(2, text.size());
    return text.starts_with(closing_quote_) ? std::exchange(closing_quote_, "").size() : 1;
}

std::size_t ScriptSplitter::scan_token(std::string_view text, bool has_standard_strings) {
    const auto open = [&](std::string_view quote, bool has_escapes) {
        closing_quote_ = quote;
        has_escapes_ = has_escapes;
        return quote.size();
    };
    if (text.starts_with("E'") || text.starts_with("e'")) return 1 + open("'", true);
    if (text[0] == '\'') return open("'", !has_standard_strings);
    if (text[0] == '"') return open("\"", false);
    if (const std::size_t size = dollar_tag_length(text)) return open(text.substr(0, size), false);
    if (text[0] == '(') ++parentheses_;
    if (text[0] == ')' && parentheses_ > 0) --parentheses_;
    if (!is_script_word_byte(text[0])) return 1;
    const std::string_view word(text.begin(), std::ranges::find_if_not(text, [](char c) {
                                    return is_script_word_byte(c) || c == '$';
                                }));
    note_word(word);
    return word.size();
}

/// A semicolon between BEGIN ATOMIC and END does not end CREATE FUNCTION or CREATE PROCEDURE.
void ScriptSplitter::note_word(std::string_view word) {
    std::string lower(word);
    for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (first_words_.size() < 2 && lower != "or" && lower != "replace")
        first_words_.push_back(lower);
    if (parentheses_ > 0 || first_words_.size() < 2 || first_words_[0] != "create" ||
        (first_words_[1] != "function" && first_words_[1] != "procedure"))
        return;
    if (lower == "begin" || (lower == "case" && blocks_ > 0)) ++blocks_;
    if (lower == "end" && blocks_ > 0) --blocks_;
}

}  // namespace aerolith
