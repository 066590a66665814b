#include "executor/system_tables/system_rows.h"

#include <list>
#include <numeric>

#include "common/process_memory.h"
#include "planner/logical/comparisons.h"

namespace aerolith {
namespace {

using SystemRowsPtr = std::shared_ptr<const SystemRows>;

/// Keeps the most recently used versions of system tables.
class SystemRowsCache {
  public:
    static SystemRowsCache& instance() {
        static SystemRowsCache cache;
        return cache;
    }

    SystemRowsPtr find(Oid table, const std::string& version) {
        const std::scoped_lock lock(mutex_);
        const auto found = std::ranges::find_if(entries_, [&](const Entry& entry) {
            return entry.table == table && entry.version == version;
        });
        if (found == entries_.end()) return nullptr;
        entries_.splice(entries_.begin(), entries_, found);
        return found->rows;
    }

    void add(Oid table, std::string version, SystemRowsPtr rows) {
        // The indexes take about as much again as the rows.
        const std::size_t bytes = 2 * rows->rows().bytes();
        const auto max_bytes = static_cast<std::size_t>(process_memory::limit_bytes() / 16);
        const std::scoped_lock lock(mutex_);
        entries_.remove_if(
            [&](const Entry& entry) { return entry.table == table && entry.version == version; });
        entries_.push_front({table, std::move(version), std::move(rows), bytes});
        std::size_t kept_bytes = 0, versions = 0;
        entries_.remove_if([&](const Entry& entry) {
            if ((entry.table == table && ++versions > kMaxVersions) ||
                kept_bytes + entry.bytes > max_bytes)
                return true;
            kept_bytes += entry.bytes;
            return false;
        });
    }

  private:
    /// Per table. Each database, and for some tables each role, has its own version.
    static constexpr std::size_t kMaxVersions = 16;

    struct Entry {
        Oid table;
        std::string version;
        SystemRowsPtr rows;
        std::size_t bytes;
    };

    std::mutex mutex_;
    std::list<Entry> entries_;
};

KeyEncoder system_key_encoder(const RowStore& rows, const std::vector<std::int16_t>& columns) {
    std::vector<KeyEncoder::Column> key;
    for (const std::int16_t number : columns) {
        const Oid type = rows.types()[static_cast<std::size_t>(number) - 1].oid;
        key.push_back({is_integer_type(type) ? type_oid::kInt8 : type});
    }
    return KeyEncoder(std::move(key));
}

}  // namespace

SystemRows::Index::Index(const RowStore& rows, const std::vector<std::int16_t>& columns)
    : encoder_(system_key_encoder(rows, columns)), next_(rows.size(), KeyTable::kNone) {
    std::vector<Vector> values;
    for (const std::int16_t number : columns)
        values.push_back(rows.columns()[static_cast<std::size_t>(number) - 1]);
    std::string key;
    for (auto row = static_cast<std::uint32_t>(rows.size()); row-- > 0;) {
        key.clear();
        if (!encoder_.encode(values, row, key)) continue;
        const KeyTable::Insertion entry = keys_.insert(key);
        if (entry.inserted)
            first_.push_back(row);
        else
            next_[row] = std::exchange(first_[entry.id], row);
    }
}

void SystemRows::Index::find(const std::vector<Vector>& values, std::size_t row,
                             Selection& out) const {
    std::string key;
    const std::uint32_t id =
        !first_.empty() && encoder_.encode(values, row, key) ? keys_.find(key) : KeyTable::kNone;
    if (id == KeyTable::kNone) return;
    for (std::uint32_t at = first_[id]; at != KeyTable::kNone; at = next_[at]) out.push_back(at);
}

const SystemRows::Index& SystemRows::index(const std::vector<std::int16_t>& columns) const {
    const std::scoped_lock lock(mutex_);
    return indexes_.try_emplace(columns, rows_, columns).first->second;
}

Result<SystemRowsPtr> SystemRows::of(const VirtualTable& table, ExecContext& context) {
    const std::string version =
        table.version ? table.version(*context.session.views) : std::string();
    if (table.version)
        if (SystemRowsPtr cached = SystemRowsCache::instance().find(table.oid, version))
            return cached;
    std::vector<Type> types;
    for (const VirtualTable::Column& column : table.columns) types.push_back(column.type);
    std::vector<std::int16_t> columns(types.size());
    std::iota(columns.begin(), columns.end(), 1);
    auto made = std::make_shared<SystemRows>(std::move(types));
    struct Store final : RowSink {
        explicit Store(RowStore& rows) : rows(rows) {}
        Result<bool> push(Chunk& chunk) override {
            rows.add(chunk);
            return true;
        }
        RowStore& rows;
    } store(made->rows_);
    TRY(produce_rows(table, columns, context, store));
    if (table.version && version == table.version(*context.session.views))
        SystemRowsCache::instance().add(table.oid, version, made);
    return SystemRowsPtr(std::move(made));
}

Status produce_rows(const VirtualTable& table, const std::vector<std::int16_t>& columns,
                    ExecContext& context, PushTarget& target) {
    constexpr std::size_t kChunkRows = 256;
    Chunk chunk;
    bool wants_more = true;
    const auto flush = [&]() -> Status {
        TRY(context.eval.check_interrupts());
        Chunk full = std::exchange(chunk, {});
        wants_more = TRY(target.push(full));
        return {};
    };
    TRY(table.produce(*context.session.views, [&](std::vector<Value> row) -> Status {
        if (!wants_more) return {};
        for (std::size_t i = 0; i < columns.size(); ++i) {
            const auto position = static_cast<std::size_t>(columns[i]) - 1;
            if (chunk.size == 0)
                chunk.columns.emplace_back(table.columns[position].type, kChunkRows);
            chunk.columns[i].set_value(chunk.size, row[position]);
        }
        return ++chunk.size == kChunkRows ? flush() : Status();
    }));
    return chunk.size > 0 ? flush() : Status();
}

}  // namespace aerolith
