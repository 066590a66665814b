#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "catalog/copy_on_write_map.h"
#include "catalog/descriptors.h"

namespace aerolith {

/// Returns `object` if it is a descriptor, and otherwise its member `descriptor`.
template <class Object>
const auto& descriptor_of(const Object& object) {
    if constexpr (std::is_base_of_v<ObjectHead, Object>)
        return object;
    else
        return object.descriptor;
}

/// All catalog objects of one kind, indexed by OID and by name. Names need not be unique: functions can be overloaded.
template <class Object>
class ObjectTable {
  public:
    using Ptr = std::shared_ptr<const Object>;
    using Descriptor = std::decay_t<decltype(descriptor_of(std::declval<Object>()))>;

    /// Returns the object, or null if it does not exist.
    Ptr find(Oid oid) const {
        auto found = by_oid_.find(oid);
        return found == by_oid_.end() ? nullptr : found->second;
    }
    /// Returns all objects with this name in `schema`, in OID order.
    std::vector<Ptr> named(Oid schema, std::string_view name) const {
        std::vector<Ptr> found;
        if (empty()) return found;
        for (auto at = by_name_.lower_bound({schema, std::string(name), kInvalidOid});
             at != by_name_.end() && std::get<0>(at->first) == schema &&
             std::get<1>(at->first) == name;
             ++at)
            found.push_back(std::static_pointer_cast<const Object>(at->second));
        return found;
    }
    /// Returns the first object with this name in `schema`, or null if there is none.
    Ptr find(Oid schema, std::string_view name) const {
        std::vector<Ptr> found = named(schema, name);
        return found.empty() ? nullptr : found.front();
    }
    /// Adds an object, replacing any object with the same OID.
    void add(Descriptor descriptor) {
        add_shared(std::make_shared<const Object>(std::move(descriptor)));
    }
    void add_shared(const Ptr& object) {
        const ObjectHead& head = descriptor_of(*object);
        remove(head.oid);
        by_name_.set({head.schema, head.name, head.oid}, object);
        by_oid_.set(head.oid, object);
    }
    void remove(Oid oid) {
        auto found = by_oid_.find(oid);
        if (found == by_oid_.end()) return;
        const ObjectHead& head = descriptor_of(*found->second);
        by_name_.erase({head.schema, head.name, oid});
        by_oid_.erase(oid);
    }

    auto begin() const { return by_oid_.begin(); }
    auto end() const { return by_oid_.end(); }
    bool empty() const { return by_oid_.empty(); }

  private:
    CopyOnWriteMap<Oid, Ptr> by_oid_;
    // Untyped, so that all kinds of objects share one instance of the template.
    CopyOnWriteMap<std::tuple<Oid, std::string, Oid>, std::shared_ptr<const void>> by_name_;
};

}  // namespace aerolith
