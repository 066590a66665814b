#include "cluster/commands/commit_parts.h"

#include "cluster/commands/field_codec.h"
#include "cluster/commands/list.h"

namespace aerolith {

void CommitParts::encode(ByteWriter& writer) const {
    encode_command_fields(*this, writer);
}

Result<CommitParts> CommitParts::decode(ByteReader& reader) {
    return decode_command_fields<CommitParts>(reader);
}

Status CommitParts::apply(ApplyContext& context) const {
    TRY(staged.apply(TRY(commit_timestamp_of(inner)), context));
    return apply_entry(inner, context);
}

}  // namespace aerolith
