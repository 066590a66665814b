#include "cluster/state/recovery_point.h"

#include "security/digest.h"
#include "storage/encoding/fields.h"

namespace aerolith {

static std::string encode_recovery_point(const RecoveryPoint& point) {
    FieldWriter writer;
    writer(point);
    std::string bytes = writer.take();
    bytes += bytes_of(digest_of(bytes));
    return bytes;
}

std::optional<RecoveryPoint> RecoveryPointFile::read() const {
    const Result<std::string> bytes = disk_.read_file(path_);
    if (!bytes.ok()) return std::nullopt;
    FieldReader reader(*bytes);
    RecoveryPoint point;
    reader(point);
    if (encode_recovery_point(point) != *bytes) return std::nullopt;
    return point;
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
