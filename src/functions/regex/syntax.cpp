#include "functions/regex/syntax.h"

namespace aerolith {

const RegexNode* RegexNodes::add(RegexNode node) {
    node.size = 1;
    for (const RegexNode* part : node.parts) node.size += part->size;
    if (node.kind == RegexNode::Kind::kRepeat) {
        int copies = node.max == RegexNode::kNoLimit ? node.min + 1 : node.max;
        node.size = node.parts[0]->size * static_cast<std::uint64_t>(copies) + 1;
    }
    return &nodes_.emplace_back(std::move(node));
}

const RegexNode* RegexNodes::sequence(std::vector<const RegexNode*> parts) {
    return add({.kind = RegexNode::Kind::kSequence, .parts = std::move(parts)});
}

const RegexNode* RegexNodes::repeat(const RegexNode* part, int min, int max,
                                    Greediness length_preference) {
    return add({.kind = RegexNode::Kind::kRepeat,
                .length_preference = length_preference,
                .min = min,
                .max = max,
                .parts = {part}});
}

}  // namespace aerolith
