#include "catalog/catalog_memory.h"

#include <mutex>

#include "common/process_memory.h"
#include "common/unmetered.h"

namespace aerolith {
namespace {

struct CatalogCharges {
    std::mutex mutex;
    BytesByRole by_owner;
    std::atomic<std::int64_t> total{0}, budget{0};
    std::atomic<std::uint64_t> releases{0};

    void add(Oid owner, std::int64_t bytes) {
        const Unmetered unmetered;
        const std::lock_guard lock(mutex);
        if ((by_owner[owner] += bytes) == 0) by_owner.erase(owner);
        total += bytes;
    }
};

CatalogCharges& catalog_charges() {
    // Never destroyed, because static objects hold descriptors.
    static auto* const charges = new CatalogCharges;
    return *charges;
}

}  // namespace

CatalogCharge::CatalogCharge(Oid owner, std::int64_t bytes) : owner_(owner), bytes_(bytes) {
    catalog_charges().add(owner, bytes);
}

CatalogCharge::~CatalogCharge() {
    catalog_charges().add(owner_, -bytes_);
    ++catalog_charges().releases;
}

namespace catalog_memory {

std::int64_t resident_bytes() {
    return catalog_charges().total.load();
}

std::int64_t resident_bytes(Oid owner) {
    CatalogCharges& charges = catalog_charges();
    const std::lock_guard lock(charges.mutex);
    const auto found = charges.by_owner.find(owner);
    return found == charges.by_owner.end() ? 0 : found->second;
}

BytesByRole resident_by_owner() {
    const std::lock_guard lock(catalog_charges().mutex);
    return catalog_charges().by_owner;
}

std::uint64_t releases() {
    return catalog_charges().releases.load();
}

std::int64_t budget() {
    const std::int64_t set = catalog_charges().budget.load(std::memory_order_relaxed);
    return set > 0 ? set : process_memory::limit_bytes() / 4;
}

void set_budget(std::int64_t bytes) {
    catalog_charges().budget.store(bytes, std::memory_order_relaxed);
}

}  // namespace catalog_memory
}  // namespace aerolith
