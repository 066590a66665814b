#include "types/user_defined/type_registry.h"

#include <utility>
#include <vector>

#include "common/statement_meter.h"
#include "common/unmetered.h"
#include "types/user_defined/draft_types.h"

namespace aerolith {
namespace {

struct TypeRegistry {
    /// The types of the system catalogs, which never change. Lookups take no lock.
    std::array<std::atomic<const TypeInfo*>, kFirstUserOid> of_system{};
    std::mutex mutex;
    std::unordered_map<Oid, RegisteredTypePtr> current;
    std::vector<RegisteredTypePtr> kept;  // owns `of_system`
    TypePins permanent;
    std::atomic<std::uint64_t> retirements{0}, leaked{0};
};

TypeRegistry& type_registry() {
    // Never destroyed, so that it outlives all readers
    static auto* const registry = new TypeRegistry;
    return *registry;
}

std::unique_ptr<const TypeInfo> with_bound_methods(std::unique_ptr<TypeInfo> type) {
    bind_type_methods(*type);
    return type;
}

const TypeInfo* pin_draft(Oid oid, const StatementUse& use) {
    const std::lock_guard lock(use.type_pins.mutex);
    const DraftTypes* drafts = use.draft_types.load();
    if (!drafts) return nullptr;
    const auto found = drafts->by_oid.find(oid);
    if (found == drafts->by_oid.end()) return nullptr;
    use.type_pins.others.insert(found->second);
    return found->second->info.get();
}

/// Returns the pinned version of a type that has been dropped, because the statement may still have values of it.
const TypeInfo* pin_current(Oid oid, TypePins& pins) {
    TypeRegistry& registry = type_registry();
    const std::lock_guard lock(pins.mutex);
    auto pinned = pins.newest.find(oid);
    if (pinned == pins.newest.end() || !pinned->second->is_current.load()) {
        RegisteredTypePtr current;
        {
            const std::lock_guard shared(registry.mutex);
            if (const auto found = registry.current.find(oid); found != registry.current.end())
                current = found->second;
            if (current && &pins == &registry.permanent) current->is_permanent = true;
        }
        if (!current) return pinned == pins.newest.end() ? nullptr : pinned->second->info.get();
        if (pinned != pins.newest.end()) pins.others.insert(pinned->second);
        pinned = pins.newest.insert_or_assign(oid, std::move(current)).first;
    }
    pins.recent[oid % pins.recent.size()].store(pinned->second.get(), std::memory_order_release);
    return pinned->second->info.get();
}

}  // namespace

void bind_type_methods(TypeInfo& type) {
    type.parse.serve(type);
    type.print.serve(type);
    type.receive.serve(type);
    type.send.serve(type);
    type.apply_typmod.serve(type);
}

RegisteredType::RegisteredType(std::unique_ptr<TypeInfo> type)
    : info(with_bound_methods(std::move(type))) {}

RegisteredTypePtr register_type(Oid oid, RegisteredTypePtr type) {
    if (oid == kInvalidOid) return nullptr;  // the array of a shell type
    const Unmetered unmetered;
    TypeRegistry& registry = type_registry();
    const std::lock_guard lock(registry.mutex);
    if (oid < kFirstUserOid) {
        if (type) registry.of_system[oid] = registry.kept.emplace_back(std::move(type))->info.get();
        return nullptr;
    }
    if (type) type->is_current = true;
    RegisteredTypePtr previous = std::exchange(registry.current[oid], type);
    if (!type) registry.current.erase(oid);
    if (!previous) return nullptr;
    previous->is_current = false;
    ++registry.retirements;
    if (previous->is_permanent) ++registry.leaked;
    return previous;
}

const TypeInfo* find_registered_type(Oid oid) {
    if (oid < kFirstUserOid) return type_registry().of_system[oid].load(std::memory_order_acquire);
    const StatementUse* use = StatementMeter::running_use();
    if (use && use->draft_types.load())
        if (const TypeInfo* draft = pin_draft(oid, *use)) return draft;
    TypePins& pins = use ? use->type_pins : type_registry().permanent;
    const RegisteredType* recent =
        pins.recent[oid % pins.recent.size()].load(std::memory_order_acquire);
    if (recent && recent->info->oid == oid && recent->is_current.load(std::memory_order_acquire))
        return recent->info.get();
    return pin_current(oid, pins);
}

void set_draft_types(StatementUse& use, const DraftTypes* drafts) {
    const std::lock_guard lock(use.type_pins.mutex);
    use.draft_types = drafts;
}

void unpin_outdated_types(StatementUse& use) {
    TypePins& pins = use.type_pins;
    const std::uint64_t retirements = type_registry().retirements.load(std::memory_order_relaxed);
    if (std::exchange(pins.retirements_seen, retirements) == retirements && pins.others.empty())
        return;
    const Unmetered unmetered;
    const std::lock_guard lock(pins.mutex);
    for (auto& slot : pins.recent) slot.store(nullptr, std::memory_order_relaxed);
    // A plan may refer to a version that was found as a draft of a past catalog, and is still the current one.
    for (const RegisteredTypePtr& other : std::exchange(pins.others, {}))
        if (other->is_current) pins.newest[other->info->oid] = other;
    std::erase_if(pins.newest, [](const auto& pinned) { return !pinned.second->is_current; });
}

std::uint64_t leaked_type_versions() {
    return type_registry().leaked.load(std::memory_order_relaxed);
}

}  // namespace aerolith
