#include "cluster/commands/commit_staged.h"

#include "cluster/commands/list.h"

namespace aerolith {

void CommitStaged::encode(ByteWriter& writer) const {
    writer.put(staged.id).put(static_cast<std::uint32_t>(staged.spans.size()));
    for (const KeySpan& span : staged.spans)
        writer.put(std::string_view(span.start)).put(std::string_view(span.end));
    writer.bytes().append(inner);
}

Result<CommitStaged> CommitStaged::decode(ByteReader& reader) {
    CommitStaged command;
    command.staged.id = TRY(reader.get<StagingId>());
    for (auto spans = TRY(reader.get<std::uint32_t>()); spans > 0; --spans) {
        KeySpan& span = command.staged.spans.emplace_back();
        span.start = TRY(reader.get_string());
        span.end = TRY(reader.get_string());
    }
    command.inner = reader.rest();
    return command;
}

Status CommitStaged::apply(ApplyContext& context) const {
    TRY(context.ingest(staged, TRY(commit_timestamp_of(inner))));
    return apply_entry(inner, context);
}

}  // namespace aerolith
