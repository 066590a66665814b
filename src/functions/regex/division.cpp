#include "functions/regex/division.h"

#include <optional>

namespace aerolith {
namespace {

bool opposed(Greediness a, Greediness b) {
    return static_cast<int>(a) * static_cast<int>(b) < 0;
}

class DivisionPlanner {
    using Node = const RegexNode*;
    using Kind = Division::Kind;
    using Traits = Division::Traits;

  public:
    explicit DivisionPlanner(DivisionPlan& plan) : plan_(plan) {}

    /// Plans the body of a group: an alternation or a single branch.
    const Division* body(Node node) {
        if (node->kind != RegexNode::Kind::kChoice) return sequence(node->parts);
        Division choice{.kind = Kind::kChoice,
                        .traits = {.length_preference = Greediness::kLongest}};
        choice.language = node;
        for (Node branch : node->parts) {
            choice.parts.push_back(body(branch));
            choice.traits = choice.traits.then(choice.parts.back()->traits);
        }
        return choice.traits.plain() ? plain(node, choice.traits) : add(std::move(choice));
    }

  private:
    /// An item with its quantifier taken off.
    struct Item {
        Node node, bare;
        int min = 1, max = 1;
        Traits asked;  // set by the quantifier
        explicit Item(Node item) : node(item), bare(item) {
            if (item->kind != RegexNode::Kind::kRepeat) return;
            bare = item->parts[0];
            min = item->min;
            max = item->max;
            asked.length_preference = item->length_preference;
        }
    };
    /// A run of items that one automaton can match, and the following item that has to be divided.
    struct Stretch {
        std::vector<Node> run;
        Traits run_traits, asked;
        const Division* item = nullptr;
    };

    const Division* sequence(const std::vector<Node>& nodes) {
        std::vector<Stretch> stretches(1);
        for (Node node : nodes) {
            Item item(node);
            if (item.max == 0) continue;
            const Division* once = division_of(item.bare);
            Stretch& last = stretches.back();
            Traits together = last.run_traits.then(item.asked).then(once->traits);
            if (together.plain()) {
                last.run.push_back(node);
                last.run_traits = together;
            } else {
                last.item = repeated(item, once);
                last.asked = item.asked;
                stretches.emplace_back();
            }
        }
        bool something_follows = !nodes.empty() && Item(nodes.back()).max == 0;
        return in_a_row(stretches, something_follows);
    }

    const Division* in_a_row(const std::vector<Stretch>& stretches, bool something_follows) {
        const Stretch& last = stretches.back();
        const Division* rest = nullptr;
        if (stretches.size() == 1 || !last.run.empty() || something_follows)
            rest = plain(plan_.nodes.sequence(last.run), last.run_traits);
        for (std::size_t i = stretches.size() - 1; i-- > 0;) {
            const Stretch& stretch = stretches[i];
            rest = rest ? row(stretch.item, rest, stretch.asked) : stretch.item;
            if (stretch.run.empty()) continue;
            rest = row(plain(plan_.nodes.sequence(stretch.run), stretch.run_traits), rest, {});
        }
        return rest;
    }

    const Division* division_of(Node bare) {
        if (bare->kind == RegexNode::Kind::kReference) {
            return add({.kind = Kind::kReference,
                        .traits = {.has_references = true},
                        .language = bare,
                        .number = bare->number});
        }
        if (bare->kind != RegexNode::Kind::kGroup) return plain(bare, {});
        const Division* inside = body(bare->parts[0]);
        if (bare->number == 0) return inside;
        Division group{.kind = Kind::kGroup, .traits = inside->traits, .language = bare};
        group.traits.has_groups = true;
        group.number = bare->number;
        group.parts = {inside};
        return add(std::move(group));
    }

    const Division* repeated(const Item& item, const Division* once) {
        Traits traits = item.asked.then(once->traits);
        if (item.bare->kind == RegexNode::Kind::kReference) {
            Division reference = *once;
            reference.language = item.node;
            reference.traits = traits;
            reference.min = item.min;
            reference.max = item.max;
            return add(std::move(reference));
        }
        bool wants_otherwise =
            item.asked.length_preference != Greediness::kNone &&
            (once->traits.mixed_greediness ||
             opposed(item.asked.length_preference, once->traits.length_preference));
        if (item.min == 1 && item.max == 1 && !wants_otherwise) return once;
        if (!once->traits.has_groups && !once->traits.has_references)
            return plain(item.node, traits);
        if (item.min > 0 && !once->traits.has_references) {
            // Groups capture their last iteration, so all earlier iterations can be matched at once.
            int max = item.max == RegexNode::kNoLimit ? item.max : item.max - 1;
            Node others = plan_.nodes.repeat(item.bare, item.min - 1, max);
            return row(plain(others, {.length_preference = traits.length_preference}), once,
                       traits);
        }
        return add({.kind = Kind::kRounds,
                    .traits = traits,
                    .language = item.node,
                    .min = item.min,
                    .max = item.max,
                    .parts = {once}});
    }

    const Division* plain(Node language, Traits traits) {
        return add({.kind = Kind::kPlain, .traits = traits, .language = language});
    }
    const Division* row(const Division* left, const Division* right, Traits asked) {
        return add({.kind = Kind::kRow,
                    .traits = asked.then(left->traits).then(right->traits),
                    .language = plan_.nodes.sequence({left->language, right->language}),
                    .parts = {left, right}});
    }
    const Division* add(Division division) {
        division.id = plan_.divisions.size();
        return &plan_.divisions.emplace_back(std::move(division));
    }

    DivisionPlan& plan_;
};

}  // namespace

Division::Traits Division::Traits::then(Traits other) const {
    return {length_preference != Greediness::kNone ? length_preference : other.length_preference,
            mixed_greediness || other.mixed_greediness ||
                opposed(length_preference, other.length_preference),
            has_groups || other.has_groups, has_references || other.has_references};
}

DivisionPlan plan_division(const RegexSyntax& syntax) {
    DivisionPlan plan;
    plan.root = DivisionPlanner(plan).body(syntax.root);
    return plan;
}

}  // namespace aerolith
