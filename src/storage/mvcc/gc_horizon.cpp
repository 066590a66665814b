#include "storage/mvcc/gc_horizon.h"

#include "common/bytes.h"
#include "common/mutex_held.h"
#include "storage/encoding/crc32c.h"

namespace aerolith {

Timestamp IndexHorizons::of(std::uint32_t index) const {
    const auto found = exceptions.find(index);
    return found == exceptions.end() ? general : found->second;
}

void IndexHorizons::raise(const IndexHorizons& other) {
    for (const auto& [index, horizon] : other.exceptions) exceptions.try_emplace(index, general);
    for (auto& [index, horizon] : exceptions) horizon = std::max(horizon, other.of(index));
    general = std::max(general, other.general);
    std::erase_if(exceptions, [this](const auto& each) { return each.second == general; });
}

void IndexHorizons::cap(Timestamp limit) {
    general = std::min(general, limit);
    for (auto& [index, horizon] : exceptions) horizon = std::min(horizon, limit);
}

std::string IndexHorizons::encode() const {
    ByteWriter writer;
    writer.put(general.value);
    for (const auto& [index, horizon] : exceptions) writer.put(index).put(horizon.value);
    return writer.put(crc32c(0, writer.bytes())).take();
}

Result<IndexHorizons> IndexHorizons::decode(std::string_view bytes) {
    ByteReader reader(bytes);
    IndexHorizons horizons;
    horizons.general.value = TRY(reader.get<std::uint64_t>());
    while (reader.rest().size() > sizeof(std::uint32_t)) {
        const auto index = TRY(reader.get<std::uint32_t>());
        horizons.exceptions[index].value = TRY(reader.get<std::uint64_t>());
    }
    if (horizons.encode() == bytes) return horizons;
    return Error(SqlState::kDataCorrupted, "garbage collection horizon has an incorrect checksum");
}

Status GcHorizon::open(Disk& disk, std::string path) {
    if (TRY(disk.exists(path))) {
        const std::string bytes = TRY(disk.read_file(path));
        const Result<IndexHorizons> stored = IndexHorizons::decode(bytes);
        if (!stored.ok())
            return error(SqlState::kDataCorrupted, "file \"{}\" is corrupt", path)
                .hint("Remove the file, start the server, and take a new full backup.");
        TRY(inherit(*stored));  // writes nothing yet, so the node can start on a full disk
    }
    const std::lock_guard lock(file_mutex_);
    disk_ = &disk;
    path_ = std::move(path);
    return {};
}

Status GcHorizon::inherit(const IndexHorizons& source) {
    TRY(record(source));
    const std::lock_guard lock(mutex_);
    inherited_.raise(source);
    publish();
    return {};
}

void GcHorizon::raise_target(Timestamp general) {
    const std::lock_guard lock(mutex_);
    target_.general = std::max(target_.general, general);
    has_write_failed_ = false;
    std::erase_if(purges_,
                  [this](const auto& each) { return each.second <= target_.of(each.first); });
    publish();
}

void GcHorizon::note_purge(std::uint32_t index, Timestamp dropped_at) {
    const std::lock_guard lock(mutex_);
    purges_[index] = std::max(purges_[index], dropped_at);
    newest_purge_ = std::max(newest_purge_.load(), dropped_at.value);
}

bool GcHorizon::has_purge_above(std::string_view key, Timestamp snapshot) const {
    if (key.size() < sizeof(std::uint32_t)) return false;
    const std::lock_guard lock(mutex_);
    const auto found = purges_.find(load_big<std::uint32_t>(key.data()));
    return found != purges_.end() && snapshot < found->second;
}

void GcHorizon::set_target_exceptions(std::map<std::uint32_t, Timestamp> exceptions) {
    const std::lock_guard lock(mutex_);
    target_.exceptions = std::move(exceptions);
    publish();
}

// The flag is written first and read last, so a reader never applies a general horizon to a new exception.
void GcHorizon::publish() {
    DEBUG_ASSERT(is_held(mutex_));
    has_exceptions_ = !target_.exceptions.empty() || !inherited_.exceptions.empty() ||
                      !recorded_.exceptions.empty();
    general_target_ = target_.general.value;
    general_inherited_ = inherited_.general.value;
    general_recorded_ = recorded_.general.value;
}

Timestamp GcHorizon::target_of(std::uint32_t index) const {
    if (const Timestamp target{general_target_}; !has_exceptions_) return target;
    const std::lock_guard lock(mutex_);
    return target_.of(index);
}

Timestamp GcHorizon::of(std::uint32_t index) const {
    if (const Timestamp horizon = general(); !has_exceptions_) return horizon;
    const std::lock_guard lock(mutex_);
    return std::max(target_.of(index), inherited_.of(index));
}

IndexHorizons GcHorizon::all() const {
    const std::lock_guard lock(mutex_);
    IndexHorizons horizons = target_;
    horizons.raise(inherited_);
    return horizons;
}

bool GcHorizon::is_recorded(std::uint32_t index, Timestamp expiry) const {
    if (const Timestamp horizon{general_recorded_}; !has_exceptions_) return expiry <= horizon;
    const std::lock_guard lock(mutex_);
    return expiry <= recorded_.of(index);
}

bool GcHorizon::allow_removal(std::uint32_t index, Timestamp expiry) {
    if (expiry > target_of(index)) return false;
    if (is_recorded(index, expiry)) return true;
    if (has_write_failed_) return false;
    std::unique_lock lock(mutex_);
    IndexHorizons target = target_;
    lock.unlock();
    has_write_failed_ = !record(std::move(target)).ok();
    return is_recorded(index, expiry);
}

IndexHorizons GcHorizon::recorded() const {
    const std::lock_guard lock(mutex_);
    return recorded_;
}

Status GcHorizon::record(IndexHorizons horizons) {
    const std::lock_guard writing(file_mutex_);
    const IndexHorizons before = recorded();
    horizons.raise(before);
    if (disk_ && horizons != before) TRY(disk_->replace_file(path_, horizons.encode()));
    const std::lock_guard lock(mutex_);
    DEBUG_ASSERT(horizons.general >= recorded_.general);
    recorded_ = std::move(horizons);
    publish();
    return {};
}

}  // namespace aerolith
