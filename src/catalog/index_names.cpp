#include "catalog/index_names.h"

#include <algorithm>

#include "common/clip_text.h"
#include "common/stop_point.h"

namespace aerolith {

void add_attribute_name(IndexDescriptor& index, std::string_view name) {
    constexpr std::size_t kMaxNameBytes = 63;
    std::string unique(name);
    for (int i = 1; std::ranges::count(index.attribute_names, unique) > 0; ++i) {
        stop_point();
        const std::string number = std::to_string(i);
        unique = std::string(clip_text(name, kMaxNameBytes - number.size())) + number;
    }
    index.attribute_names.push_back(std::move(unique));
}

std::vector<std::string> index_attribute_names(const IndexDescriptor& index,
                                               const RelationDescriptor& table) {
    if (!index.attribute_names.empty()) return index.attribute_names;
    IndexDescriptor named;
    for (const IndexColumn& column : index.columns)
        add_attribute_name(named, column.number ? table.column(column.number).name : "expr");
    for (std::int16_t number : index.included) add_attribute_name(named, table.column(number).name);
    return std::move(named.attribute_names);
}

}  // namespace aerolith
