#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "catalog/descriptors.h"

namespace aerolith {

/// Of a descriptor, or of what holds one.
template <class Object>
const auto& descriptor_of(const Object& object) {
    if constexpr (std::is_base_of_v<ObjectHead, Object>)
        return object;
    else
        return object.descriptor;
}

/// All objects of one kind. Several may have one name, as functions do.
template <class Object>
class ObjectTable {
  public:
    using Ptr = std::shared_ptr<const Object>;
    using Descriptor = std::decay_t<decltype(descriptor_of(std::declval<Object>()))>;

    /// Null: none.
    Ptr find(Oid oid) const {
        auto found = by_oid_.find(oid);
        return found == by_oid_.end() ? nullptr : found->second;
    }
    std::vector<Ptr> named(Oid schema, std::string_view name) const {
        std::vector<Ptr> found;
        auto [first, last] = by_name_.equal_range(std::pair(schema, std::string(name)));
        for (; first != last; ++first) found.push_back(find(first->second));
        return found;
    }
    Ptr find(Oid schema, std::string_view name) const {
        std::vector<Ptr> found = named(schema, name);
        return found.empty() ? nullptr : found.front();
    }
    void add(Descriptor descriptor) {
        Ptr object = std::make_shared<const Object>(std::move(descriptor));
        const ObjectHead& head = descriptor_of(*object);
        remove(head.oid);
        by_name_.emplace(std::pair(head.schema, head.name), head.oid);
        by_oid_[head.oid] = std::move(object);
    }
    void remove(Oid oid) {
        auto found = by_oid_.find(oid);
        if (found == by_oid_.end()) return;
        const ObjectHead& head = descriptor_of(*found->second);
        auto [at, last] = by_name_.equal_range(std::pair(head.schema, head.name));
        while (at != last && at->second != oid) ++at;
        if (at != last) by_name_.erase(at);
        by_oid_.erase(found);
    }

    auto begin() const { return by_oid_.begin(); }
    auto end() const { return by_oid_.end(); }
    bool empty() const { return by_oid_.empty(); }

  private:
    std::map<Oid, Ptr> by_oid_;
    std::multimap<std::pair<Oid, std::string>, Oid> by_name_;
};

}  // namespace aerolith
