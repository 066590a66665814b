#include "functions/regex/parser.h"

#include <map>

#include "functions/regex/bracket.h"
#include "functions/regex/escape.h"
#include "functions/regex/options.h"

namespace aerolith {
namespace {

// Larger automata take too long to build. Nesting is limited because the tree is traversed recursively.
constexpr std::uint64_t kMaxStates = 50'000;
constexpr std::size_t kDeepestNesting = 200;
constexpr int kMaxRounds = 255;

class PatternParser {
    using Kind = RegexNode::Kind;
    using Dialect = RegexOptions::Dialect;
    using Node = const RegexNode*;

  public:
    PatternParser(std::string_view pattern, const RegexOptions& options)
        : reader_(pattern), options_(options) {}

    Result<RegexSyntax> parse() {
        TRY(read_options(reader_, options_));
        syntax_.ignore_case = options_.ignore_case;
        levels_.emplace_back();
        while (!reader_.done()) {
            TRY(options_.dialect == Dialect::kLiteral ? add(character(reader_.take())) : item());
            skip_what_does_not_count();
        }
        if (levels_.size() > 1) return unbalanced();
        syntax_.root = body_of(levels_[0]);
        if (syntax_.root->size > kMaxStates) return too_complex();
        return std::move(syntax_);
    }

  private:
    /// The parse state of an open group, a lookaround constraint or the whole pattern.
    struct Level {
        RegexNode around;
        bool in_look = false;
        std::vector<Node> branches, items;
    };
    struct Quantifier {
        int min, max;
        Greediness length_preference;
    };

    static Error unbalanced() { return invalid_regex("parentheses () not balanced"); }
    static Error too_complex() { return invalid_regex("regular expression is too complex"); }
    static Error nothing_to_repeat() { return invalid_regex("quantifier operand invalid"); }
    static Error bad_bound() { return invalid_regex("invalid repetition count(s)"); }

    bool basic() const { return options_.dialect == Dialect::kBasic; }
    bool advanced() const { return options_.dialect == Dialect::kAdvanced; }
    std::vector<Node>& items() { return levels_.back().items; }

    void skip_what_does_not_count() {
        if (options_.dialect == Dialect::kLiteral) return;
        do {
            if (options_.expanded) reader_.skip_space();
        } while (advanced() && reader_.sees(U"(?#") && skip_comment());
    }
    bool skip_comment() {
        while (!reader_.done() && reader_.take() != ')') {
        }
        return true;
    }

    Status item() {
        skip_what_does_not_count();
        if (reader_.done()) return {};
        return basic() ? basic_item() : extended_item();
    }

    Status extended_item() {
        if (sees_quantifier()) return nothing_to_repeat();
        char32_t c = reader_.take();
        switch (c) {
            case '|':
                end_branch();
                return {};
            case '(':
                return open();
            case ')':
                if (levels_.size() > 1) return close();
                if (advanced()) return unbalanced();
                return add(character(c));
            case '^':
            case '$':
                return add_edge(c);
            case '\\':
                return escaped();
            default:
                return common_item(c);
        }
    }

    Status basic_item() {
        bool first = items().empty();
        char32_t c = reader_.take();
        if (c == '*' && !first && !after_caret_) return nothing_to_repeat();
        after_caret_ = c == '^' && first;
        if (after_caret_) return add_edge(c);
        if (c == '$') {
            if (options_.expanded) reader_.skip_space();
            if (reader_.done() || reader_.sees(U"\\)")) return add_edge(c);
        }
        if (c != '\\') return common_item(c);
        if (reader_.done()) return invalid_regex("invalid escape \\ sequence");
        c = reader_.take();
        if (c == '{') return nothing_to_repeat();
        if (c == '(') return open_group(true);
        if (c == ')') return levels_.size() > 1 ? close() : Status(unbalanced());
        if (c == '<' || c == '>') return add_edge(c == '<' ? 'm' : 'M');
        if (c >= '1' && c <= '9') return add_reference(static_cast<int>(c - '0'));
        return add(character(c));
    }

    /// Parses the items that have the same syntax in all dialects.
    Status common_item(char32_t c) {
        if (c == '.') {
            CharacterSet newline = CharacterSet::of('\n');
            return add(set(options_.stop_at_newline ? newline.complement() : CharacterSet::all()));
        }
        if (c != '[') return add(character(c));
        if (reader_.eat(U"[:<:]]")) return add_edge('m');
        if (reader_.eat(U"[:>:]]")) return add_edge('M');
        return add(set(TRY(read_bracket(reader_, options_))));
    }

    Status escaped() {
        if (reader_.done()) return invalid_regex("invalid escape \\ sequence");
        if (!advanced()) return add(character(reader_.take()));
        RegexEscape escape = TRY(read_escape(reader_, syntax_.groups));
        switch (escape.kind) {
            case RegexEscape::Kind::kCharacter:
                return add(character(escape.value));
            case RegexEscape::Kind::kClass:
                return add(set(of_ctype(escape.characters)));
            case RegexEscape::Kind::kReference:
                return add_reference(static_cast<int>(escape.value));
            case RegexEscape::Kind::kEdge:
                return add_edge(escape.value);
        }
        return {};
    }

    Status open() {
        if (!advanced() || !reader_.eat('?')) return open_group(true);
        if (reader_.eat(':')) return open_group(false);
        RegexNode look{.kind = Kind::kLook};
        look.ahead = !reader_.eat('<');
        char32_t sign = reader_.done() ? 0 : reader_.take();
        if (sign != '=' && sign != '!') return nothing_to_repeat();
        look.negated = sign == '!';
        return open_level(std::move(look), true);
    }
    Status open_group(bool remembered) {
        bool in_look = levels_.back().in_look;
        RegexNode group{.kind = Kind::kGroup};
        if (remembered && !in_look) group.number = ++syntax_.groups;
        return open_level(std::move(group), in_look);
    }
    Status open_level(RegexNode around, bool in_look) {
        if (levels_.size() > kDeepestNesting) return too_complex();
        levels_.push_back({std::move(around), in_look, {}, {}});
        return {};
    }

    void end_branch() {
        Level& level = levels_.back();
        level.branches.push_back(syntax_.nodes.sequence(std::move(level.items)));
        level.items.clear();
    }
    Node body_of(Level& level) {
        end_branch();
        if (level.branches.size() == 1) return level.branches[0];
        return syntax_.nodes.add({.kind = Kind::kChoice, .parts = std::move(level.branches)});
    }

    Status close() {
        Node body = body_of(levels_.back());
        RegexNode around = std::move(levels_.back().around);
        levels_.pop_back();
        if (around.kind == Kind::kLook) return add_look(std::move(around), body);
        around.parts = {body};
        if (around.number) {
            closed_.resize(static_cast<std::size_t>(syntax_.groups) + 1);
            closed_[static_cast<std::size_t>(around.number)] = body;
        }
        return add(syntax_.nodes.add(std::move(around)));
    }

    Status add_reference(int number) {
        auto group = static_cast<std::size_t>(number);
        if (levels_.back().in_look || group >= closed_.size() || !closed_[group])
            return invalid_regex("invalid backreference number");
        syntax_.has_references = true;
        return add(syntax_.nodes.add(
            {.kind = Kind::kReference, .number = number, .parts = {closed_[group]}}));
    }

    /// Adds an atom, together with its quantifier if one follows.
    Status add(Node node) {
        skip_what_does_not_count();
        if (options_.dialect != Dialect::kLiteral && sees_quantifier()) {
            Quantifier q = TRY(quantifier());
            // {1} has no effect, but {1,1} still sets the greediness.
            if (q.min != 1 || q.max != 1 || q.length_preference != Greediness::kNone)
                node = syntax_.nodes.repeat(node, q.min, q.max, q.length_preference);
            if (node->size > kMaxStates) return too_complex();
        }
        items().push_back(node);
        return {};
    }

    bool sees_quantifier() {
        char32_t c = reader_.peek();
        if (basic()) return c == '*' || reader_.sees(U"\\{");
        if (c != '{') return c == '*' || c == '+' || c == '?';
        std::size_t before = reader_.left();
        reader_.take();
        if (options_.expanded) reader_.skip_space();
        bool bound = is_ascii_digit(reader_.peek());
        reader_.give_back(before - reader_.left());
        return bound;
    }

    Result<Quantifier> quantifier() {
        char32_t c = reader_.take();
        if (c == '\\') c = reader_.take();
        if (c == '{') return bound();
        Greediness length_preference =
            advanced() && reader_.eat('?') ? Greediness::kShortest : Greediness::kLongest;
        return Quantifier{c == '+', c == '?' ? 1 : RegexNode::kNoLimit, length_preference};
    }

    Result<Quantifier> bound() {
        char32_t next = TRY(in_bound());
        int min = TRY(count(next)), max = min;
        Greediness length_preference = Greediness::kNone;
        if (next == ',') {
            next = TRY(in_bound());
            max = is_ascii_digit(next) ? TRY(count(next)) : RegexNode::kNoLimit;
            if (min > max) return bad_bound();
            length_preference = Greediness::kLongest;
        }
        if (next != '}') return bad_bound();
        if (advanced() && reader_.eat('?') && length_preference != Greediness::kNone)
            length_preference = Greediness::kShortest;
        return Quantifier{min, max, length_preference};
    }
    /// Returns the next digit, comma or closing brace of a bound.
    Result<char32_t> in_bound() {
        if (options_.expanded) reader_.skip_space();
        if (reader_.done()) return invalid_regex("braces {} not balanced");
        char32_t c = reader_.take();
        if (basic() ? c == '\\' && reader_.eat('}') : c == '}') return U'}';
        if (c != ',' && !is_ascii_digit(c)) return bad_bound();
        return c;
    }
    Result<int> count(char32_t& next) {
        int number = 0;
        while (is_ascii_digit(next) && number < kMaxRounds) {
            number = number * 10 + static_cast<int>(next - '0');
            next = TRY(in_bound());
        }
        if (is_ascii_digit(next) || number > kMaxRounds) return bad_bound();
        return number;
    }

    int number_of(CharacterSet characters) {
        auto [found, fresh] =
            numbers_.try_emplace(characters.ranges(), static_cast<int>(syntax_.sets.size()));
        if (fresh) syntax_.sets.push_back(std::move(characters));
        return found->second;
    }
    Node set(CharacterSet characters) {
        int number = number_of(std::move(characters));
        auto at = static_cast<std::size_t>(number);
        if (at >= set_nodes_.size()) set_nodes_.resize(at + 1);
        if (!set_nodes_[at]) {
            set_nodes_[at] = syntax_.nodes.add({.kind = Kind::kSet, .set = number});
        }
        return set_nodes_[at];
    }
    CharacterSet of_ctype(const CharacterSet& characters) const {
        return options_.is_ascii_ctype ? in_ascii_ctype(characters) : characters;
    }
    Node character(char32_t c) {
        if (!options_.ignore_case || (options_.is_ascii_ctype && c > 0x7F))
            return set(CharacterSet::of(c));
        std::vector<CharacterSet::Range> cases;
        add_cases(c, cases);
        return set(CharacterSet(std::move(cases)));
    }

    Status add_edges(std::vector<RegexAssertion> edges) {
        items().push_back(
            syntax_.nodes.add({.kind = Kind::kEdge, .parts = {}, .edges = std::move(edges)}));
        return {};
    }
    Status add_edge(char32_t letter) {
        constexpr int kAny = RegexAssertion::kAnything;
        bool lines = options_.anchor_at_newline && (letter == '^' || letter == '$');
        if (letter == '^' || letter == 'A' || letter == '$' || letter == 'Z') {
            int neighbour = number_of(lines ? CharacterSet::of('\n') : CharacterSet());
            if (letter == '^' || letter == 'A') return add_edges({{neighbour, kAny, true, true}});
            return add_edges({{kAny, neighbour, true, true}});
        }
        const CharacterSet word = of_ctype(*character_class("word"));
        int in = number_of(word), out = number_of(word.complement());
        RegexAssertion begin{out, in, true, false}, end{in, out, false, true};
        RegexAssertion inside{in, in, false, false}, outside{out, out, true, true};
        if (letter == 'm') return add_edges({begin});
        if (letter == 'M') return add_edges({end});
        return letter == 'y' ? add_edges({begin, end}) : add_edges({inside, outside});
    }

    /// A lookaround at a single character becomes a RegexAssertion.
    Status add_look(RegexNode look, Node body) {
        Node one = body;
        while ((one->kind == Kind::kSequence || one->kind == Kind::kGroup) &&
               one->parts.size() == 1)
            one = one->parts[0];
        if (one->kind != Kind::kSet) {
            look.parts = {body};
            items().push_back(syntax_.nodes.add(std::move(look)));
            return {};
        }
        const CharacterSet& characters = syntax_.sets[static_cast<std::size_t>(one->set)];
        int neighbour = number_of(look.negated ? characters.complement() : characters);
        RegexAssertion edge;
        (look.ahead ? edge.ahead : edge.behind) = neighbour;
        (look.ahead ? edge.at_end : edge.at_start) = look.negated;
        return add_edges({edge});
    }

    PatternReader reader_;
    RegexOptions options_;
    RegexSyntax syntax_;
    std::vector<Level> levels_;
    std::vector<Node> closed_;  // bodies of the closed groups, by group number
    bool after_caret_ = false;
    std::map<std::vector<CharacterSet::Range>, int> numbers_;
    std::vector<Node> set_nodes_;
};

}  // namespace

Error invalid_regex(std::string_view why) {
    return error(SqlState::kInvalidRegularExpression, "invalid regular expression: {}", why);
}

Result<RegexSyntax> parse_regex(std::string_view pattern, RegexOptions options) {
    if (pattern.starts_with(kAsciiCtypeDirector)) {
        pattern.remove_prefix(kAsciiCtypeDirector.size());
        options.is_ascii_ctype = true;
    }
    return PatternParser(pattern, options).parse();
}

}  // namespace aerolith
