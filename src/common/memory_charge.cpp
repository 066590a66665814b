#include "common/memory_charge.h"

#include <algorithm>
#include <cstdlib>
#include <new>

#include "common/tenant.h"

namespace aerolith {

/// The counter of a MemoryOwner. It is freed when the owner and all charges are gone.
struct MemoryAccount {
    std::atomic<std::int64_t> weight{1};  ///< the charged bytes, plus 1 while the owner exists

    void subtract(std::int64_t amount) {
        if (weight.fetch_sub(amount, std::memory_order_acq_rel) == amount) std::free(this);
    }
};

namespace {

constinit std::atomic<std::int64_t> bytes_of_all_tenants{0};
/// The head of a list through TenantMemory::next. Operator new adds to it, so it must not allocate or lock.
constinit std::atomic<Tenant*> charged_tenants{nullptr};

void add_to_tenant(Tenant& tenant, std::int64_t bytes) {
    tenant.memory.bytes.fetch_add(bytes, std::memory_order_relaxed);
    tenant.share.memory_bytes.fetch_add(bytes, std::memory_order_relaxed);
    bytes_of_all_tenants.fetch_add(bytes, std::memory_order_relaxed);
}

void list_tenant(Tenant& tenant) {
    if (tenant.memory.is_listed.load() || tenant.memory.is_listed.exchange(true)) return;
    tenant.memory.next = charged_tenants.load();
    while (!charged_tenants.compare_exchange_weak(tenant.memory.next, &tenant)) continue;
}

MemoryAccount* open_account(std::atomic<MemoryAccount*>& slot) {
    MemoryAccount* account = slot.load(std::memory_order_acquire);
    if (account) return account;
    void* place = std::malloc(sizeof(MemoryAccount));
    if (!place) return nullptr;
    auto* created = new (place) MemoryAccount;
    if (slot.compare_exchange_strong(account, created)) return created;
    std::free(place);
    return account;
}

}  // namespace

MemoryOwner::~MemoryOwner() {
    if (MemoryAccount* account = account_.load(std::memory_order_acquire)) account->subtract(1);
}

std::int64_t MemoryOwner::bytes() const {
    const MemoryAccount* account = account_.load(std::memory_order_acquire);
    return account ? account->weight.load(std::memory_order_relaxed) - 1 : 0;
}

std::int64_t MemoryOwner::growth() const {
    return std::max<std::int64_t>(bytes() - baseline_.load(std::memory_order_relaxed), 0);
}

MemoryCharge::MemoryCharge(const MemoryOwner* owner, Tenant* tenant, std::int64_t bytes) noexcept {
    if (bytes <= 0) return;
    account_ = owner ? open_account(owner->account_) : nullptr;
    tenant_ = tenant;
    bytes_ = bytes;
    if (account_) account_->weight.fetch_add(bytes, std::memory_order_relaxed);
    if (!tenant) return;
    list_tenant(*tenant);
    add_to_tenant(*tenant, bytes);
}

void MemoryCharge::release() noexcept {
    if (account_) account_->subtract(bytes_);
    if (tenant_) add_to_tenant(*tenant_, -bytes_);
}

void MemoryCharge::swap(MemoryCharge& other) noexcept {
    std::swap(account_, other.account_);
    std::swap(tenant_, other.tenant_);
    std::swap(bytes_, other.bytes_);
}

std::int64_t MemoryCharge::total_bytes() {
    return bytes_of_all_tenants.load(std::memory_order_relaxed);
}

std::vector<Tenant*> MemoryCharge::tenants() {
    std::vector<Tenant*> all;
    for (Tenant* tenant = charged_tenants.load(); tenant; tenant = tenant->memory.next)
        all.push_back(tenant);
    return all;
}

std::int64_t MemoryCharge::largest_other(const ResourceShare& own) {
    std::int64_t largest = 0;
    for (const Tenant* tenant = charged_tenants.load(); tenant; tenant = tenant->memory.next)
        if (&tenant->share != &own) largest = std::max(largest, tenant->share.memory_bytes.load());
    return largest;
}

}  // namespace aerolith
