#include "executor/system_tables/system_rows.h"

#include <list>
#include <numeric>

#include "common/memory_pin.h"
#include "common/memory_samples.h"
#include "common/node_owned.h"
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
        return pin_shared(found->rows, found->rows.get(), found->bytes);
    }

    /// Counts a lookup in a version whose rows are not cached, and returns the count so far.
    std::size_t count_miss(Oid table, const std::string& version) {
        constexpr std::size_t kMaxCounters = 1024;
        const std::scoped_lock lock(mutex_);
        if (misses_.size() >= kMaxCounters) misses_.clear();
        return ++misses_[{table, version}];
    }

    /// Returns whether the rows fit into the cache.
    bool add(Oid table, std::string version, SystemRowsPtr rows) {
        // The indexes take about as much again as the rows.
        const std::size_t bytes = 2 * rows->rows().bytes();
        const auto max_bytes = static_cast<std::size_t>(process_memory::limit_bytes() / 16);
        const std::scoped_lock lock(mutex_);
        entries_.remove_if(
            [&](const Entry& entry) { return entry.table == table && entry.version == version; });
        misses_.erase({table, version});
        entries_.push_front({table, std::move(version), std::move(rows), bytes});
        std::size_t kept_bytes = 0, versions = 0;
        entries_.remove_if([&](const Entry& entry) {
            if ((entry.table == table && ++versions > kMaxVersions) ||
                kept_bytes + entry.bytes > max_bytes)
                return true;
            kept_bytes += entry.bytes;
            return false;
        });
        return bytes <= max_bytes;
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
    std::map<std::pair<Oid, std::string>, std::size_t> misses_;
};

KeyEncoder system_key_encoder(const RowStore& rows, const std::vector<std::int16_t>& columns) {
    std::vector<KeyEncoder::Column> key;
    for (const std::int16_t number : columns) {
        const Oid type = rows.types()[static_cast<std::size_t>(number) - 1].oid;
        key.push_back({is_integer_type(type) ? type_oid::kInt8 : type});
    }
    return KeyEncoder(std::move(key));
}

Status push_system_rows(const VirtualTable& table, const std::vector<std::int16_t>& columns,
                        ExecContext& context, PushTarget& target,
                        const std::function<Status(const VirtualTable::Emit&)>& produce) {
    constexpr std::size_t kChunkRows = 256;
    Chunk chunk;
    bool wants_more = true;
    const auto flush = [&]() -> Status {
        TRY(context.eval.check_interrupts());
        Chunk full = std::exchange(chunk, {});
        wants_more = TRY(target.push(full));
        return {};
    };
    TRY(produce([&](std::vector<Value> row) -> Status {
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
    const NodeOwned cached;
    return indexes_.try_emplace(columns, rows_, columns).first->second;
}

SystemTableReader::SystemTableReader(const VirtualTable& table, ExecContext& context)
    : table_(table), context_(context) {
    if (!table.version) return;
    version_ = table.version(*context.session.views);
    all_ = SystemRowsCache::instance().find(table.oid, version_);
    if (all_) return;
    if (const FilteredSource* source = FilteredSource::find(table.oid))
        source_ = source->open(*context.session.views);
}

Result<const SystemRows*> SystemTableReader::read(const ObjectFilter& filter) {
    // Building the whole table pays once the catalog has stayed the same for this many lookups.
    constexpr std::size_t kMaxFilteredReads = 24;
    if (all_) return all_.get();
    SystemRowsCache& cache = SystemRowsCache::instance();
    if (source_ && (filter.oid || filter.name) && filtered_.size() < kMaxFilteredReads &&
        cache.count_miss(table_.oid, version_) <= kMaxFilteredReads) {
        filtered_.push_back(TRY(build(filter)));
        return filtered_.back().get();
    }
    if (source_) all_ = cache.find(table_.oid, version_);
    if (all_) return all_.get();
    CacheFill fill;
    all_ = TRY(build({}));
    if (table_.version && version_ == table_.version(*context_.session.views) &&
        cache.add(table_.oid, version_, all_)) {
        fill.give_to_node();
        all_ = pin_shared(all_, all_.get(), 2 * all_->rows().bytes());
    }
    return all_.get();
}

Result<SystemRowsPtr> SystemTableReader::build(const ObjectFilter& filter) {
    std::vector<Type> types;
    for (const VirtualTable::Column& column : table_.columns) types.push_back(column.type);
    std::vector<std::int16_t> columns(types.size());
    std::iota(columns.begin(), columns.end(), 1);
    auto made = std::make_shared<SystemRows>(std::move(types));
    CallbackSink store([&](const Chunk& chunk) {
        made->rows_.add(chunk);
        return Status();
    });
    TRY(push_system_rows(table_, columns, context_, store, [&](const VirtualTable::Emit& emit) {
        return source_ ? source_(filter, emit) : table_.produce(*context_.session.views, emit);
    }));
    return SystemRowsPtr(std::move(made));
}

Status produce_rows(const VirtualTable& table, const std::vector<std::int16_t>& columns,
                    ExecContext& context, PushTarget& target) {
    return push_system_rows(table, columns, context, target, [&](const VirtualTable::Emit& emit) {
        return table.produce(*context.session.views, emit);
    });
}

}  // namespace aerolith
