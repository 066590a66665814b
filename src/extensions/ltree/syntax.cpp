// The text formats of ltree, lquery and ltxtquery.
#include <fmt/ranges.h>
#include <unicode/uchar.h>

#include "common/stop_point.h"
#include "extensions/ltree/patterns.h"
#include "types/text/utf8.h"

namespace aerolith::ltree {
namespace {

class LabelReader {
  public:
    LabelReader(std::string_view text, std::string_view type) : text_(text), type_(type) {}

    std::string_view rest() const { return text_.substr(at_); }
    bool accept(char symbol) {
        if (!rest().starts_with(symbol)) return false;
        ++at_;
        return true;
    }
    Error unexpected() const {
        if (rest().empty())
            return error(SqlState::kSyntaxError, "{} syntax error", type_)
                .detail("Unexpected end of input.");
        return error(SqlState::kSyntaxError, "{} syntax error at character {}", type_,
                     position(at_));
    }

    Status check_level_count(std::string_view noun) const {
        const auto count = static_cast<std::size_t>(std::ranges::count(text_, '.')) + 1;
        if (count <= kMaxLevels) return {};
        return error(SqlState::kProgramLimitExceeded,
                     "number of {} {} ({}) exceeds the maximum allowed ({})", type_, noun, count,
                     kMaxLevels);
    }

    Result<std::string_view> label() {
        constexpr std::size_t kMaxLength = 255;
        const std::size_t first = at_;
        std::size_t length = 0;
        WorkCounter work;
        for (std::size_t next = at_; next < text_.size(); at_ = next, ++length) {
            const auto character = static_cast<UChar32>(next_character(text_, next));
            if (character != '_' && character != '-' && !u_isUAlphabetic(character) &&
                !u_isdigit(character))
                break;
            work.add(next - at_);
        }
        if (length == 0) return unexpected();
        if (length <= kMaxLength) return text_.substr(first, at_ - first);
        return Error(SqlState::kNameTooLong, "label string is too long")
            .detail(fmt::format("Label length is {}, must be at most {}, at character {}.", length,
                                kMaxLength, position(at_)));
    }

    /// Reads a label with its modifiers.
    Result<std::string> word() {
        std::string canonical(TRY(label()));
        const std::string_view modifiers = rest().substr(0, rest().find_first_not_of("%@*"));
        at_ += modifiers.size();
        for (char modifier : {'%', '@', '*'})
            if (modifiers.find(modifier) != modifiers.npos) canonical += modifier;
        return canonical;
    }

    Result<Pattern::Level> level() {
        Pattern::Level level;
        if (accept('*')) {
            level.low = 0;
            level.high = kMaxLevels;
        } else {
            level.negated = accept('!');
            if (level.negated && (rest().empty() || rest().starts_with('.')))
                return error(SqlState::kSyntaxError, "lquery syntax error at character {}",
                             position(at_))
                    .detail("Empty labels are not allowed.");
            do level.words.push_back(TRY(word()));
            while (accept('|'));
        }
        level.has_count = accept('{');
        if (!level.has_count) return level;
        if (rest().starts_with('}')) return unexpected();
        level.low = level.high = TRY(limit("Low", 0));
        const std::size_t comma = at_;
        if (accept(',')) level.high = TRY(limit("High", kMaxLevels));
        if (level.low > level.high)
            return Error(SqlState::kSyntaxError, "lquery syntax error")
                .detail(
                    fmt::format("Low limit ({}) is greater than high limit ({}), at character {}.",
                                level.low, level.high, position(comma + 1)));
        if (!accept('}')) return unexpected();
        return level;
    }

  private:
    std::size_t position(std::size_t at) const { return count_characters(text_.substr(0, at)) + 1; }

    Result<std::size_t> limit(std::string_view which, std::size_t otherwise) {
        const std::string digits(rest().substr(0, rest().find_first_not_of("0123456789")));
        const std::size_t value =
            digits.empty() ? otherwise : std::strtoul(digits.c_str(), nullptr, 10);
        if (value > kMaxLevels)
            return Error(SqlState::kProgramLimitExceeded, "lquery syntax error")
                .detail(
                    fmt::format("{} limit ({}) exceeds the maximum allowed ({}), at character {}.",
                                which, value, kMaxLevels, position(at_)));
        at_ += digits.size();
        return value;
    }

    const std::string_view text_, type_;
    std::size_t at_ = 0;
};

Result<std::string> read_query_word(std::string_view& rest) {
    LabelReader reader(rest, "ltxtquery");
    Result<std::string> word = reader.word();
    rest = reader.rest();
    if (word.ok()) return word;
    if (word.error().state() == SqlState::kNameTooLong)
        return Error(SqlState::kInvalidParameterValue, "word is too long");
    return Error(SqlState::kSyntaxError, "operand syntax error");
}

}  // namespace

Result<Path> Path::parse(std::string_view text) {
    if (text.empty()) return Path{text};
    LabelReader reader(text, "ltree");
    TRY(reader.check_level_count("labels"));
    do TRY(reader.label());
    while (reader.accept('.'));
    if (!reader.rest().empty()) return reader.unexpected();
    return Path{text};
}

Result<Pattern> Pattern::parse(std::string_view text) {
    LabelReader reader(text, "lquery");
    TRY(reader.check_level_count("items"));
    Pattern pattern;
    do pattern.levels.push_back(TRY(reader.level()));
    while (reader.accept('.'));
    if (!reader.rest().empty()) return reader.unexpected();
    return pattern;
}

std::string Pattern::text() const {
    std::string out;
    for (const Level& level : levels) {
        if (!out.empty()) out += '.';
        if (level.negated) out += '!';
        out += level.words.empty() ? "*" : fmt::to_string(fmt::join(level.words, "|"));
        if (!level.has_count || (level.words.empty() && level.low == 0 && level.high == kMaxLevels))
            continue;
        if (level.low == level.high)
            out += fmt::format("{{{}}}", level.low);
        else
            out += fmt::format("{{{},{}}}", level.low == 0 ? "" : std::to_string(level.low),
                               level.high == kMaxLevels ? "" : std::to_string(level.high));
    }
    return out;
}

Result<AnyPattern> AnyPattern::parse(std::string_view array) {
    AnyPattern any;
    for (std::string_view text : TRY(elements_of(array)))
        any.patterns.push_back(TRY(Pattern::parse(text)));
    return any;
}

Result<WordQuery> WordQuery::parse(std::string_view text) {
    return WordQuery{TRY(BooleanQuery::parse(text, read_query_word))};
}

}  // namespace aerolith::ltree
