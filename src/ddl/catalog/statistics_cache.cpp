#include "ddl/catalog/statistics_cache.h"

#include <list>
#include <mutex>

#include "catalog/catalog_memory.h"
#include "common/process_memory.h"
#include "common/statement_boundary.h"
#include "common/unmetered.h"
#include "ddl/catalog/statistics_codec.h"
#include "security/digest.h"
#include "storage/mvcc/mvcc_store.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::int64_t statistics_bytes(const ColumnStatistics& column) {
    std::size_t bytes = sizeof column + 48 + column.sample.size() * sizeof(std::uint16_t) +
                        column.common_frequencies.size() * sizeof(double);
    for (const std::vector<Value>* values : {&column.common_values, &column.histogram}) {
        bytes += values->capacity() * sizeof(Value);
        for (const Value& value : *values)
            if (!value.is_null() && physical_of_type(value.type().oid) == Physical::kBytes)
                bytes += value.as<std::string_view>().size();
    }
    for (const auto& term : column.terms.shares) bytes += sizeof term + term.first.size();
    for (const PathStatistics& path : column.paths)
        bytes += static_cast<std::size_t>(statistics_bytes(path.values)) +
                 path.keys.size() * sizeof(std::string);
    return static_cast<std::int64_t>(bytes);
}

std::int64_t statistics_bytes(const ColumnGroupStatistics& group) {
    auto bytes = static_cast<std::int64_t>(
        sizeof group + group.frequencies.size() * sizeof(double) +
        (group.distinct.size() + group.dependencies.size()) * sizeof(group.distinct[0]));
    for (const ColumnStatistics& column : group.common) bytes += statistics_bytes(column);
    return bytes;
}

void for_each_statistics_part(auto& statistics, auto&& visit) {
    for (auto& [number, column] : statistics.columns) visit(column);
    for (auto& [key, column] : statistics.expressions) visit(column);
    for (auto& [object, group] : statistics.groups) visit(group);
}

std::int64_t statistics_bytes(const TableStatistics& statistics) {
    std::int64_t bytes = sizeof statistics;
    for_each_statistics_part(statistics,
                             [&](const auto& part) { bytes += statistics_bytes(part); });
    return bytes;
}

void drop_value_lists(ColumnStatistics& column) {
    ColumnStatistics bare;
    bare.null_fraction = column.null_fraction;
    bare.average_width = column.average_width;
    bare.distinct = column.distinct;
    bare.correlation = column.correlation;
    column = std::move(bare);
}

void drop_value_lists(ColumnGroupStatistics& group) {
    group.frequencies.clear();
    group.common.clear();
}

class LazyStatistics;

struct StatisticsCache {
    std::mutex mutex;
    std::list<const LazyStatistics*> entries;  // the oldest first
    std::atomic<std::int64_t> bytes{0};
};

StatisticsCache& statistics_cache() {
    // Never destroyed, because static objects hold catalogs.
    static auto* const cache = new StatisticsCache;
    return *cache;
}

/// Statistics whose columns are read on demand.
class LazyStatistics final : public StoredStatistics {
  public:
    LazyStatistics(const StatisticsTotals& of_table, std::string_view key, std::string_view row,
                   MvccStore* store)
        : StoredStatistics(of_table),
          key_(key),
          digest_(store ? digest_of(row) : Digest()),
          store_(store) {}
    ~LazyStatistics() override {
        const Unmetered unmetered;
        StatisticsCache& cache = statistics_cache();
        const std::lock_guard lock(cache.mutex);
        leave_cache();
    }

    TableStatisticsPtr get() const override {
        StatisticsCache& cache = statistics_cache();
        {
            const std::lock_guard lock(cache.mutex);
            if (TableStatisticsPtr known = loaded_.lock()) return known;
        }
        const std::int64_t capacity = process_memory::limit_bytes() / 16;
        shrink_statistics_cache(capacity);
        // If statements hold more than the cache may have, the caller pays for its own copy.
        if (cache.bytes > capacity) return std::make_shared<const TableStatistics>(*load());
        const SharedAllocations allocations;
        const TableStatisticsPtr loaded = load();
        const std::lock_guard lock(cache.mutex);
        if (TableStatisticsPtr known = loaded_.lock()) return known;
        loaded_ = held_ = loaded;
        place_ = cache.entries.insert(cache.entries.end(), this);
        return loaded;
    }

    /// REQUIRES: the cache's mutex is held.
    void leave_cache() const {
        if (!held_) return;
        statistics_cache().entries.erase(place_);
        held_.reset();
    }

  private:
    TableStatisticsPtr load() const {
        // This also keeps the parsing of a value from calling a user-defined function in the caller's session.
        const SharedAllocations allocations;
        auto statistics = std::make_unique<const TableStatistics>(read());
        const std::int64_t bytes = statistics_bytes(*statistics);
        statistics_cache().bytes += bytes;
        return {statistics.release(), [bytes](const TableStatistics* old) {
                    const Unmetered unmetered;
                    delete old;
                    statistics_cache().bytes -= bytes;
                }};
    }

    TableStatistics read() const {
        bool threw = false;
        Result<TableStatistics> stored = guarded(threw, [&]() -> Result<TableStatistics> {
            RowBuffer row;
            if (store_ && TRY(store_->get(key_, Timestamp{UINT64_MAX}, row)) &&
                digest_of(row.view()) == digest_)
                return decode_statistics(row.view());
            return Error(SqlState::kSerializationFailure, "the statistics have been replaced");
        });
        if (stored.ok()) return std::move(*stored);
        TableStatistics bare;
        bare.rows = totals.rows;
        bare.bytes = totals.bytes;
        return bare;
    }

    const std::string key_;
    const Digest digest_;
    MvccStore* const store_;
    // Guarded by the cache's mutex:
    mutable std::weak_ptr<const TableStatistics> loaded_;
    mutable TableStatisticsPtr held_;  // set while `place_` is valid
    mutable std::list<const LazyStatistics*>::iterator place_;
};

class HeldStatistics final : public StoredStatistics {
  public:
    explicit HeldStatistics(TableStatistics statistics)
        : StoredStatistics({statistics.rows, statistics.bytes}),
          statistics_(std::make_shared<const TableStatistics>(std::move(statistics))) {}
    TableStatisticsPtr get() const override { return statistics_; }

  private:
    const TableStatisticsPtr statistics_;
};

}  // namespace

StoredStatisticsPtr cached_statistics(std::string_view key, std::string_view row,
                                      MvccStore* store) {
    const Result<StatisticsTotals> totals = decode_statistics_totals(row);
    if (!totals.ok()) return nullptr;
    return std::make_shared<const LazyStatistics>(*totals, key, row, store);
}

StoredStatisticsPtr uncommitted_statistics(std::string_view row) {
    Result<TableStatistics> statistics = decode_statistics(row);
    if (!statistics.ok()) return nullptr;
    return std::make_shared<const HeldStatistics>(std::move(*statistics));
}

std::int64_t statistics_cache_bytes() {
    return statistics_cache().bytes.load();
}

void shrink_statistics_cache(std::int64_t bytes) {
    const Unmetered unmetered;
    StatisticsCache& cache = statistics_cache();
    const std::lock_guard lock(cache.mutex);
    while (cache.bytes > bytes && !cache.entries.empty()) cache.entries.front()->leave_cache();
}

std::optional<TableStatistics> shortened_statistics(const TableStatistics& statistics) {
    std::int64_t excess = statistics_bytes(statistics) - catalog_memory::object_limit();
    if (excess <= 0) return std::nullopt;
    TableStatistics shorter = statistics;
    std::multimap<std::int64_t, std::function<std::int64_t()>, std::greater<>> by_size;
    for_each_statistics_part(shorter, [&](auto& part) {
        by_size.emplace(statistics_bytes(part), [&part] {
            drop_value_lists(part);
            return statistics_bytes(part);
        });
    });
    for (const auto& [bytes, shorten] : by_size)
        if (excess > 0) excess -= bytes - shorten();
    // Only the number of statistics objects is not limited otherwise.
    if (excess > 0) shorter.groups.clear();
    return shorter;
}

}  // namespace aerolith
