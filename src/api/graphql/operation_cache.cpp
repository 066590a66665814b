#include "api/graphql/operation_cache.h"

#include <algorithm>

#include "common/process_memory.h"
#include "common/unmetered.h"

namespace aerolith::api::graphql {
namespace {

constexpr std::size_t kMaxCacheBytes = 128 << 20, kMaxBytesPerRole = 32 << 20,
                      kMaxEntryBytes = 8 << 20;
constexpr std::size_t kMaxPlansPerDocument = 8;

std::size_t estimated_bytes(std::string_view text, const OperationCache::Entry& entry) {
    std::size_t bytes = sizeof(Selection) * text.size() / 2;
    for (const auto& [operation, plan] : entry.plans) bytes += plan->bytes;
    return bytes;
}

}  // namespace

OperationCache::SchemaPtr OperationCache::schema_of(Oid role, const schema::ModelPtr& model) {
    {
        const std::lock_guard lock(mutex_);
        const auto found = std::ranges::find(roles_, role, &RoleCache::role);
        if (found != roles_.end() && found->schema->model == model) {
            roles_.splice(roles_.begin(), roles_, found);
            return found->schema;
        }
    }
    RoleCache made{role, std::make_shared<const CatalogSchema>(model)};
    for (const NamedType* type : made.schema->types.types())
        made.schema_bytes += 3 * sizeof(Field) * type->fields.size();
    made.schema_bytes += 3 * model->bytes;  // the fields have copies of the comments
    const Unmetered unmetered;
    const std::lock_guard lock(mutex_);
    roles_.remove_if([&](const RoleCache& each) { return each.role == role; });
    roles_.push_front(made);
    evict();
    return made.schema;
}

std::shared_ptr<const OperationCache::Entry> OperationCache::find(const SchemaPtr& schema,
                                                                  std::string_view text) {
    const std::lock_guard lock(mutex_);
    const auto cache = std::ranges::find(roles_, schema, &RoleCache::schema);
    if (cache == roles_.end()) return nullptr;
    const auto found = cache->documents.find(text);
    return found == cache->documents.end() ? nullptr : found->second;
}

void OperationCache::store(const SchemaPtr& schema, std::string_view text, Entry entry) {
    if (entry.plans.size() > kMaxPlansPerDocument) entry.plans.erase(entry.plans.begin());
    const std::size_t bytes = estimated_bytes(text, entry);
    if (bytes > kMaxEntryBytes) return;
    const Unmetered unmetered;
    const std::lock_guard lock(mutex_);
    const auto cache = std::ranges::find(roles_, schema, &RoleCache::schema);
    if (cache == roles_.end()) return;
    if (cache->document_bytes > kMaxBytesPerRole) {
        cache->documents.clear();
        cache->document_bytes = 0;
    }
    std::shared_ptr<const Entry>& stored = cache->documents[std::string(text)];
    if (stored) cache->document_bytes -= estimated_bytes(text, *stored);
    stored = std::make_shared<const Entry>(std::move(entry));
    cache->document_bytes += bytes;
    evict();
}

void OperationCache::evict() {
    std::size_t bytes = 0;
    auto kept = roles_.begin();
    const auto capacity = static_cast<std::size_t>(process_memory::limit_bytes() / 16);
    for (; kept != roles_.end() && bytes < kMaxCacheBytes; ++kept)
        if ((bytes += kept->schema_bytes + kept->document_bytes) > capacity) break;
    roles_.erase(kept, roles_.end());
}

}  // namespace aerolith::api::graphql
