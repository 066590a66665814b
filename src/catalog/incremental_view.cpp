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

static constexpr std::string_view kKeptRowsOption = "incremental.kept";

std::optional<KeptRows> kept_rows(const RelationDescriptor& view) {
    const std::string_view text = view.option(kKeptRowsOption);
    if (text.empty()) return std::nullopt;
    const std::size_t comma = text.find(',');
    return KeptRows{number_or_zero<std::int16_t>(text.substr(0, comma)),
                    number_or_zero<std::int64_t>(text.substr(comma + 1))};
}

void set_kept_rows(RelationDescriptor& view, std::optional<KeptRows> kept) {
    std::erase_if(view.options,
                  [](const std::string& option) { return option.starts_with(kKeptRowsOption); });
    if (kept)
        view.options.push_back(
            fmt::format("{}={},{}", kKeptRowsOption, kept->column, kept->before));
}

std::string view_header_key(const RelationDescriptor& view) {
    std::string key;
    append_big(key, view_state_storage(view));
    return key + 'h';
}

}  // namespace aerolith
