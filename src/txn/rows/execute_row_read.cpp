#include "txn/rows/execute_row_read.h"

#include "cluster/commands/drop_index.h"
#include "storage/mvcc/change_tracker.h"
#include "storage/mvcc/mvcc_format.h"
#include "storage/mvcc/version_scan.h"

namespace aerolith {

namespace {

constexpr std::size_t kPageBytes = 512u << 10;

Result<RowReadResponse> row(MvccStore& store, const RowReadRequest& question) {
    RowReadResponse answer;
    RowBuffer row;
    answer.found = TRY(store.get(question.span.start, question.at, row));
    if (answer.found) answer.row = row.view();
    return answer;
}

Result<RowReadResponse> rows(MvccStore& store, const RowReadRequest& question) {
    RowReadResponse answer;
    RowBuffer row;
    std::size_t bytes = 0;
    for (const std::string& key : question.keys) {
        if (bytes >= kPageBytes) break;
        ++answer.size;
        if (!TRY(store.get(key, question.at, row))) continue;
        bytes += key.size() + row.view().size();
        answer.lines.push_back({key, std::string(row.view()), {}});
    }
    return answer;
}

Result<RowReadResponse> newest(MvccStore& store, const RowReadRequest& question) {
    RowBuffer row;
    const MvccStore::Version version = TRY(question.kind == RowReadKind::kFollow
                                               ? store.follow(question.span.start, question.at, row)
                                               : store.latest(question.span.start, row));
    RowReadResponse answer;
    answer.found = version.found;
    answer.deleted = version.deleted;
    answer.commit = version.commit;
    if (version.found) answer.row = row.view();
    return answer;
}

Result<RowReadResponse> newest_rows(MvccStore& store, const RowReadRequest& question) {
    RowReadResponse answer;
    RowBuffer row;
    for (std::size_t bytes = 0; bytes < kPageBytes && answer.size < question.keys.size();) {
        const std::string& key = question.keys[answer.size++];
        const MvccStore::Version version = TRY(store.latest(key, row));
        if (!version.found) continue;
        if (version.commit > question.at) {
            const MvccStore::Version followed = TRY(store.follow(key, question.at, row));
            if (followed.commit != version.commit || followed.deleted != version.deleted) {
                answer.lines.push_back({key, {}, {}});
                continue;
            }
        }
        answer.lines.push_back(
            {key, std::string(1, version.deleted ? '\1' : '\0'), version.commit});
        answer.lines.back().row += row.view();
        bytes += key.size() + row.view().size();
    }
    return answer;
}

Result<RowReadResponse> scan(MvccStore& store, const RowReadRequest& question) {
    const Direction direction = question.reverse ? Direction::kReverse : Direction::kForward;
    auto cursor = store.scan(question.span, question.at, direction);
    RowReadResponse answer;
    KeyValueBatch batch;
    std::size_t bytes = 0;
    answer.more = true;
    while (answer.lines.size() < question.count && bytes < kPageBytes) {
        TRY(cursor->next(batch, question.count - answer.lines.size()));
        if (batch.empty()) {
            answer.more = false;
            break;
        }
        for (std::size_t i = 0; i < batch.size(); ++i) {
            bytes += batch.key(i).size() + batch.value(i).size();
            answer.lines.push_back({std::string(batch.key(i)), std::string(batch.value(i)), {}});
        }
    }
    return answer;
}

Result<RowReadResponse> changes(MvccStore& store, const RowReadRequest& question) {
    constexpr std::size_t kChangeBytes = 8u << 20, kBytesOfStep = 32;
    RowReadResponse answer;
    std::size_t bytes = 0;
    const auto add = [&](const VersionLife& version) {
        RowReadEntry& line = answer.lines.emplace_back(std::string(version.key), "", version.begin);
        append_little(line.row, version.end.value);
        if (version.begin > question.at) line.row += version.row;
        bytes += line.key.size() + line.row.size();
        return Status();
    };
    TRY(scan_changes(store, store.watch().spans(question.span, question.at, question.seen),
                     question.at, question.seen, add, [&](std::string_view next) -> Result<bool> {
                         answer.more = (bytes += kBytesOfStep) > kChangeBytes;
                         if (answer.more) answer.row = next;
                         return !answer.more;
                     }));
    if (TRY(read_newest_purge(store)) > question.at)
        return Error(SqlState::kSnapshotTooOld, "snapshot too old")
            .detail("A table that was dropped since then has been purged.");
    return answer;
}

}  // namespace

Result<RowReadResponse> execute_row_read(MvccStore& store, const RowReadRequest& question) {
    RowReadResponse answer;
    switch (question.kind) {
        case RowReadKind::kRow:
            return row(store, question);
        case RowReadKind::kRows:
            return rows(store, question);
        case RowReadKind::kNewest:
        case RowReadKind::kFollow:
            return newest(store, question);
        case RowReadKind::kNewestRows:
            return newest_rows(store, question);
        case RowReadKind::kKeysKept:
            answer.found = TRY(store.keys_kept_since(question.span.start, question.at));
            return answer;
        case RowReadKind::kUntouched: {
            auto rows =
                store.engine().iterate(Family::kRows, question.span.start, question.span.end);
            rows->seek(question.span.start);
            TRY(rows->status());
            answer.found = !rows->valid();
            return answer;
        }
        case RowReadKind::kScan:
            return scan(store, question);
        case RowReadKind::kDivide:
            for (KeySpan& part : TRY(store.divide(question.span, question.count)))
                answer.lines.push_back({std::move(part.start), {}, {}});
            [[fallthrough]];
        case RowReadKind::kSize:
            answer.size = store.engine().approximate_bytes(Family::kRows, question.span.start,
                                                           question.span.end);
            return answer;
        case RowReadKind::kChanges:
            return changes(store, question);
    }
    return FieldReader::corrupt();
}

bool reads_at_snapshot(RowReadKind kind) {
    return kind == RowReadKind::kRow || kind == RowReadKind::kKeysKept ||
           kind == RowReadKind::kScan || kind == RowReadKind::kRows ||
           kind == RowReadKind::kChanges || kind == RowReadKind::kFollow;
}

}  // namespace aerolith
