#include "functions/json/json_text_iterator.h"

#include "common/stop_point.h"
#include "types/json/json_tape.h"

namespace aerolith {
namespace {

/// Returns the offset just past the string that starts at `at`. REQUIRES: `text` is valid JSON.
std::size_t string_end(std::string_view text, std::size_t at) {
    for (++at; text[at] != '"'; ++at) {
        if (text[at] == '\\') ++at;
    }
    return at + 1;
}

/// Returns the offset just past the value that starts at `at`.
std::size_t value_end(std::string_view text, std::size_t at) {
    int depth = 0;
    while (at < text.size()) {
        char c = text[at];
        if (c == '"') {
            at = string_end(text, at);
            if (depth == 0) return at;
            continue;
        }
        if (c == '{' || c == '[') ++depth;
        if (c == '}' || c == ']') {
            if (depth == 0) return at;
            if (--depth == 0) return at + 1;
        }
        if (depth == 0 && c == ',') return at;
        ++at;
    }
    return at;
}

}  // namespace

std::string_view trimmed_json(std::string_view text) {
    auto blank = [](char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; };
    while (!text.empty() && blank(text.front())) text.remove_prefix(1);
    while (!text.empty() && blank(text.back())) text.remove_suffix(1);
    return text;
}

JsonKind kind_of_json(std::string_view text) {
    constexpr std::string_view kFirstBytes = "nft0\"[{";  // in JsonKind's order
    const std::size_t kind = kFirstBytes.find(trimmed_json(text)[0]);
    return kind == kFirstBytes.npos ? JsonKind::kNumber : static_cast<JsonKind>(kind);
}

Status check_json_strings(std::string_view text) {
    if (text.find("\\u") == text.npos) return {};
    JsonTape tape;
    return read_json_tape(text, JsonNumbers::kAsWritten, tape);
}

std::string json_string_text(std::string_view string) {
    if (string.find('\\') != string.npos) return parse_json(string).value().text;
    return std::string(string.substr(1, string.size() - 2));
}

JsonTextIterator::JsonTextIterator(std::string_view container)
    : text_(trimmed_json(container)),
      at_(kind_of_json(text_) < JsonKind::kArray ? text_.size() : 1) {}

bool JsonTextIterator::next() {
    stop_point();
    skip();
    if (at_ >= text_.size() || text_[at_] == '}' || text_[at_] == ']') return false;
    if (text_.starts_with('{')) {
        const std::size_t end = string_end(text_, at_);
        key_ = text_.substr(at_, end - at_);
        at_ = text_.find(':', end) + 1;
        skip();
    }
    const std::size_t end = value_end(text_, at_);
    value_ = trimmed_json(text_.substr(at_, end - at_));
    at_ = end;
    return true;
}

}  // namespace aerolith
