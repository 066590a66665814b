#include "catalog/bound_tree.h"

#include <algorithm>

#include "catalog/descriptors.h"
#include "catalog/tree_codec.h"
#include "parser/parser.h"

namespace aerolith {

bool depends_on(const StoredTree& tree, ObjectUse used, Oid own_table) {
    if (!tree || used.object == kInvalidOid) return false;
    return std::ranges::binary_search(tree->uses, used) ||
           (used.object == own_table &&
            std::ranges::binary_search(tree->uses, ObjectUse{kOwnRow, used.column}));
}

std::vector<std::int16_t> own_columns(const StoredTree& tree) {
    std::vector<std::int16_t> numbers;
    if (!tree) return numbers;
    for (const ObjectUse& use : tree->uses)
        if (use.object == kOwnRow) numbers.push_back(use.column);
    return numbers;
}

StoredTree renumbered(const StoredTree& tree, const RelationDescriptor& from,
                      const RelationDescriptor& to) {
    if (!tree || !tree->rows.contains(kOwnRow)) return tree;
    // 0 for a column that has been dropped or not yet added, and which the tree therefore does not use.
    const auto number_in_copy = [&](std::int16_t number) -> std::int16_t {
        if (std::cmp_greater(number, from.columns.size())) return 0;
        const ColumnDescriptor& column = from.column(number);
        const ColumnDescriptor* same = column.dropped ? nullptr : to.find_column(column.name);
        return same ? same->number : std::int16_t{0};
    };
    auto copy = std::make_shared<BoundTree>(*tree);
    std::vector<BoundColumn>& row = copy->rows[kOwnRow];
    for (BoundColumn& column : row) column.number = number_in_copy(column.number);
    std::erase_if(row, [](const BoundColumn& column) { return column.number == 0; });
    for (ObjectUse& use : copy->uses)
        if (use.object == kOwnRow) use.column = number_in_copy(use.column);
    std::ranges::sort(copy->uses);
    return copy;
}

StoredTree built_in_expression(std::string_view sql, BoundTree::Kind kind, Oid target) {
    auto tree = std::make_shared<BoundTree>();
    tree->kind = kind;
    tree->target = target;
    tree->nodes = encode_tree(*Parser().parse_expression(sql).value()).value();
    return tree;
}

}  // namespace aerolith
