#include "types/user_defined/order_dictionary.h"

#include "common/bytes.h"

namespace aerolith {
namespace {

/// Returns the first of `count` positions whose value does not precede `value`. The standard algorithms need a
/// comparison that neither fails nor contradicts itself.
Result<std::size_t> first_not_preceding(std::size_t count, const Value& value, const auto& value_at,
                                        const OrderDictionary::Precedes& precedes) {
    std::size_t low = 0;
    while (low < count) {
        const std::size_t middle = (low + count) / 2;
        if (TRY(precedes(*value_at(middle), value)))
            low = middle + 1;
        else
            count = middle;
    }
    return low;
}

}  // namespace

OrderDictionary::TreePath OrderDictionary::TreePath::between(const TreePath* before,
                                                             const TreePath* after) {
    if (!before && !after) return {};
    const bool goes_right = !after || (before && before->depth > after->depth);
    TreePath path = goes_right ? *before : *after;
    if (path.runs.empty() || (path.runs.back() > 0) != goes_right) path.runs.push_back(0);
    path.runs.back() += goes_right ? 1 : -1;
    ++path.depth;
    return path;
}

std::string OrderDictionary::TreePath::key() const {
    constexpr std::uint32_t kZero = 1U << 31;
    std::string bytes;
    for (const std::int32_t run : runs) append_big(bytes, kZero + static_cast<std::uint32_t>(run));
    append_big(bytes, kZero);
    return bytes;
}

Result<std::string> OrderDictionary::key_of(Value value, const Precedes& precedes) {
    const auto last_of_block = [&](std::size_t i) { return &blocks_[i].back().value; };
    const std::size_t number =
        TRY(first_not_preceding(blocks_.size() - 1, value, last_of_block, precedes));
    Block& block = blocks_[number];
    const auto in_block = [&](std::size_t i) { return &block[i].value; };
    const std::size_t at = TRY(first_not_preceding(block.size(), value, in_block, precedes));
    const TreePath* after = at < block.size() ? &block[at].path : nullptr;
    if (after && !TRY(precedes(value, block[at].value))) return after->key();
    const TreePath* before = at > 0       ? &block[at - 1].path
                             : number > 0 ? &blocks_[number - 1].back().path
                                          : nullptr;
    Entry entry{std::move(value), TreePath::between(before, after)};
    std::string key = entry.path.key();
    block.insert(block.begin() + static_cast<std::ptrdiff_t>(at), std::move(entry));
    if (std::ssize(block) == kMaxBlock) {
        Block upper(block.begin() + kMaxBlock / 2, block.end());
        block.resize(kMaxBlock / 2);
        blocks_.insert(blocks_.begin() + static_cast<std::ptrdiff_t>(number + 1), std::move(upper));
    }
    return key;
}

}  // namespace aerolith
