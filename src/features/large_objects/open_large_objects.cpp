#include "features/large_objects/open_large_objects.h"

#include <algorithm>

namespace aerolith {

std::int32_t OpenLargeObjects::open(Descriptor descriptor) {
    if (descriptor.snapshot) session_.transaction().pin(*descriptor.snapshot);
    auto place = std::ranges::find_if(descriptors_, [](const auto& it) { return !it; });
    if (place == descriptors_.end()) place = descriptors_.emplace(place);
    *place = descriptor;
    return static_cast<std::int32_t>(place - descriptors_.begin());
}

Result<OpenLargeObjects::Descriptor*> OpenLargeObjects::find(std::int32_t number) {
    const auto index = static_cast<std::size_t>(number);
    if (number < 0 || index >= descriptors_.size() || !descriptors_[index])
        return error(SqlState::kUndefinedObject, "invalid large-object descriptor: {}", number);
    return &*descriptors_[index];
}

void OpenLargeObjects::close(std::int32_t number) {
    std::optional<Descriptor>& descriptor = descriptors_[static_cast<std::size_t>(number)];
    if (descriptor->snapshot) session_.transaction().unpin(*descriptor->snapshot);
    descriptor.reset();
}

template <class Condition>
void OpenLargeObjects::close_if(Condition condition) {
    for (std::size_t i = 0; i < descriptors_.size(); ++i) {
        if (descriptors_[i] && condition(*descriptors_[i])) close(static_cast<std::int32_t>(i));
    }
}

void OpenLargeObjects::close_object(Oid object) {
    close_if([&](const Descriptor& open) { return open.object == object; });
}

void OpenLargeObjects::end_savepoint(std::size_t position, bool keeps) {
    if (!keeps) return close_if([&](const Descriptor& open) { return open.savepoints > position; });
    for (std::optional<Descriptor>& open : descriptors_) {
        if (open) open->savepoints = std::min(open->savepoints, position);
    }
}

}  // namespace aerolith
