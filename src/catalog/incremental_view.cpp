#include "catalog/incremental_view.h"

#include <charconv>

#include "common/bytes.h"

namespace aerolith {

IndexId view_state_storage(const RelationDescriptor& relation) {
    if (relation.kind != RelationKind::kMaterializedView) return 0;
    const std::string_view text = relation.option(kViewStateOption);
    IndexId storage = 0;
    std::from_chars(text.data(), text.data() + text.size(), storage);
    return storage;
}

void set_view_state_storage(RelationDescriptor& view, IndexId storage) {
    std::erase_if(view.options,
                  [](const std::string& option) { return option.starts_with(kViewStateOption); });
    if (storage != 0) view.options.push_back(fmt::format("{}={}", kViewStateOption, storage));
}

std::string view_header_key(const RelationDescriptor& view) {
    std::string key;
    append_big(key, view_state_storage(view));
    return key + 'h';
}

}  // namespace aerolith
