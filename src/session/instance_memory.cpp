#include "common/process_memory.h"
#include "session/instance_parts.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/segments/segment_store.h"

namespace aerolith {

void Instance::Parts::watch_memory() {
    process_memory::update_memory_pressure();
    if (!process_memory::is_short()) return;
    if (const std::int64_t lack = process_memory::limit_bytes() / 10 - process_memory::room();
        lack > 0)
        storage->store().segments().evict_lru(static_cast<std::size_t>(lack));
    if (!process_memory::has_room_for(process_memory::limit_bytes() / 20)) vectors->evict_one();
    if (!process_memory::is_exhausted()) return;
    constexpr std::int64_t kTooLittleToMatter = 8 << 20;
    std::lock_guard lock(sessions_mutex);
    const SessionEntry* chosen = nullptr;
    std::int64_t most = kTooLittleToMatter;
    for (const auto& [id, entry] : sessions) {
        const std::int64_t bytes = entry.use->bytes.load(std::memory_order_relaxed);
        if (bytes <= most) continue;
        // Fail one statement at a time: it needs some time to release its memory.
        if (entry.cancel->is_cancelled_for_memory()) return;
        most = bytes;
        chosen = &entry;
    }
    if (chosen) chosen->cancel->cancel_for_memory();
}

}  // namespace aerolith
