#include "cluster/state/recovery_point.h"

#include "cluster/shards/shard_map.h"
#include "cluster/state/state_names.h"
#include "security/digest.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

static std::string encode_recovery_point(const RecoveryPoint& point) {
    std::string bytes = encode_fields(point);
    bytes += bytes_of(digest_of(bytes));
    return bytes;
}

static std::optional<RecoveryPoint> decode_recovery_point(std::string_view bytes) {
    FieldReader reader(bytes);
    RecoveryPoint point;
    reader(point);
    if (encode_recovery_point(point) != bytes) return std::nullopt;
    return point;
}

std::string stored_point_name() {
    return state_names::group_record(kSystemGroup, "recovery point");
}

Status store_recovery_point(MvccStore& store, const RecoveryPoint& point) {
    const auto batch = store.engine().new_batch();
    batch->put(Family::kState, stored_point_name(), encode_recovery_point(point));
    return store.engine().write(*batch);
}

RecoveryPoint read_stored_recovery_point(MvccStore& store) {
    std::string bytes;
    if (!store.get_state(stored_point_name(), bytes).ok()) return {};
    return decode_recovery_point(bytes).value_or(RecoveryPoint());
}

std::optional<RecoveryPoint> RecoveryPointFile::read() const {
    const Result<std::string> bytes = disk_.read_file(path_);
    return bytes.ok() ? decode_recovery_point(*bytes) : std::nullopt;
}

Status RecoveryPointFile::write(const RecoveryPoint& point) const {
    return disk_.replace_file(path_, encode_recovery_point(point));
}

Status RecoveryPointFile::remove() const {
    if (!TRY(disk_.exists(path_))) return {};
    TRY(disk_.remove(path_));
    return disk_.sync_directory(folder_);
}

}  // namespace aerolith
