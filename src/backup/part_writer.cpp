#include "backup/part_writer.h"

#include "backup/cluster_contents.h"

namespace aerolith {
namespace {

/// Returns the maximum size of the next layer in bytes. All incremental layers together may be half the size of the
/// first.
std::int64_t remaining_delta_bytes(const BackupPart& part) {
    constexpr std::size_t kMaxLayers = 32;
    std::int64_t room = 0;
    for (const LayerFile& layer : part.layers) {
        const auto bytes = static_cast<std::int64_t>(layer.plain_bytes);
        room += &layer == &part.layers.front() ? bytes / 2 : -bytes;
    }
    return room < 0 || part.layers.size() >= kMaxLayers ? 0 : room;
}

}  // namespace

Status PartWriter::add_layer(BackupPart& part, std::string_view layer) {
    if (layer.empty()) return {};
    part.layers.push_back(TRY(repository_.write_layer(next_name(), layer)));
    return {};
}

Status PartWriter::scan(const KeySpan& span, const UnavailableKeys::RowVisitor& each) {
    KeySpan rest = span;
    while (const std::optional<KeySpan> down = down_.keys().first_within(rest)) {
        bool continues = true;
        if (rest.start < down->start)
            TRY(scan_entries(transaction_, snapshot_, {rest.start, down->start}, cancel_,
                             [&](std::string_view key, std::string_view row) -> Result<bool> {
                                 continues = TRY(each(key, row));
                                 return continues;
                             }));
        if (!continues || !TRY(down_.scan_survivors(*down, snapshot_.timestamp, each, cancel_)))
            return {};
        rest.start = down->end;
    }
    return rest.start == rest.end ? Status()
                                  : scan_entries(transaction_, snapshot_, rest, cancel_, each);
}

Result<std::vector<BackupPart>> PartWriter::write_full(const KeySpan& span) {
    std::vector<BackupPart> parts{{span}};
    std::string layer;
    TRY(scan(span, [&](std::string_view key, std::string_view row) -> Result<bool> {
        if (layer.size() >= kPartBytes) {
            TRY(add_layer(parts.back(), layer));
            layer.clear();
            parts.back().span.end = key;
            parts.push_back({{std::string(key), span.end}});
        }
        append_to_layer(layer, key, row);
        ++parts.back().entries;
        return true;
    }));
    TRY(add_layer(parts.back(), layer));
    return parts;
}

Result<std::optional<BackupPart>> PartWriter::write_changes(BackupPart part,
                                                            const LayeredRows& rows) {
    const std::int64_t room = remaining_delta_bytes(part);
    std::string layer;
    auto old = rows.entries().begin();
    const auto end = rows.entries().end();
    part.entries = 0;
    std::uint64_t live_bytes = 0;
    TRY(scan(part.span, [&](std::string_view key, std::string_view row) -> Result<bool> {
        for (; old != end && old->key < key; ++old) append_to_layer(layer, old->key, std::nullopt);
        const bool was_there = old != end && old->key == key;
        if (!was_there || old->row != row) append_to_layer(layer, key, row);
        old += was_there;
        ++part.entries;
        live_bytes += key.size() + row.size() + 3;  // approximate size in a layer
        return std::ssize(layer) <= room;
    }));
    for (; old != end; ++old) append_to_layer(layer, old->key, std::nullopt);
    const bool has_shrunk =
        !layer.empty() && !part.layers.empty() && live_bytes < part.layers.front().plain_bytes / 2;
    if (std::ssize(layer) > room || has_shrunk) return std::optional<BackupPart>();
    TRY(add_layer(part, layer));
    return std::optional(std::move(part));
}

Result<std::optional<BackupPart>> PartWriter::write_changes_since(BackupPart part,
                                                                  CommittedRows& rows,
                                                                  Timestamp since,
                                                                  LayerBundle& bundle) {
    constexpr std::size_t kBundleBytes = 1 << 20;
    const std::int64_t room = remaining_delta_bytes(part);
    // Limit deletions separately: they are small, but their rows remain in the older layers.
    auto deletions_left = static_cast<std::int64_t>(part.entries / 4);
    std::string layer;
    const auto add = [&](std::string_view key, std::optional<std::string_view> row) {
        append_to_layer(layer, key, row);
        part.entries += row.has_value();
        deletions_left -= !row.has_value();
        return std::ssize(layer) <= room && deletions_left >= 0;
    };
    if (!TRY(rows.scan_written(part.span, since, snapshot_.timestamp, add)))
        return std::optional<BackupPart>();
    if (layer.empty()) return std::optional(std::move(part));
    if (bundle.bytes.empty()) bundle.name = next_name();
    part.layers.push_back(TRY(repository_.add_layer(bundle, layer)));
    if (bundle.bytes.size() >= kBundleBytes) TRY(flush(bundle));
    return std::optional(std::move(part));
}

Status PartWriter::flush(LayerBundle& bundle) {
    return bundle.bytes.empty() ? Status() : repository_.write_bundle(std::exchange(bundle, {}));
}

}  // namespace aerolith
