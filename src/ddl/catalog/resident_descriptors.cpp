#include "ddl/catalog/resident_descriptors.h"

#include <mutex>

#include "catalog/catalog_memory.h"
#include "catalog/languages.h"
#include "common/unmetered.h"
#include "ddl/catalog/catalog_store.h"
#include "security/digest.h"

namespace aerolith {
namespace {

/// The objects in memory, by the digest of their rows.
struct ResidentDescriptors {
    struct Entry {
        std::weak_ptr<const void> object;
        DefinitionCost cost;
    };
    std::mutex mutex;
    std::map<Digest, Entry> by_digest;
    std::map<Oid, CatalogCharge> collations;
};

ResidentDescriptors& resident_descriptors() {
    // Never destroyed, because static objects hold descriptors.
    static auto* const descriptors = new ResidentDescriptors;
    return *descriptors;
}

/// The deleter of a shared object.
struct ReleaseDescriptor {
    Digest digest;
    std::unique_ptr<CatalogCharge> charge;

    template <class Object>
    void operator()(const Object* object) {
        const Unmetered unmetered;  // the last user did not pay for the object
        delete object;
        charge.reset();
        ResidentDescriptors& all = resident_descriptors();
        const std::lock_guard lock(all.mutex);
        const auto found = all.by_digest.find(digest);
        if (found != all.by_digest.end() && found->second.object.expired())
            all.by_digest.erase(found);
    }
};

std::shared_ptr<const void> find_resident(const Digest& digest, DefinitionCost& cost) {
    ResidentDescriptors& all = resident_descriptors();
    const std::lock_guard lock(all.mutex);
    const auto found = all.by_digest.find(digest);
    if (found == all.by_digest.end()) return nullptr;
    cost = found->second.cost;
    return found->second.object.lock();
}

template <class Object, class Descriptor = Object>
Result<std::shared_ptr<const Object>> share_descriptor(std::string_view row, const void* not_this,
                                                       DefinitionCost& cost) {
    // A row names its kind, so equal rows have equal types.
    const Digest digest = digest_of(row);
    if (const auto known = find_resident(digest, cost); known && known.get() != not_this)
        return std::static_pointer_cast<const Object>(known);
    std::size_t own_bytes = 0;
    Descriptor descriptor = TRY(decode_descriptor<Descriptor>(row, own_bytes));
    cost = definition_cost(descriptor, own_bytes);
    ReleaseDescriptor release{digest, std::make_unique<CatalogCharge>(cost.owner, cost.bytes)};
    std::shared_ptr<const Object> object(new Object(std::move(descriptor)), std::move(release));
    cost.object = object.get();
    ResidentDescriptors& all = resident_descriptors();
    const std::lock_guard lock(all.mutex);
    all.by_digest[digest] = {object, cost};
    // find_collation() keeps the rules until the process ends, so their owner pays as long.
    [[maybe_unused]] constexpr std::size_t kCollation = 512, kCopies = 5;
    if constexpr (std::is_same_v<Object, CollationDescriptor>)
        all.collations.try_emplace(object->oid, cost.owner, kCollation + kCopies * row.size());
    if constexpr (std::is_same_v<Object, DatabaseDescriptor>)
        if (object->locale && object->locale->provider == 'i')
            all.collations.try_emplace(object->oid, cost.owner,
                                       kCopies * object->locale->collation.size());
    return object;
}

}  // namespace

// These sizes are fitted to the growth of the heap.
constexpr std::size_t kBytesOfTypeAndArray = 1600, kBytesOfTypeMember = 176;

std::size_t derived_bytes() {
    return 512;
}

std::size_t derived_bytes(const RelationDescriptor& relation) {
    constexpr std::size_t kIndexEntries = 160;
    return derived_bytes() + kBytesOfTypeAndArray + kBytesOfTypeMember * relation.columns.size() +
           kIndexEntries * relation.indexes.size();
}

std::size_t derived_bytes(const TypeDescriptor& type) {
    return derived_bytes() + kBytesOfTypeAndArray +
           kBytesOfTypeMember * (type.attributes.size() + type.labels.size());
}

std::size_t derived_bytes(const FunctionDescriptor& function) {
    // Any call can load a RoutineBody, so the owner pays in advance.
    const std::size_t loaded = language_of(function).load ? 2 * function.body.size() : 0;
    return derived_bytes() + sizeof(Routine) + kBytesOfTypeMember * function.parameters.size() +
           loaded;
}

Result<DefinitionCost> add_resident_descriptor(char object_class, std::string_view row,
                                               const void* not_this, Catalog& catalog) {
    DefinitionCost cost;
    switch (static_cast<ObjectClass>(object_class)) {
        case ObjectClass::kDatabase:
            catalog.add(TRY(share_descriptor<DatabaseDescriptor>(row, not_this, cost)));
            return cost;
        case ObjectClass::kRole:
            catalog.add(TRY(share_descriptor<RoleDescriptor>(row, not_this, cost)));
            return cost;
        case ObjectClass::kSchema:
            catalog.add(TRY(share_descriptor<SchemaDescriptor>(row, not_this, cost)));
            return cost;
        case ObjectClass::kRelation:
            catalog.add(TRY(share_descriptor<RelationDescriptor>(row, not_this, cost)));
            return cost;
        default:
            break;
    }
    Status added;
    catalog.for_each_kind([&]<class Object>(ObjectTable<Object>& table) {
        using Descriptor = typename ObjectTable<Object>::Descriptor;
        if (object_class != Descriptor::kClass) return;
        if (auto object = share_descriptor<Object, Descriptor>(row, not_this, cost); object.ok())
            table.add_shared(*object);
        else
            added = object.take_error();
    });
    TRY(std::move(added));
    return cost;
}

}  // namespace aerolith
