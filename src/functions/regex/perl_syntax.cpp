#include "functions/regex/perl_syntax.h"

#include <fmt/format.h>

#include <iterator>

#include "functions/regex/pattern_reader.h"

namespace aerolith {
namespace {

class PerlWriter {
  public:
    PerlWriter(const RegexSyntax& syntax, bool ascii)
        : syntax_(syntax), last_(ascii ? 0x7F : CharacterSet::kLast) {}

    void write(const RegexNode& node) {
        switch (node.kind) {
            case RegexNode::Kind::kSet:
                return write(set(node.set).up_to(last_));
            case RegexNode::Kind::kSequence:
                for (const RegexNode* part : node.parts) write(*part);
                return;
            case RegexNode::Kind::kChoice:
                has_choice_ = true;
                for (const RegexNode* branch : node.parts) {
                    if (branch != node.parts[0]) out_ += '|';
                    write(*branch);
                }
                return;
            case RegexNode::Kind::kRepeat:
                return write_repeat(node);
            case RegexNode::Kind::kGroup:
                out_ += node.number ? "(" : "(?:";
                write(*node.parts[0]);
                out_ += ')';
                return;
            case RegexNode::Kind::kLook:
                return write_look(node.ahead, node.negated, [&] { write(*node.parts[0]); });
            case RegexNode::Kind::kEdge:
                return write_edges(node.edges);
            case RegexNode::Kind::kReference:
                return;
        }
    }
    /// Works around a bug in PCRE2 10.42, which misses matches of patterns such as (b|)c*b: it remembers where c* once
    /// failed, regardless of the path that led there. A leading assertion disables that optimization.
    std::string take() {
        bool starts_once =
            out_.starts_with("\\A") && syntax_.root->kind != RegexNode::Kind::kChoice;
        if (has_choice_ && has_endless_repeat_ && !starts_once) out_.insert(0, "(?=)");
        return std::move(out_);
    }

  private:
    const CharacterSet& set(int number) const {
        return syntax_.sets[static_cast<std::size_t>(number)];
    }

    void write_character(char32_t c) {
        if (is_ascii_digit(c) || is_ascii_letter(c))
            out_ += static_cast<char>(c);
        else
            fmt::format_to(std::back_inserter(out_), "\\x{{{:X}}}", static_cast<std::uint32_t>(c));
    }

    void write(const CharacterSet& characters) {
        const auto& ranges = characters.ranges();
        if (ranges.empty()) {
            out_ += "(?!)";
        } else if (ranges.size() == 1 && ranges[0].first == ranges[0].second) {
            write_character(ranges[0].first);
        } else if (ranges.size() == 1 && ranges[0].first == 0 && ranges[0].second == last_) {
            out_ += '.';
        } else {
            bool all_but = ranges[0].first == 0 && ranges.back().second == last_;
            write_class(all_but ? characters.complement().up_to(last_) : characters, all_but);
        }
    }

    void write_class(const CharacterSet& characters, bool negated) {
        // Perl's shorthand classes (without Unicode properties) are faster than explicit ranges.
        static const std::pair<CharacterSet, char> kShort[] = {
            {*character_class("digit"), 'd'},
            {character_class("word")->up_to(0x7F), 'w'},
            {character_class("space")->up_to(0x7F), 's'},
        };
        for (const auto& [known, letter] : kShort) {
            if (characters != known) continue;
            out_ += '\\';
            out_ += static_cast<char>(negated ? letter - 0x20 : letter);
            return;
        }
        out_ += negated ? "[^" : "[";
        for (auto [first, last] : characters.ranges()) {
            write_character(first);
            if (last > first) {
                out_ += '-';
                write_character(last);
            }
        }
        out_ += ']';
    }

    void write_repeat(const RegexNode& node) {
        write(*node.parts[0]);
        has_endless_repeat_ = has_endless_repeat_ || node.max == RegexNode::kNoLimit;
        if (node.max != RegexNode::kNoLimit)
            fmt::format_to(std::back_inserter(out_), "{{{},{}}}", node.min, node.max);
        else
            fmt::format_to(std::back_inserter(out_), "{{{},}}", node.min);
        if (node.length_preference == Greediness::kShortest) out_ += '?';
    }

    void write_edges(const std::vector<RegexAssertion>& edges) {
        if (edges.size() > 1) out_ += "(?:";
        for (const RegexAssertion& edge : edges) {
            if (&edge != &edges[0]) out_ += '|';
            write_neighbour(edge.behind, edge.at_start, "\\A", false);
            write_neighbour(edge.ahead, edge.at_end, "\\z", true);
        }
        if (edges.size() > 1) out_ += ')';
    }
    /// Works around a bug in PCRE2 10.42, which misses (?=b)a?b in "b" because it assumes that the lookahead and the
    /// literal need two different b's. A doubly negated lookahead avoids this.
    template <class Write>
    void write_look(bool ahead, bool negated, Write&& write_inside) {
        bool twice = ahead && !negated;
        out_ += ahead ? "(?!" : negated ? "(?<!" : "(?<=";
        if (twice) out_ += "(?!";
        write_inside();
        out_ += twice ? "))" : ")";
    }

    /// If the end of the text is acceptable, asserts that the neighbor is not a character outside the set.
    void write_neighbour(int number, bool end_will_do, std::string_view end, bool ahead) {
        if (number == RegexAssertion::kAnything) return;
        if (end_will_do && set(number).empty()) {
            out_ += end;
            return;
        }
        write_look(ahead, end_will_do, [&] {
            write((end_will_do ? set(number).complement() : set(number)).up_to(last_));
        });
    }

    const RegexSyntax& syntax_;
    char32_t last_;  // highest code point to emit
    std::string out_;
    bool has_choice_ = false, has_endless_repeat_ = false;
};

}  // namespace

std::string write_for_perl(const RegexSyntax& syntax, bool ascii) {
    PerlWriter writer(syntax, ascii);
    writer.write(*syntax.root);
    return writer.take();
}

}  // namespace aerolith
