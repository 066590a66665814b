#include "types/oid/xid_snapshot.h"

#include <algorithm>
#include <charconv>

#include "common/stop_point.h"
#include "types/behaviours.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Stores `ids`, which are xmin, xmax and the active IDs. Returns false if they are not a valid snapshot.
bool store_xid_snapshot(std::vector<std::uint64_t> ids, std::string& out) {
    if (ids.size() < 2 || ids[0] > ids[1]) return false;
    // The high half is the epoch. The ID 0 is invalid in every epoch.
    if (static_cast<std::uint32_t>(ids[0]) == 0 || static_cast<std::uint32_t>(ids[1]) == 0)
        return false;
    if (!std::is_sorted(ids.begin() + 2, ids.end())) return false;
    if (ids.size() > 2 && (ids[2] < ids[0] || ids.back() >= ids[1])) return false;
    ids.erase(std::unique(ids.begin() + 2, ids.end()), ids.end());
    for (const std::uint64_t id : ids) append_big(out, id);
    return true;
}

Result<Datum> parse_xid_snapshot(std::string_view text, std::int32_t, const FormatSettings&,
                                 std::string& bytes) {
    std::vector<std::uint64_t> ids;
    WorkCounter work;
    for (std::size_t at = 0; at < text.size();) {
        while (at < text.size() && is_space(text[at])) ++at;
        const auto [end, failure] =
            std::from_chars(text.begin() + at, text.end(), ids.emplace_back());
        const char separator = end == text.end() ? ',' : *end;
        if (failure != std::errc() || separator != (ids.size() <= 2 ? ':' : ','))
            return invalid_text("pg_snapshot", text);
        const std::size_t next = static_cast<std::size_t>(end - text.begin()) + 1;
        work.add(next - at);
        at = next;
    }
    if (!store_xid_snapshot(std::move(ids), bytes)) return invalid_text("pg_snapshot", text);
    return Datum();
}

void print_xid_snapshot(Datum value, const FormatSettings&, std::string& out) {
    const XidSnapshotView snapshot{value.as<std::string_view>()};
    out += fmt::format("{}:{}:", snapshot.xmin(), snapshot.xmax());
    for (std::size_t at = 0; at < snapshot.active_count(); ++at) {
        if (at > 0) out += ',';
        out += std::to_string(snapshot.active(at));
    }
}

Result<Datum> receive_xid_snapshot(std::string_view wire, std::int32_t, std::string& bytes) {
    const std::size_t active = TRY(receive_integer<std::uint32_t>(wire.substr(0, 4)));
    TRY(check_binary_size(wire, 4 + 8 * (active + 2)));
    std::vector<std::uint64_t> ids;
    for (std::size_t at = 4; at < wire.size(); at += 8)
        ids.push_back(load_big<std::uint64_t>(wire.data() + at));
    if (!store_xid_snapshot(std::move(ids), bytes))
        return Error(SqlState::kInvalidBinaryRepresentation, "invalid external pg_snapshot data");
    return Datum();
}

void send_xid_snapshot(Datum value, std::string& out) {
    const XidSnapshotView snapshot{value.as<std::string_view>()};
    append_big(out, static_cast<std::uint32_t>(snapshot.active_count()));
    out += snapshot.bytes;
}

}  // namespace

void describe_xid_snapshot(TypeInfo& type) {
    type.parse = parse_xid_snapshot;
    type.print = print_xid_snapshot;
    type.receive = receive_xid_snapshot;
    type.send = send_xid_snapshot;
}

}  // namespace aerolith
