#pragma once

#include <list>
#include <mutex>

#include "api/graphql/sql/plan.h"

namespace aerolith::api::graphql {

/// Caches the schema of each catalog model, the documents that were validated against it, and their plans. Above its
/// memory limit it evicts the least recently used schemas with all their documents. Thread-safe.
class OperationCache : public std::enable_shared_from_this<OperationCache> {
  public:
    using SchemaPtr = std::shared_ptr<const CatalogSchema>;

    /// A validated document and its most recent plans. Replaced, never changed, once it is in the cache.
    struct Entry {
        std::shared_ptr<const Document> document;
        std::vector<std::pair<const Operation*, PlanPtr>> plans;
    };

    /// Returns the schema of `model`, building it on a miss. That evicts the previous schema of `role`.
    SchemaPtr schema_of(Oid role, const schema::ModelPtr& model);
    /// Returns the entry of a document, or nullptr.
    std::shared_ptr<const Entry> find(const SchemaPtr& schema, std::string_view text);
    /// Stores `entry` without its oldest plans, unless it is very large.
    void store(const SchemaPtr& schema, std::string_view text, Entry entry);

  private:
    struct RoleCache {
        Oid role;
        SchemaPtr schema;
        std::size_t schema_bytes = 0, document_bytes = 0;
        std::map<std::string, std::shared_ptr<const Entry>, std::less<>> documents{};
    };

    /// REQUIRES: the caller holds mutex_.
    void evict();

    std::mutex mutex_;
    std::list<RoleCache> roles_;  ///< The most recently used is first.
};

}  // namespace aerolith::api::graphql
