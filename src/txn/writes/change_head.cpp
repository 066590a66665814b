#include "txn/writes/change_head.h"

#include "storage/encoding/fields.h"

namespace aerolith {

Result<ChangeHead> ChangeHead::decode(std::string_view row) {
    ChangeHead head;
    FieldReader reader(row);
    reader(head);
    if (reader.finish().ok()) return head;
    return Error(SqlState::kDataCorrupted, "transaction in the change stream is corrupt");
}

std::int64_t ChangeHead::bytes() const {
    constexpr std::size_t kKeyAndFields = 48;
    return static_cast<std::int64_t>(kKeyAndFields + tail.size() + chunks * kChunkBytes);
}

}  // namespace aerolith
