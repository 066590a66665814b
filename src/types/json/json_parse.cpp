#include "common/bytes.h"
#include "common/stack_depth.h"
#include "common/stop_point.h"
#include "types/json/json_error_offset.h"
#include "types/json/json_tape.h"
#include "types/numeric/numeric.h"
#include "types/text/database_encoding.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// A non-recursive JSON parser with PostgreSQL's error messages. If `tape` is nullptr, it only checks the syntax. A
/// member function that fails sets `error_` and returns false.
class JsonReader {
  public:
    JsonReader(std::string_view text, JsonNumbers numbers, JsonTape* tape)
        : begin_(text.data()),
          at_(begin_),
          end_(begin_ + text.size()),
          numbers_(numbers),
          tape_(tape) {}

    Status read() {
        if (document()) return {};
        return std::move(*error_);
    }
    int bytes_read() const { return static_cast<int>(at_ - begin_); }

  private:
    struct Open {
        std::uint32_t node, count;
        char closer;
    };

    bool document() {
        for (WorkCounter work;; work.add()) {
            const char first = peek();
            if (first == '{' || first == '[') {
                if (!open(first)) return false;
                if (peek() != open_.back().closer) {
                    if (!begin_part("Expected string or \"}\"")) return false;
                    continue;
                }
            } else if (!(first == '"' ? string() : word())) {
                return false;
            }
            while (!open_.empty() && peek() == open_.back().closer) close();
            const char next = peek();
            if (open_.empty()) return at_ == end_ || unexpected("Expected end of input");
            if (next != ',')
                return unexpected(fmt::format("Expected \",\" or \"{}\"", open_.back().closer));
            ++at_;
            if (!begin_part("Expected string")) return false;
        }
    }
    bool open(char bracket) {
        if (open_.size() == kMaxJsonLevels) return fail(stack_depth_exceeded());
        open_.push_back({nodes_, 0, bracket == '{' ? '}' : ']'});
        // NOLINTNEXTLINE(bugprone-string-constructor): an empty view marks the position
        add(bracket == '{' ? JsonKind::kObject : JsonKind::kArray, {at_++, 0});
        return true;
    }
    void close() {
        if (tape_) {
            JsonTape::Node& node = tape_->nodes[open_.back().node];
            node.size = open_.back().count;
            node.end = nodes_;
        }
        open_.pop_back();
        ++at_;
    }
    /// Starts the next array element or object member, consuming a member's key and colon.
    bool begin_part(std::string_view expectation) {
        ++open_.back().count;
        if (open_.back().closer == ']') return true;
        if (peek() != '"') return unexpected(expectation);
        if (!string()) return false;
        if (peek() != ':') return unexpected("Expected \":\"");
        ++at_;
        return true;
    }
    [[gnu::always_inline]] void add(JsonKind kind, std::string_view text) {
        if (!tape_) return;
        JsonTape::Node& node = tape_->nodes.emplace_back();
        node.data = text.data();
        node.size = static_cast<std::uint32_t>(text.size());
        node.end = ++nodes_;
        node.kind = kind;
        tape_->text_bytes += text.size();
    }
    /// Skips whitespace and returns the first byte of the next token, or 0 at the end of the input.
    [[gnu::always_inline]] char peek() {
        for (; at_ < end_; ++at_)
            if (*at_ != ' ' && *at_ != '\t' && *at_ != '\n' && *at_ != '\r') return *at_;
        return 0;
    }

    static bool is_digit(char c) { return c >= '0' && c <= '9'; }
    static bool is_word(char c) {
        return is_digit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || c == '_' || (c & 0x80);
    }
    static bool is_punctuation(char c) {
        return std::string_view("{}[],:").find(c) != std::string_view::npos;
    }
    // NOLINTNEXTLINE(bugprone-inc-dec-in-conditions): && orders the accesses
    bool take(char c) { return at_ < end_ && *at_ == c && ++at_; }
    template <bool (*fits)(char)>
    bool take_all() {
        const char* start = at_;
        at_ = std::find_if_not(at_, end_, [](char c) { return fits(c); });
        return at_ > start;
    }

    bool word() {
        if (at_ < end_ && (*at_ == '-' || is_digit(*at_))) return number();
        const char* start = at_;
        if (!take_all<is_word>()) {
            if (at_ == end_ || is_punctuation(*at_)) return unexpected("Expected JSON value");
            ++at_;
        }
        const std::string_view token(start, at_);
        if (token != "true" && token != "false" && token != "null") return invalid_token(start);
        add(*start == 't'   ? JsonKind::kTrue
            : *start == 'f' ? JsonKind::kFalse
                            : JsonKind::kNull,
            // NOLINTNEXTLINE(bugprone-string-constructor): an empty view marks the position
            {start, 0});
        return true;
    }
    bool number() {
        const char* start = at_;
        take('-');
        bool valid = take('0') || take_all<is_digit>();
        if (take('.')) valid &= take_all<is_digit>();
        const bool has_exponent = take('e') || take('E');
        if (has_exponent) {
            if (!take('+')) take('-');
            valid &= take_all<is_digit>();
        }
        if (take_all<is_word>() || !valid) return invalid_token(start);
        std::string_view text(start, at_);
        constexpr std::size_t kSurelyFits = 1000;
        const bool is_as_printed =
            !has_exponent && !text.starts_with("-0") && text.size() < kSurelyFits;
        if (!is_as_printed && numbers_ == JsonNumbers::kAsNumeric) {
            Result<Numeric> parsed = parse_numeric(text);
            if (!parsed.ok()) return fail(parsed.take_error());
            text = tape_->decoded.copy(numeric_text(*parsed));
        }
        add(JsonKind::kNumber, text);
        return true;
    }

    /// Returns a pointer to the next quote, backslash or control character. Scans eight bytes at a time.
    const char* plain_end(const char* at) const {
        constexpr std::uint64_t kOnes = 0x0101010101010101;
        for (; end_ - at >= 8; at += 8) {
            const auto bytes = load_little<std::uint64_t>(at);
            const std::uint64_t borrows = ((bytes ^ kOnes * '"') - kOnes) |
                                          ((bytes ^ kOnes * '\\') - kOnes) | (bytes - kOnes * ' ');
            if (const std::uint64_t found = borrows & ~bytes & kOnes * 0x80)
                return at + std::countr_zero(found) / 8;
        }
        while (at < end_ && *at != '"' && *at != '\\' && static_cast<unsigned char>(*at) >= ' ')
            ++at;
        return at;
    }
    bool string() {
        const char* start = at_;
        at_ = plain_end(start + 1);
        if (!take('"')) return escaped_string(start);
        add(JsonKind::kString, {start + 1, at_ - 1});
        return true;
    }
    [[gnu::noinline]] bool escaped_string(const char* start) {
        std::string text(start + 1, at_);
        for (WorkCounter work; !take('"'); work.add()) {
            if (at_ < end_ && !take('\\'))
                return invalid(
                    fmt::format("Character with value 0x{:02x} must be escaped.", int{*at_}));
            if (at_ == end_) return invalid_token(start);
            if (!escape(start, text)) return false;
            const char* plain = std::exchange(at_, plain_end(at_));
            text.append(plain, at_);
        }
        if (tape_) add(JsonKind::kString, tape_->decoded.copy(text));
        return true;
    }
    bool escape(const char* token, std::string& out) {
        if (take('u')) return code_point(token, out);
        constexpr std::string_view kLetters = "\"\\/bfnrt", kMeanings = "\"\\/\b\f\n\r\t";
        const std::string_view letter = take_character();
        const std::size_t place = kLetters.find(letter);
        if (place == kLetters.npos)
            return invalid(fmt::format("Escape sequence \"\\{}\" is invalid.", letter));
        out += kMeanings[place];
        return true;
    }
    bool code_point(const char* token, std::string& out) {
        constexpr std::string_view kLoneHalf =
            "Unicode low surrogate must follow a high surrogate.";
        auto is_high = [](char32_t code) { return code >= 0xD800 && code < 0xDC00; };
        auto is_low = [](char32_t code) { return code >= 0xDC00 && code < 0xE000; };
        char32_t code = 0, low = 0;
        if (!hexadecimal(token, code)) return false;
        if (!tape_) return true;
        if (code == 0) {
            return fail(
                Error(SqlState::kUntranslatableCharacter, "unsupported Unicode escape sequence")
                    .detail("\\u0000 cannot be converted to text.")
                    .context(place()));
        }
        if (is_low(code)) return invalid(kLoneHalf);
        if (is_high(code)) {
            if (!take('\\') || !take('u'))
                return take_character().empty() ? invalid_token(token) : invalid(kLoneHalf);
            if (!hexadecimal(token, low)) return false;
            if (is_high(low))
                return invalid("Unicode high surrogate must not follow a high surrogate.");
            if (!is_low(low)) return invalid(kLoneHalf);
            code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
        }
        Status appended = append_escaped_character(code, out);
        return appended.ok() || fail(appended.take_error());
    }
    bool hexadecimal(const char* token, char32_t& code) {
        for (int digit = 0; digit < 4; ++digit) {
            if (at_ == end_) return invalid_token(token);
            const char c = take_character()[0];
            if (!std::isxdigit(static_cast<unsigned char>(c)))
                return invalid("\"\\u\" must be followed by four hexadecimal digits.");
            code = code * 16 + static_cast<char32_t>(is_digit(c) ? c - '0' : (c | 0x20) - 'a' + 10);
        }
        return true;
    }
    std::string_view take_character() {
        const char* start = at_;
        if (at_ < end_) at_ = std::find_if_not(at_ + 1, end_, is_continuation);
        return {start, at_};
    }

    [[gnu::cold]] bool unexpected(std::string_view expectation) {
        if (at_ == end_) return invalid("The input string ended unexpectedly.");
        const char* start = at_;
        numbers_ = JsonNumbers::kAsWritten;
        if (is_punctuation(*at_))
            ++at_;
        else if (!(*at_ == '"' ? string() : word()))
            return false;
        return invalid(
            fmt::format("{}, but found \"{}\".", expectation, std::string_view(start, at_)));
    }
    [[gnu::cold]] bool invalid_token(const char* start) {
        return invalid(fmt::format("Token \"{}\" is invalid.", std::string_view(start, at_)));
    }
    [[gnu::cold]] bool invalid(std::string_view detail) {
        return fail(
            Error(SqlState::kInvalidTextRepresentation, "invalid input syntax for type json")
                .detail(std::string(detail))
                .context(place()));
    }
    bool fail(Error error) {
        error_ = std::move(error);
        return false;
    }
    /// Returns the error context, which quotes the last part of the input that was read.
    std::string place() const {
        constexpr std::size_t kShown = 49;
        const std::string_view read(begin_, at_), line = read.substr(read.rfind('\n') + 1);
        std::size_t cut = line.size() - std::min(line.size(), kShown);
        while (cut < line.size() && is_continuation(line[cut])) ++cut;
        if (cut <= 3) cut = 0;
        const bool goes_on = at_ < end_ && *at_ != '\n' && *at_ != '\r';
        return fmt::format("JSON data, line {}: {}{}{}", std::ranges::count(read, '\n') + 1,
                           cut ? "..." : "", line.substr(cut), goes_on ? "..." : "");
    }

    const char *begin_, *at_, *end_;
    JsonNumbers numbers_;
    JsonTape* tape_;
    std::uint32_t nodes_ = 0;
    boost::container::small_vector<Open, 16> open_;
    std::optional<Error> error_;
};

}  // namespace

Status read_json_tape(std::string_view text, JsonNumbers numbers, JsonTape& tape) {
    return JsonReader(text, numbers, &tape).read();
}

Status check_json(std::string_view text) {
    return JsonReader(text, JsonNumbers::kAsWritten, nullptr).read();
}

int json_error_offset(std::string_view text) {
    JsonReader reader(text, JsonNumbers::kAsWritten, nullptr);
    return reader.read().ok() ? -1 : std::max(reader.bytes_read() - 1, 0);
}

void append_json_string(std::string_view text, std::string& out) {
    constexpr std::string_view kMeanings = "\"\\\b\f\n\r\t", kLetters = "\"\\bfnrt";
    out += '"';
    std::size_t copied = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (static_cast<unsigned char>(c) >= 0x20 && c != '"' && c != '\\') continue;
        out += text.substr(copied, at - copied);
        copied = at + 1;
        if (const std::size_t place = kMeanings.find(c); place != kMeanings.npos)
            out.append({'\\', kLetters[place]});
        else
            fmt::format_to(std::back_inserter(out), "\\u{:04x}", static_cast<int>(c));
    }
    out += text.substr(copied);
    out += '"';
}

}  // namespace aerolith
