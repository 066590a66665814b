// The parser and the printer of hints. The syntax is that of pg_hint_plan 1.5.
#include <charconv>

#include "common/clip_text.h"
#include "planner/hints/plan_hints.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

struct HintWord {
    std::string_view name;
    Hint::Kind kind;
    unsigned methods = 0;
    bool takes_indexes = false;
};

constexpr unsigned kAnyScan = Hint::kSeqScan | Hint::kIndexScan | Hint::kIndexOnlyScan |
                              Hint::kBitmapScan | Hint::kTidScan,
                   kAnyJoin = Hint::kNestLoop | Hint::kHashJoin | Hint::kMergeJoin;
constexpr HintWord kHintWords[] = {
    {"SeqScan", Hint::Kind::kScan, Hint::kSeqScan},
    {"IndexScan", Hint::Kind::kScan, Hint::kIndexScan, true},
    {"IndexOnlyScan", Hint::Kind::kScan, Hint::kIndexOnlyScan | Hint::kIndexScan, true},
    {"BitmapScan", Hint::Kind::kScan, Hint::kBitmapScan, true},
    {"TidScan", Hint::Kind::kScan, Hint::kTidScan},
    {"NoSeqScan", Hint::Kind::kScan, kAnyScan & ~Hint::kSeqScan},
    {"NoIndexScan", Hint::Kind::kScan, kAnyScan & ~(Hint::kIndexScan | Hint::kIndexOnlyScan)},
    {"NoIndexOnlyScan", Hint::Kind::kScan, kAnyScan & ~Hint::kIndexOnlyScan},
    {"NoBitmapScan", Hint::Kind::kScan, kAnyScan & ~Hint::kBitmapScan},
    {"NoTidScan", Hint::Kind::kScan, kAnyScan & ~Hint::kTidScan},
    {"NestLoop", Hint::Kind::kJoin, Hint::kNestLoop},
    {"HashJoin", Hint::Kind::kJoin, Hint::kHashJoin},
    {"MergeJoin", Hint::Kind::kJoin, Hint::kMergeJoin},
    {"NoNestLoop", Hint::Kind::kJoin, kAnyJoin & ~Hint::kNestLoop},
    {"NoHashJoin", Hint::Kind::kJoin, kAnyJoin & ~Hint::kHashJoin},
    {"NoMergeJoin", Hint::Kind::kJoin, kAnyJoin & ~Hint::kMergeJoin},
    {"Memoize", Hint::Kind::kMemoize, Hint::kMemoize},
    {"NoMemoize", Hint::Kind::kMemoize},
    {"Leading", Hint::Kind::kLeading},
    {"Rows", Hint::Kind::kRows},
    {"Parallel", Hint::Kind::kParallel},
    {"Local", Hint::Kind::kPlacement, Hint::kLocal},
    {"Distributed", Hint::Kind::kPlacement, Hint::kDistributed},
    {"Set", Hint::Kind::kSet},
};

/// The planner compares each hint with each operator.
constexpr std::size_t kMaxHintBytes = 16384, kMaxHintDepth = 64;
constexpr std::string_view kHintSpaces = " \t\n\r\f\v", kHintDelimiters = " \t\n\r\f\v()\"";

/// A word, or a list in parentheses.
struct HintArgument {
    std::string word;
    std::vector<HintArgument> list = {};
};

class HintReader {
  public:
    explicit HintReader(std::string_view text) : rest_(text) {}

    /// Returns the text that is not read yet, without leading spaces.
    std::string_view rest() {
        rest_.remove_prefix(std::min(rest_.find_first_not_of(kHintSpaces), rest_.size()));
        return rest_;
    }
    /// Returns false at a syntax error.
    bool read(HintArgument& argument, std::size_t depth = 0) {
        if (!accept('(')) return read_word(argument.word);
        while (!accept(')'))
            if (depth == kMaxHintDepth || !read(argument.list.emplace_back(), depth + 1))
                return false;
        return true;
    }

  private:
    bool accept(char c) {
        if (!rest().starts_with(c)) return false;
        rest_.remove_prefix(1);
        return true;
    }
    bool read_word(std::string& word) {
        if (!accept('"')) {
            word = rest_.substr(0, rest_.find_first_of(kHintDelimiters));
            rest_.remove_prefix(word.size());
            return !word.empty();
        }
        for (std::size_t end; (end = rest_.find('"')) != rest_.npos; word += '"') {
            word += rest_.substr(0, end);
            rest_.remove_prefix(end + 1);
            if (!rest_.starts_with('"')) return !word.empty();
            rest_.remove_prefix(1);
        }
        return false;
    }

    std::string_view rest_;
};

std::optional<JoinTree> join_tree_of(const HintArgument& argument, bool is_directed) {
    if (!argument.word.empty()) return JoinTree{{argument.word}};
    if (argument.list.size() < 2 || argument.list.size() > kMaxHintDepth) return std::nullopt;
    std::optional<JoinTree> tree;
    for (const HintArgument& item : argument.list) {
        std::optional<JoinTree> side = join_tree_of(item, true);
        if (!side) return std::nullopt;
        const std::size_t count = side->relations.size() + (tree ? tree->relations.size() : 0);
        tree = tree ? JoinTree::joining(std::move(*tree), std::move(*side), is_directed)
                    : std::move(*side);
        if (tree->relations.size() != count) return std::nullopt;
    }
    return tree;
}

template <class Number>
bool read_hint_number(std::string_view text, Number& number) {
    const auto [end, problem] = std::from_chars(text.begin(), text.end(), number);
    return problem == std::errc() && end == text.end() && number >= 0 &&
           static_cast<double>(number) <= 1e100;
}

bool read_correction(std::string_view text, Hint::Rows& rows) {
    double number = 0;
    if (!read_hint_number(text.substr(1), number)) return false;
    if (text[0] == '#') rows.low = rows.high = std::max(1.0, number);
    if (text[0] == '*') rows.factor = number;
    if (text[0] == '+' || text[0] == '-') rows.offset = text[0] == '+' ? number : -number;
    return std::string_view("#*+-").find(text[0]) != text.npos;
}

/// Returns the expected arguments if `arguments` do not fit, and otherwise an empty string.
std::string_view read_arguments(const HintWord& word, const HintArgument& arguments, Hint& hint) {
    if (word.kind == Hint::Kind::kLeading) {
        const bool is_pair = arguments.list.size() == 1 && arguments.list[0].word.empty();
        std::optional<JoinTree> tree =
            join_tree_of(is_pair ? arguments.list[0] : arguments, is_pair);
        if (!tree) return "two or more different relations";
        hint.relations = tree->relations;
        hint.order = std::move(*tree);
        return {};
    }
    std::vector<std::string> words;
    for (const HintArgument& argument : arguments.list)
        if (words.emplace_back(argument.word).empty()) return "a list without parentheses";
    switch (word.kind) {
        case Hint::Kind::kScan:
            if (words.empty() || (words.size() > 1 && !word.takes_indexes))
                return word.takes_indexes ? "a relation, and optionally indexes" : "one relation";
            hint.names.assign(words.begin() + 1, words.end());
            words.resize(1);
            break;
        case Hint::Kind::kRows:
            if (words.size() < 2 || !read_correction(words.back(), hint.rows))
                return "relations, and #, +, - or * with a number";
            words.pop_back();
            break;
        case Hint::Kind::kParallel:
            hint.is_hard = words.size() == 3 && equals_ignoring_case(words[2], "hard");
            if (words.size() != 2U + (hint.is_hard || (words.size() == 3 &&
                                                       equals_ignoring_case(words[2], "soft"))) ||
                !read_hint_number(words[1], hint.workers))
                return "a relation, a number of workers, and optionally soft or hard";
            words.resize(1);
            break;
        case Hint::Kind::kSet:
            if (words.size() != 2) return "a setting and its value";
            hint.names = std::exchange(words, {});
            break;
        case Hint::Kind::kPlacement:
            break;
        default:
            if (words.size() < 2) return "two or more relations";
    }
    std::ranges::sort(words);
    if (std::ranges::adjacent_find(words) != words.end()) return "different relations";
    hint.relations = std::move(words);
    return {};
}

std::string printed_word(std::string_view word) {
    // A name must not end or begin a comment.
    if (!word.empty() && word.find_first_of(kHintDelimiters) == word.npos && !word.ends_with('*'))
        return std::string(word);
    std::string quoted = "\"";
    for (const char c : word) quoted.append(c == '"' ? 2 : 1, c);
    return quoted + '"';
}

std::string printed_words(const std::vector<std::string>& words) {
    std::string text;
    for (const std::string& word : words) text += (text.empty() ? "" : " ") + printed_word(word);
    return text;
}

std::string printed_tree(const JoinTree& tree) {
    if (!tree.sides.empty())
        return fmt::format("({} {})", printed_tree(tree.sides[0]), printed_tree(tree.sides[1]));
    return tree.relations.size() == 1 ? printed_word(tree.relations[0])
                                      : "(" + printed_words(tree.relations) + ")";
}

}  // namespace

PlanHints parse_hints(std::string_view text, std::vector<std::string>& problems) {
    PlanHints hints;
    if (text.size() > kMaxHintBytes) {
        problems.push_back(fmt::format("the hints are longer than {} bytes", kMaxHintBytes));
        return hints;
    }
    for (HintReader reader(text); !reader.rest().empty();) {
        const std::string_view start = reader.rest();
        HintArgument name, arguments;
        if (!reader.read(name) || name.word.empty() || !reader.rest().starts_with('(') ||
            !reader.read(arguments)) {
            problems.push_back(
                fmt::format("syntax error in the hints at or near \"{}\"", clip_text(start, 60)));
            break;
        }
        const std::string_view written =
            trim_spaces(start.substr(0, start.size() - reader.rest().size()));
        const auto* word = std::ranges::find_if(kHintWords, [&](const HintWord& each) {
            return equals_ignoring_case(name.word, with_ascii_lower(each.name));
        });
        if (word == std::end(kHintWords)) {
            problems.push_back(fmt::format("hint {} is not supported", written));
            continue;
        }
        Hint hint{.kind = word->kind, .methods = word->methods, .text = std::string(written)};
        if (const std::string_view expected = read_arguments(*word, arguments, hint);
            !expected.empty()) {
            problems.push_back(fmt::format("hint {} needs {}", written, expected));
            continue;
        }
        std::erase_if(hints.all, [&](const Hint& earlier) {
            const bool conflicts =
                earlier.kind == hint.kind && earlier.relations == hint.relations &&
                (hint.kind != Hint::Kind::kSet || earlier.names[0] == hint.names[0]);
            if (conflicts && earlier.text != hint.text)
                problems.push_back(fmt::format("hint {} is replaced by {}", earlier.text, written));
            return conflicts;
        });
        hints.all.push_back(std::move(hint));
    }
    return hints;
}

std::string print_hints(const PlanHints& hints) {
    std::string text;
    for (const Hint& hint : hints.all) {
        const auto* word = std::ranges::find_if(kHintWords, [&](const HintWord& each) {
            return each.kind == hint.kind && (each.methods & hint.methods) == hint.methods;
        });
        ASSERT(word != std::end(kHintWords));
        text += fmt::format("{}{}({}{}{})", text.empty() ? "" : " ", word->name,
                            hint.kind == Hint::Kind::kLeading ? printed_tree(hint.order)
                                                              : printed_words(hint.relations),
                            hint.names.empty() ? "" : " ", printed_words(hint.names));
    }
    return text;
}

}  // namespace aerolith
