#include "backup/archive_format.h"

#include "common/varint.h"

namespace aerolith {

void append_version(std::string& versions, const ArchiveWindow& window,
                    const VersionLife& version) {
    const bool begins = version.begin > window.from;
    append_sized(versions, version.key);
    append_varint(versions, begins ? version.begin.value - window.from.value : 0);
    append_varint(versions, version.end <= window.to ? version.end.value - window.from.value : 0);
    if (begins) append_sized(versions, version.row);
}

Status read_versions(std::string_view versions, const ArchiveWindow& window,
                     const std::function<Status(const VersionLife&)>& each) {
    while (!versions.empty()) {
        VersionLife version;
        std::uint64_t begin = 0, end = 0;
        if (!take_sized(versions, version.key) || !take_varint(versions, begin) ||
            !take_varint(versions, end) || (begin > 0 && !take_sized(versions, version.row)))
            return Error(SqlState::kDataCorrupted,
                         "could not read the commit archive: row data is corrupt");
        if (begin > 0) version.begin = {window.from.value + begin};
        version.end = end > 0 ? Timestamp{window.from.value + end} : VersionLife::kOpenEnd;
        TRY(each(version));
    }
    return {};
}

std::vector<ArchiveWindow> windows_after(const Manifest& backup,
                                         const std::vector<ArchiveWindow>& windows,
                                         Timestamp until) {
    std::vector<ArchiveWindow> chain;
    Timestamp reach = backup.snapshot;
    for (const ArchiveWindow& window : windows) {
        if (window.timeline != backup.timeline || reach >= until || window.from > reach ||
            window.to <= reach)
            continue;
        chain.push_back(window);
        reach = window.to;
    }
    return chain;
}

}  // namespace aerolith
