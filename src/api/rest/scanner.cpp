#include "api/rest/scanner.h"

#include "api/rest/codes.h"
#include "api/rest/text.h"

namespace aerolith::api::rest {
namespace {

constexpr std::size_t kMaxQueryDepth = 32;

bool is_name_character(char c) {
    return static_cast<unsigned char>(c) >= 128 || std::isalnum(c) || c == '_' || c == '$' ||
           c == ' ' || c == '-';
}

bool is_key_character(char c) {
    return std::string_view("():.,>\"").find(c) == std::string_view::npos;
}

std::size_t word_length(std::string_view text, bool (*is_allowed)(char)) {
    std::size_t size = 0;
    while (size < text.size() && is_allowed(text[size]) && text.substr(size, 2) != "->") ++size;
    return size;
}

}  // namespace

std::string_view Scanner::take(std::size_t size) {
    const std::string_view taken = text_.substr(at_, size);
    at_ += taken.size();
    return taken;
}

bool Scanner::accept(std::string_view token) {
    const std::size_t start = at_;
    skip_spaces();
    const bool matches = remaining().starts_with(token);
    at_ = matches ? at_ + token.size() : start;
    return matches;
}

Status Scanner::expect(std::string_view token) {
    if (accept(token)) return {};
    return unexpected(fmt::format("\"{}\"", token));
}

Status Scanner::expect_end() {
    skip_spaces();
    if (remaining().empty()) return {};
    return unexpected("end of input");
}

std::optional<std::string> Scanner::quoted() {
    if (!remaining().starts_with('"')) return std::nullopt;
    std::string value;
    for (std::size_t at = at_ + 1; at < text_.size(); ++at) {
        if (text_[at] == '"') {
            at_ = at + 1;
            return value;
        }
        if (text_[at] == '\\' && at + 1 < text_.size()) ++at;
        value += text_[at];
    }
    return std::nullopt;
}

Result<std::string> Scanner::name() {
    skip_spaces();
    std::optional<std::string> value = quoted();
    if (!value) value = trimmed(take(word_length(remaining(), is_name_character)));
    if (value->empty()) return unexpected("a name");
    return std::move(*value);
}

Result<PathStep> Scanner::path_step() {
    const bool as_text = accept(">");
    if (std::optional<std::string> key = quoted()) return PathStep{std::move(*key), {}, as_text};
    const std::string_view key = trimmed(take(word_length(remaining(), is_key_character)));
    if (key.empty()) return unexpected("a JSON key or index");
    return PathStep{std::string(key), exact_number<std::int32_t>(key), as_text};
}

Result<Field> Scanner::field() {
    Field result;
    result.name = TRY(name());
    while (accept("->")) {
        result.path.push_back(TRY(path_step()));
        TRY(check_depth(result.path.size()));
    }
    return result;
}

Error Scanner::unexpected(std::string_view expected) const {
    std::size_t size = 1;  // of the next UTF-8 character
    while (at_ + size < text_.size() && (text_[at_ + size] & 0xC0) == 0x80) ++size;
    const std::string found =
        remaining().empty() ? "end of input" : fmt::format("\"{}\"", text_.substr(at_, size));
    return pgrst<100>(fmt::format("\"failed to parse {} ({})\" (line 1, column {})", subject_,
                                  text_, at_ + 1))
        .detail(fmt::format("unexpected {} expecting {}", found, expected))
        .at(static_cast<int>(at_));
}

Status Scanner::check_depth(std::size_t depth) const {
    if (depth <= kMaxQueryDepth) return {};
    return error(SqlState::kStatementTooComplex, "the {} is nested more than {} levels deep",
                 subject_, kMaxQueryDepth)
        .at(static_cast<int>(at_));
}

}  // namespace aerolith::api::rest
