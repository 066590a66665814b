#include "txn/gateway/canonical_rows.h"

#include "storage/mvcc/version_scan.h"

namespace aerolith {

/// Some members may have collected the tombstones that the reader's snapshot includes.
static void drop_old_tombstones(const RowReadRequest& read, RowReadResponse& rows) {
    if (rows.deleted && rows.commit <= read.at) rows = {};
    if (read.kind != RowReadKind::kNewestRows) return;
    std::erase_if(rows.lines, [&](const RowReadEntry& line) {
        return line.row.starts_with('\1') && line.commit <= read.at;
    });
}

/// Ends the page at a size that every member reaches, however it batches the rows.
static void cut_row_page(const RowReadRequest& read, RowReadResponse& rows) {
    constexpr std::size_t kCanonicalPageBytes = 256u << 10;
    std::size_t count = 0, bytes = 0;
    for (; count < rows.lines.size() && bytes < kCanonicalPageBytes; ++count)
        bytes += rows.lines[count].key.size() + rows.lines[count].row.size();
    if (bytes < kCanonicalPageBytes) return;
    rows.lines.resize(count);
    if (read.kind == RowReadKind::kScan)
        rows.more = true;
    else
        rows.size = static_cast<std::uint64_t>(std::ranges::find(read.keys, rows.lines.back().key) -
                                               read.keys.begin()) +
                    1;
}

/// Keeps the versions that are stored below `end` as of RowReadRequest::seen; see scan_changes().
static void cut_change_page(const RowReadRequest& read, const std::string& end,
                            RowReadResponse& rows) {
    std::map<std::string, RowReadEntry> kept;
    for (RowReadEntry& line : std::exchange(rows.lines, {})) {
        if (line.row.size() < sizeof(std::uint64_t)) continue;
        std::string position = line.key;
        if (load_little<std::uint64_t>(line.row.data()) > read.seen.value)
            store_little(line.row.data(), VersionLife::kOpenEnd.value);
        else
            append_big(position, ~line.commit.value);
        if (position < end) kept[position] = std::move(line);
    }
    for (auto& [position, line] : kept) rows.lines.push_back(std::move(line));
    rows.more = end < read.span.end;
    rows.row = rows.more ? end : std::string();
}

void make_replies_canonical(const RowReadRequest& read, std::map<RaftNode, std::string>& replies) {
    std::map<RaftNode, ReadAtMember::Answer> answers;
    std::string common_end = read.span.end;
    for (const auto& [node, reply] : std::exchange(replies, {})) {
        auto answer = decode_group_fields<ReadAtMember::Answer>(reply);
        if (!answer.ok()) continue;
        if (read.kind == RowReadKind::kChanges && answer->rows.more) {
            if (answer->rows.row <= read.span.start) continue;
            common_end = std::min(common_end, answer->rows.row);
        }
        answers[node] = std::move(*answer);
    }
    for (auto& [node, answer] : answers) {
        drop_old_tombstones(read, answer.rows);
        if (read.kind == RowReadKind::kChanges)
            cut_change_page(read, common_end, answer.rows);
        else
            cut_row_page(read, answer.rows);
        replies[node] = encode_group_fields(answer);
    }
}

}  // namespace aerolith
