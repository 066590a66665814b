#include "cluster/state/applied_state.h"

#include <algorithm>

#include "common/bytes.h"

namespace aerolith {

std::string encode_applied(const AppliedState& applied) {
    ByteWriter writer;
    writer.put(applied.index).put(applied.commit.value);
    if (applied.configuration.empty()) return writer.take();
    writer.put(applied.term).put(applied.configuration_index);
    writer.put(std::string_view(encode_configuration(applied.configuration)));
    writer.put(bytes_of(applied.head));
    return writer.take();
}

Result<AppliedState> decode_applied(std::string_view bytes) {
    ByteReader reader(bytes);
    AppliedState applied;
    applied.index = TRY(reader.get<std::uint64_t>());
    applied.commit = {TRY(reader.get<std::uint64_t>())};
    if (reader.rest().empty()) return applied;
    applied.term = TRY(reader.get<std::uint64_t>());
    applied.configuration_index = TRY(reader.get<std::uint64_t>());
    applied.configuration = TRY(decode_configuration(TRY(reader.get_string())));
    const std::string_view head = TRY(reader.get_string());
    if (head.size() != applied.head.size())
        return Error(SqlState::kDataCorrupted, "stored applied state of a Raft group is corrupt");
    std::ranges::copy(head, applied.head.begin());
    return applied;
}

AppliedState first_state(std::uint64_t group, const RaftConfiguration& configuration,
                         RaftIndex made_at) {
    ByteWriter origin;
    origin.put(std::string_view("aerolith group")).put(group).put(made_at);
    origin.put(std::string_view(encode_configuration(configuration)));
    AppliedState first;
    first.index = 1;
    first.configuration_index = 1;
    first.configuration = configuration;
    first.head = digest_of(origin.bytes());
    return first;
}

}  // namespace aerolith
