#include "features/ivfflat/lists.h"

#include <cmath>
#include <mutex>

#include "catalog/operator_classes/operator_class.h"
#include "catalog/operator_classes/term_hash.h"
#include "common/node_owned.h"
#include "common/process_memory.h"
#include "common/stop_point.h"
#include "common/unmetered.h"
#include "executor/vectors/vector_space.h"
#include "runtime/random.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith::ivf {
namespace {

enum KeyKind : std::uint8_t { kHeaderKey = 0, kListKey = 1, kEntryKey = 2 };
constexpr std::size_t kKindBytes = sizeof(IndexId) + sizeof(KeyKind);
constexpr std::size_t kEntryHeadBytes = sizeof(CodeFactors) + sizeof(std::uint64_t);
constexpr std::size_t kHeaderBytes = sizeof(std::uint64_t) + sizeof(ListId);

std::string key_of(IndexId storage, KeyKind kind, auto... numbers) {
    return with_big_endian(index_prefix(storage), std::uint8_t{kind}, numbers...);
}

Error corrupt_lists() {
    return Error(SqlState::kIndexCorrupted, "an ivfflat index has a malformed entry")
        .hint("Please REINDEX it.");
}

Quantizer quantizer_of(const IndexDescriptor& index) {
    const IndexColumn& column = index.columns[0];
    const OperatorClass* used = find_extension_class(column, index.method);
    ASSERT(used);
    return {*used->distance, static_cast<std::size_t>(base_type(column.type).typmod)};
}

/// The most recently read directory of each index. Starts again with one when it exceeds a sixteenth of the memory limit.
class DirectoryCache {
  public:
    DirectoryPtr find(IndexId storage, std::uint64_t version) {
        const std::lock_guard lock(mutex_);
        const auto found = slots_.find(storage);
        return found != slots_.end() && found->second->version == version ? found->second : nullptr;
    }

    DirectoryPtr add(IndexId storage, const Directory& read) {
        const NodeOwned shared;
        DirectoryPtr directory = std::make_shared<const Directory>(read);
        const Unmetered unmetered;  // an allocation must not wait while the mutex is held
        const std::lock_guard lock(mutex_);
        slots_[storage] = directory;
        std::size_t bytes = 0;
        for (const auto& [id, each] : slots_)
            bytes += each->open.centroids.bytes() + each->closed.centroids.bytes();
        if (std::cmp_greater(bytes, process_memory::limit_bytes() / 16))
            slots_ = {{storage, directory}};
        return directory;
    }

  private:
    std::mutex mutex_;
    std::map<IndexId, DirectoryPtr> slots_;
};

DirectoryCache& directory_cache() {
    static DirectoryCache cache;
    return cache;
}

DirectoryPtr first_directory(const Layout& layout) {
    const auto directory = std::make_shared<Directory>(layout.quantizer.size());
    directory->open.add(0, Point(layout.quantizer.size()));
    return directory;
}

DirectoryPtr cached_directory(const Layout& layout, std::string_view header) {
    if (header.size() != kHeaderBytes) return nullptr;
    return directory_cache().find(layout.storage, load_little<std::uint64_t>(header.data()));
}

Result<DirectoryPtr> load_directory(const Layout& layout, const Snapshot& snapshot,
                                    Transaction& transaction) {
    Directory directory(layout.quantizer.size());
    Point centroid(layout.quantizer.size());
    const std::size_t centroid_bytes = centroid.size() * sizeof(float);
    const auto cursor = TRY(transaction.scan(
        snapshot, {key_of(layout.storage, kHeaderKey), key_of(layout.storage, kEntryKey)}));
    KeyValueBatch batch;
    do {
        stop_point();
        TRY(cursor->next(batch, kVectorSize));
        for (std::size_t i = 0; i < batch.size(); ++i) {
            const std::string_view key = batch.key(i), value = batch.value(i);
            if (key.size() == kKindBytes && value.size() == kHeaderBytes) {
                directory.version = load_little<std::uint64_t>(value.data());
                directory.next_list = load_little<ListId>(&value[sizeof directory.version]);
                continue;
            }
            if (key.size() != kKindBytes + sizeof(ListId) || value.size() != 1 + centroid_bytes)
                return corrupt_lists();
            std::memcpy(centroid.data(), &value[1], centroid_bytes);
            (value[0] ? directory.closed : directory.open)
                .add(load_big<ListId>(&key[kKindBytes]), centroid);
        }
    } while (!batch.empty());
    if (directory.open.ids.empty()) return corrupt_lists();
    return directory_cache().add(layout.storage, directory);
}

}  // namespace

Layout::Layout(const IndexDescriptor& index)
    : storage(index.storage),
      lists(integer_option(index, "lists", kDefaultLists)),
      quantizer(quantizer_of(index)) {}

KeySpan Layout::entries(ListId first, ListId end) const {
    return {key_of(storage, kEntryKey, first), key_of(storage, kEntryKey, end)};
}

// The upper bound is the size that pgvector's manual recommends.
std::uint64_t Layout::list_size(std::uint64_t rows) const {
    constexpr std::uint64_t kMinSize = 64, kUsualSize = 1000;
    const auto root = static_cast<std::uint64_t>(std::sqrt(static_cast<double>(rows)));
    return std::max(std::clamp(rows / lists, kMinSize, std::max(kUsualSize, root)),
                    rows / max_lists());
}

std::size_t Layout::max_lists() const {
    constexpr std::size_t kMaxCentroidBytes = 32 << 20;
    return std::min<std::size_t>(kMaxLists, kMaxCentroidBytes / sizeof(float) / quantizer.size());
}

Result<ListEntry> ListEntry::decode(std::string_view key, std::string_view value,
                                    std::size_t size) {
    const std::size_t row_begin = kEntryHeadBytes + code_bytes(size);
    if (key.size() < kKindBytes + sizeof(ListId) || value.size() < row_begin)
        return corrupt_lists();
    return ListEntry{load_big<ListId>(&key[kKindBytes]), load_little<CodeFactors>(value.data()),
                     load_little<std::uint64_t>(&value[sizeof(CodeFactors)]),
                     &value[kEntryHeadBytes], value.substr(row_begin)};
}

std::uint64_t fingerprint_of(std::string_view row, std::string_view value) {
    return term_hash(value, term_hash(row, 0));
}

void ListSet::add(ListId id, PointView centroid) {
    ids.push_back(id);
    centroids.add(centroid);
}

PointView ListSet::centroid_of(ListId id) const {
    const auto found = std::ranges::lower_bound(ids, id);
    if (found == ids.end() || *found != id) return {};
    return centroids[static_cast<std::size_t>(found - ids.begin())];
}

Result<DirectoryPtr> read_directory(const Layout& layout, ExecContext& context) {
    RowBuffer header;
    if (!TRY(context.transaction.get(context.snapshot, key_of(layout.storage, kHeaderKey), header,
                                     &context.reads())))
        return first_directory(layout);
    if (DirectoryPtr cached = cached_directory(layout, header.view())) return cached;
    return load_directory(layout, context.snapshot, context.transaction);
}

Result<DirectoryPtr> latest_directory(const Layout& layout, Transaction& transaction) {
    RowBuffer header;
    const LatestVersion version =
        TRY(transaction.latest(key_of(layout.storage, kHeaderKey), header));
    if (!version.exists()) return first_directory(layout);
    if (DirectoryPtr cached = cached_directory(layout, header.view())) return cached;
    return load_directory(layout, TRY(transaction.snapshot_with(version)), transaction);
}

Status DirectoryChange::add(const Centroids& centroids, ListSet& added) {
    for (std::size_t i = 0; i < centroids.size(); ++i) {
        added.add(next_list_, centroids[i]);
        TRY(put(next_list_++, false, centroids[i]));
    }
    return {};
}

Status DirectoryChange::close(ListId list, PointView centroid) {
    return put(list, true, centroid);
}

Status DirectoryChange::drop(ListId list) {
    return transaction_.erase(key_of(storage_, kListKey, list));
}

Status DirectoryChange::finish() {
    std::string header;
    append_little(header, system_random().next());
    append_little(header, next_list_);
    return transaction_.put(key_of(storage_, kHeaderKey), header, PutKind::kReplace);
}

Status DirectoryChange::put(ListId list, bool is_closed, PointView centroid) {
    std::string value(1, is_closed);
    value.append(reinterpret_cast<const char*>(centroid.data()), centroid.size_bytes());
    return transaction_.put(key_of(storage_, kListKey, list), value,
                            is_closed ? PutKind::kReplace : PutKind::kInsertNew);
}

bool EntryEncoder::encode(std::string_view row, std::string_view indexed, const ListSet& lists,
                          std::uint64_t id) {
    stop_point();
    if (!quantizer_.to_point(indexed, point_)) return false;
    const std::size_t nearest = lists.centroids.nearest(point_);
    key = key_of(storage_, kEntryKey, lists.ids[nearest], id);
    value.resize(kEntryHeadBytes + code_bytes(point_.size()));
    const CodeFactors factors =
        quantizer_.quantize(point_, lists.centroids[nearest], &value[kEntryHeadBytes]);
    store_little(value.data(), factors);
    store_little(&value[sizeof factors], fingerprint_of(row, indexed));
    value += row;
    return true;
}

Status EntryEncoder::insert(std::string_view row, std::string_view indexed, const ListSet& lists,
                            ExecContext& context) {
    const auto id = static_cast<std::uint64_t>(TRY(context.node.row_ids.next_row_ids(1)));
    if (!encode(row, indexed, lists, id)) return {};
    return context.transaction.put(key, value, PutKind::kInsertNew);
}

}  // namespace aerolith::ivf
