#include "functions/regex/bracket.h"

#include <algorithm>

#include "functions/regex/byte_codes.h"
#include "functions/regex/escape.h"
#include "functions/regex/parser.h"

namespace aerolith {
namespace {

constexpr std::string_view kControlNames[] = {
    "NUL", "SOH", "STX", "ETX", "EOT", "ENQ", "ACK", "BEL", "BS",  "HT",  "LF",
    "VT",  "FF",  "CR",  "SO",  "SI",  "DLE", "DC1", "DC2", "DC3", "DC4", "NAK",
    "SYN", "ETB", "CAN", "EM",  "SUB", "ESC", "IS4", "IS3", "IS2", "IS1"};

constexpr std::string_view kDigitNames[] = {"zero", "one", "two",   "three", "four",
                                            "five", "six", "seven", "eight", "nine"};

constexpr std::pair<std::string_view, char32_t> kOtherCharacterNames[] = {
    {"alert", '\a'},
    {"backspace", '\b'},
    {"tab", '\t'},
    {"newline", '\n'},
    {"vertical-tab", '\v'},
    {"form-feed", '\f'},
    {"carriage-return", '\r'},
    {"FS", '\x1C'},
    {"GS", '\x1D'},
    {"RS", '\x1E'},
    {"US", '\x1F'},
    {"DEL", '\x7F'},
    {"space", ' '},
    {"exclamation-mark", '!'},
    {"quotation-mark", '"'},
    {"number-sign", '#'},
    {"dollar-sign", '$'},
    {"percent-sign", '%'},
    {"ampersand", '&'},
    {"apostrophe", '\''},
    {"left-parenthesis", '('},
    {"right-parenthesis", ')'},
    {"asterisk", '*'},
    {"plus-sign", '+'},
    {"comma", ','},
    {"hyphen", '-'},
    {"hyphen-minus", '-'},
    {"period", '.'},
    {"full-stop", '.'},
    {"slash", '/'},
    {"solidus", '/'},
    {"colon", ':'},
    {"semicolon", ';'},
    {"less-than-sign", '<'},
    {"equals-sign", '='},
    {"greater-than-sign", '>'},
    {"question-mark", '?'},
    {"commercial-at", '@'},
    {"left-square-bracket", '['},
    {"backslash", '\\'},
    {"reverse-solidus", '\\'},
    {"right-square-bracket", ']'},
    {"circumflex", '^'},
    {"circumflex-accent", '^'},
    {"underscore", '_'},
    {"low-line", '_'},
    {"grave-accent", '`'},
    {"left-brace", '{'},
    {"left-curly-bracket", '{'},
    {"vertical-line", '|'},
    {"right-brace", '}'},
    {"right-curly-bracket", '}'},
    {"tilde", '~'}};

/// Returns the character that [.name.] denotes. `name` is a single character or the POSIX name of an ASCII character.
/// Returns `nullopt` for an unknown name.
std::optional<char32_t> collating_element(std::u32string_view name) {
    if (name.size() == 1) return name[0];
    auto is = [&](std::string_view other) {
        return std::equal(name.begin(), name.end(), other.begin(), other.end(),
                          [](char32_t a, char b) { return a == static_cast<char32_t>(b); });
    };
    for (char32_t code = 0; code < std::size(kControlNames); ++code)
        if (is(kControlNames[code])) return code;
    for (char32_t digit = 0; digit < std::size(kDigitNames); ++digit)
        if (is(kDigitNames[digit])) return '0' + digit;
    for (const auto& [known, character] : kOtherCharacterNames)
        if (is(known)) return character;
    return std::nullopt;
}

class BracketReader {
  public:
    BracketReader(PatternReader& reader, const RegexOptions& options)
        : reader_(reader), options_(options) {}

    Result<CharacterSet> read() {
        bool negated = reader_.eat('^');
        for (bool first = true; first || reader_.peek() != ']'; first = false) {
            if (reader_.done()) return unbalanced();
            if (!first && sees_range()) return bad_range();
            auto start = TRY(item());
            if (!start) continue;
            char32_t end = *start;
            if (sees_range()) {
                reader_.take();
                end = TRY(end_of_range());
            }
            TRY(add_range(*start, end));
        }
        reader_.take();
        if (!negated) return CharacterSet(std::move(ranges_));
        if (options_.stop_at_newline) ranges_.push_back({'\n', '\n'});
        return CharacterSet(std::move(ranges_)).complement();
    }

  private:
    static Error unbalanced() { return invalid_regex("brackets [] not balanced"); }
    static Error bad_range() { return invalid_regex("invalid character range"); }

    bool sees_range() const { return reader_.peek() == '-' && reader_.peek(1) != ']'; }

    /// Returns the next character, which may begin a range. If the item is a class, adds it and returns `nullopt`.
    Result<std::optional<char32_t>> item() {
        char32_t c = reader_.take();
        if (c == '\\' && options_.dialect == RegexOptions::Dialect::kAdvanced) {
            RegexEscape escape = TRY(read_escape(reader_, 0));
            if (escape.kind == RegexEscape::Kind::kCharacter) return std::optional(escape.value);
            if (escape.kind != RegexEscape::Kind::kClass)
                return invalid_regex("invalid escape \\ sequence");
            add(escape.characters);
            return std::optional<char32_t>();
        }
        if (c != '[') return std::optional(c);
        if (reader_.done()) return unbalanced();
        if (reader_.eat('.')) return std::optional(TRY(element(U".]")));
        if (reader_.eat('=')) {
            char32_t alike = TRY(element(U"=]"));
            add(alike, alike);
            return std::optional<char32_t>();
        }
        if (!reader_.eat(':')) return std::optional(c);
        TRY(named_class());
        return std::optional<char32_t>();
    }

    Result<char32_t> end_of_range() {
        if (reader_.done()) return unbalanced();
        if (reader_.sees(U"[:") || reader_.sees(U"[=")) return bad_range();
        auto end = TRY(item());
        if (!end) return bad_range();
        return *end;
    }

    Result<char32_t> element(std::u32string_view closing) {
        auto name = reader_.until(closing);
        if (!name) return unbalanced();
        auto character = name->empty() ? std::nullopt : collating_element(*name);
        if (!character) return invalid_regex("invalid collating element");
        return *character;
    }

    Status named_class() {
        auto wide = reader_.until(U":]");
        if (!wide) return unbalanced();
        std::string name;
        for (char32_t c : *wide) name += c < 0x80 ? static_cast<char>(c) : '?';
        if (options_.ignore_case && (name == "upper" || name == "lower")) name = "alpha";
        const CharacterSet* named = character_class(name);
        if (!named) return invalid_regex("invalid character class");
        add(*named);
        return {};
    }

    Status add_range(char32_t first, char32_t last) {
        if (const std::optional<char32_t> from = byte_of_character(first); from && last > 0x7F) {
            const char32_t to = byte_of_character(last).value_or(0xFF);
            if (to < *from) return bad_range();
            for (char32_t byte = *from; byte <= to; ++byte) {
                const char32_t member = character_of_code(byte);
                add(member, member);
            }
            return {};
        }
        if (last < first) return bad_range();
        add(first, last);
        return {};
    }

    void add(const CharacterSet& named) {
        const CharacterSet characters = options_.is_ascii_ctype ? in_ascii_ctype(named) : named;
        ranges_.insert(ranges_.end(), characters.ranges().begin(), characters.ranges().end());
    }
    void add(char32_t first, char32_t last) {
        if (!options_.ignore_case) return ranges_.push_back({first, last});
        if (first == last && (first <= 0x7F || !options_.is_ascii_ctype))
            return add_cases(first, ranges_);
        ranges_.push_back({first, last});
        if (options_.is_ascii_ctype) last = std::min<char32_t>(last, 0x7F);
        // Only characters in these classes have another case.
        for (std::string_view cased : {"upper", "lower"}) {
            for (auto [from, to] : character_class(cased)->ranges())
                for (char32_t c = std::max(from, first); c <= std::min(to, last); ++c)
                    add_cases(c, ranges_);
        }
    }

    PatternReader& reader_;
    const RegexOptions& options_;
    std::vector<CharacterSet::Range> ranges_;
};

}  // namespace

Result<CharacterSet> read_bracket(PatternReader& reader, const RegexOptions& options) {
    return BracketReader(reader, options).read();
}

}  // namespace aerolith
