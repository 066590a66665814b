#include "catalog/incremental_view.h"

#include "common/bytes.h"
#include "common/number_spelling.h"

namespace aerolith {

IndexId view_state_storage(const RelationDescriptor& relation) {
    if (relation.kind != RelationKind::kMaterializedView) return 0;
    return number_or_zero<IndexId>(relation.option(kViewStateOption));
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
