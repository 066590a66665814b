#include "functions/regex/unambiguous.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxPlaces = 400;

/// Glushkov's construction: numbers the positions at which the pattern reads a character, with quantifiers expanded,
/// and computes the positions that can follow each.
class DeterminismChecker {
  public:
    explicit DeterminismChecker(const RegexSyntax& syntax) : syntax_(syntax) {}

    bool has_one_way() {
        Ends all = read(*syntax_.root);
        if (!possible_ || !apart(all.first)) return false;
        for (const Places& next : next_)
            if (!apart(next)) return false;
        return true;
    }

  private:
    using Places = std::vector<std::size_t>;
    /// The first and last positions of a subexpression, and whether it can match the empty string.
    struct Ends {
        Places first, last;
        bool may_be_empty = true;
    };

    static void add(Places& to, const Places& more) {
        to.insert(to.end(), more.begin(), more.end());
    }
    void connect(const Places& last, const Places& first) {
        for (std::size_t place : last) add(next_[place], first);
    }
    Ends impossible() {
        possible_ = false;
        return {};
    }

    Ends read(const RegexNode& node) {
        if (!possible_ || sets_.size() > kMaxPlaces) return impossible();
        switch (node.kind) {
            case RegexNode::Kind::kSet: {
                std::size_t place = sets_.size();
                sets_.push_back(node.set);
                next_.emplace_back();
                return {{place}, {place}, false};
            }
            case RegexNode::Kind::kSequence: {
                Ends all;
                for (const RegexNode* part : node.parts) append(all, read(*part));
                return all;
            }
            case RegexNode::Kind::kChoice:
                return read_choice(node);
            case RegexNode::Kind::kRepeat:
                return read_repeat(node);
            case RegexNode::Kind::kGroup:
                return read(*node.parts[0]);
            case RegexNode::Kind::kEdge:
                return {};
            case RegexNode::Kind::kReference:
            case RegexNode::Kind::kLook:
                return impossible();
        }
        return {};
    }

    void append(Ends& all, const Ends& part) {
        connect(all.last, part.first);
        if (all.may_be_empty) add(all.first, part.first);
        if (part.may_be_empty)
            add(all.last, part.last);
        else
            all.last = part.last;
        all.may_be_empty = all.may_be_empty && part.may_be_empty;
    }

    Ends read_choice(const RegexNode& node) {
        Ends all{{}, {}, false};
        for (const RegexNode* branch : node.parts) {
            if (all.may_be_empty) return impossible();  // Perl would not look any further
            Ends ends = read(*branch);
            add(all.first, ends.first);
            add(all.last, ends.last);
            all.may_be_empty = ends.may_be_empty;
        }
        return all;
    }

    Ends read_repeat(const RegexNode& node) {
        const RegexNode& part = *node.parts[0];
        bool repeats = node.max > 1;
        if (node.length_preference == Greediness::kShortest || node.max == 0) return impossible();
        if (repeats && keeps_old_group(part, false)) return impossible();
        bool endless = node.max == RegexNode::kNoLimit;
        int copies = endless ? std::max(node.min, 1) : node.max;
        Ends all, once;
        for (int copy = 1; copy <= copies && possible_; ++copy) {
            once = read(part);
            if (once.may_be_empty) return impossible();
            if (copy > node.min) once.may_be_empty = true;
            append(all, once);
        }
        if (endless) connect(once.last, once.first);
        return all;
    }

    /// Detects a group that a later iteration can skip, in which case Perl keeps the capture of the earlier iteration.
    static bool keeps_old_group(const RegexNode& node, bool passable) {
        if (node.kind == RegexNode::Kind::kGroup && node.number && passable) return true;
        passable = passable || node.kind == RegexNode::Kind::kChoice ||
                   (node.kind == RegexNode::Kind::kRepeat && node.min == 0);
        for (const RegexNode* part : node.parts)
            if (keeps_old_group(*part, passable)) return true;
        return false;
    }

    /// Returns whether no character matches two of the positions.
    bool apart(const Places& places) const {
        auto set = [&](std::size_t i) -> const CharacterSet& {
            return syntax_.sets[static_cast<std::size_t>(sets_[places[i]])];
        };
        for (std::size_t i = 0; i < places.size(); ++i)
            for (std::size_t j = 0; j < i; ++j)
                if (places[i] == places[j] || set(i).meets(set(j))) return false;
        return true;
    }

    const RegexSyntax& syntax_;
    bool possible_ = true;
    std::vector<int> sets_;     // character set of each position
    std::vector<Places> next_;  // follow set of each position
};

}  // namespace

bool is_unambiguous(const RegexSyntax& syntax) {
    return !syntax.has_references && DeterminismChecker(syntax).has_one_way();
}

}  // namespace aerolith
