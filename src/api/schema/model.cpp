#include "api/schema/model.h"

#include <algorithm>
#include <list>
#include <mutex>

#include "api/schema/model_builder.h"
#include "catalog/catalog.h"
#include "catalog/catalog_memory.h"

namespace aerolith::api::schema {
namespace {

/// Keeps one model for each pair of database and role, with LRU eviction.
class ModelCache {
  public:
    struct Entry {
        Oid database, role;
        std::uint64_t catalog;
        std::vector<std::string> schemas;
        ModelPtr model;
    };

    ModelPtr find(std::uint64_t catalog, Oid role, std::span<const std::string> schemas) {
        const std::lock_guard lock(mutex_);
        const auto found = std::ranges::find_if(entries_, [&](const Entry& entry) {
            return entry.catalog == catalog && entry.role == role &&
                   std::ranges::equal(entry.schemas, schemas);
        });
        if (found == entries_.end()) return nullptr;
        entries_.splice(entries_.begin(), entries_, found);
        return found->model;
    }

    void store(Entry added) {
        std::list<Entry> evicted;  // freed after the mutex is released
        const std::lock_guard lock(mutex_);
        auto victim = std::ranges::find_if(entries_, [&](const Entry& entry) {
            return entry.database == added.database && entry.role == added.role;
        });
        if (victim == entries_.end() && entries_.size() == kMaxEntries) --victim;
        if (victim != entries_.end()) evicted.splice(evicted.end(), entries_, victim);
        entries_.push_front(std::move(added));
        std::int64_t room = catalog_memory::budget() / 4;
        auto kept = entries_.begin();
        while (kept != entries_.end() && (room -= std::int64_t(kept->model->bytes)) >= 0) ++kept;
        evicted.splice(evicted.end(), entries_, kept, entries_.end());
    }

  private:
    static constexpr std::size_t kMaxEntries = 64;

    std::mutex mutex_;
    std::list<Entry> entries_;
};

}  // namespace

const Column* Table::find_column(std::string_view column) const {
    const auto found = std::ranges::find(columns, column, &Column::name);
    return found == columns.end() ? nullptr : &*found;
}

const Table* Schema::find_table(std::string_view table) const {
    const auto found = tables.find(table);
    return found == tables.end() ? nullptr : &found->second;
}

const Schema* Model::find_schema(std::string_view schema) const {
    const auto found = std::ranges::find(schemas, schema, &Schema::name);
    return found == schemas.end() ? nullptr : &*found;
}

Result<ModelPtr> model_of(const Catalog& catalog, Oid database, Oid role,
                          std::span<const std::string> schemas) {
    static ModelCache cache;
    if (ModelPtr cached = cache.find(catalog.number(), role, schemas)) return cached;
    ModelPtr model = TRY(build_model(catalog, database, role, schemas));
    cache.store({database, role, catalog.number(), {schemas.begin(), schemas.end()}, model});
    return model;
}

}  // namespace aerolith::api::schema
