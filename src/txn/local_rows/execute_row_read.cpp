#include "txn/local_rows/execute_row_read.h"

#include "cluster/commands/drop_index.h"
#include "storage/mvcc/change_tracker.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/mvcc_format.h"
#include "storage/mvcc/version_scan.h"
#include "txn/local_rows/span_versions.h"

namespace aerolith {

namespace {

constexpr std::size_t kPageBytes = 512u << 10;
constexpr std::uint32_t kMaxSubranges = 16384;  // of kDivide

Result<RowReadResponse> row(MvccStore& store, const RowReadRequest& question) {
    RowReadResponse answer;
    RowBuffer row;
    answer.found = TRY(store.get(question.span.start, question.at, row));
    if (answer.found) answer.row = row.view();
    return answer;
}

/// Adds the size of the page to `bytes`, and ends the page at the row with which that reaches `max_bytes`. All replicas
/// therefore return the same page.
Result<ScanPage> read_page(MvccStore& store, const SpanRead& scan, Timestamp at, std::size_t& bytes,
                           std::size_t max_bytes) {
    constexpr std::size_t kMaxStepRows = 256;
    auto cursor =
        store.scan(scan.span, at, scan.reverse ? Direction::kReverse : Direction::kForward);
    ScanPage page{{}, true};
    for (KeyValueBatch batch; page.more && page.lines.size() < scan.count;) {
        TRY(cursor->next(batch, std::min(scan.count - page.lines.size(), kMaxStepRows)));
        page.more = !batch.empty();
        for (std::size_t i = 0; i < batch.size(); ++i) {
            page.lines.push_back({std::string(batch.key(i)), std::string(batch.value(i)), {}});
            if ((bytes += batch.key(i).size() + batch.value(i).size()) >= max_bytes) return page;
        }
    }
    return page;
}

/// Answers at least the first key and the first scan, one of which the sender waits for.
Result<RowReadResponse> rows(MvccStore& store, const RowReadRequest& question) {
    const std::size_t max_bytes =
        question.count == 0 ? kPageBytes : std::min<std::size_t>(question.count, kPageBytes);
    RowReadResponse answer;
    RowBuffer row;
    std::size_t bytes = 0;
    const std::vector<std::string_view> keys(question.keys.begin(), question.keys.end());
    for (const std::string& key : question.keys) {
        if (bytes >= max_bytes) break;
        ++answer.size;
        if (!TRY(store.get(key, question.at, row, std::span(keys).subspan(answer.size)))) continue;
        bytes += key.size() + row.view().size();
        answer.lines.push_back({key, std::string(row.view()), {}});
    }
    bytes = std::min(bytes, max_bytes / 2);
    for (const SpanRead& scan : question.scans) {
        if (bytes >= max_bytes) break;
        answer.pages.push_back(TRY(read_page(store, scan, question.at, bytes, max_bytes)));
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
    for (std::size_t bytes = 0; bytes < kPageBytes && answer.size < question.keys.size();) {
        const std::string& key = question.keys[answer.size++];
        const auto version = TRY(read_newest_version(store, key, question.at));
        if (!version) answer.lines.push_back({key, {}, {}});
        if (!version || !version->found) continue;
        answer.lines.push_back(
            {key, (version->deleted ? '\1' : '\0') + version->row, version->commit});
        bytes += key.size() + version->row.size();
    }
    return answer;
}

Result<RowReadResponse> scan(MvccStore& store, const RowReadRequest& question) {
    std::size_t bytes = 0;
    ScanPage page = TRY(read_page(store, {{question.span}, question.reverse, question.count},
                                  question.at, bytes, kPageBytes));
    RowReadResponse answer;
    answer.lines = std::move(page.lines);
    answer.more = page.more;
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

// The limits of one answer about logical sizes.
constexpr std::size_t kSizedRows = 16384, kSizedBytes = 8u << 20;

/// All replicas end the answer at the same key.
Result<RowReadResponse> logical_bytes_page(MvccStore& store, const RowReadRequest& question) {
    RowReadResponse answer;
    const auto cursor = store.scan(question.span, question.at, Direction::kForward);
    std::size_t count = 0;
    for (KeyValueBatch batch;;) {
        TRY(cursor->next(batch, 256));
        if (batch.empty()) break;
        for (std::size_t i = 0; i < batch.size(); ++i) {
            if (++count > kSizedRows || answer.size > kSizedBytes) {
                answer.row = batch.key(i);
                return answer;
            }
            answer.size += batch.key(i).size() + batch.value(i).size();
        }
    }
    answer.row = question.span.end;
    return answer;
}

Result<RowReadResponse> logical_growth_page(MvccStore& store, const RowReadRequest& question) {
    constexpr std::size_t kStepsPerRead = 8;
    RowReadResponse answer;
    const KeySpan& span = question.span;
    const auto rows = store.engine().iterate_newer(span.start, span.end, question.at.value);
    RowBuffer row;
    std::size_t steps = 0, bytes = 0;
    for (rows->seek(span.start); rows->valid() && steps < kSizedRows && bytes < kSizedBytes;
         rows->next(), ++steps) {
        const std::string_view key = rows->key();
        const VersionHead head = TRY(read_version_head(rows->value()));
        bytes += rows->value().size();
        if (head.timestamp <= question.at) continue;
        steps += kStepsPerRead;
        if (head.timestamp > question.until) {
            if (TRY(store.get(key, question.until, row)))
                answer.size += key.size() + row.view().size();
        } else if (!head.deleted) {
            answer.size += key.size() + rows->value().size() - VersionHead::kBytes;
        }
        if (TRY(store.get(key, question.at, row))) answer.size -= key.size() + row.view().size();
    }
    TRY(rows->status());
    // No snapshot protects the earlier versions.
    if (store.horizon_of(span.start) > question.at)
        return Error(SqlState::kSnapshotTooOld, "snapshot too old");
    answer.row = rows->valid() ? rows->key() : std::string_view(span.end);
    return answer;
}

Result<RowReadResponse> journal_rows(MvccStore& store, const RowReadRequest& question) {
    RowReadResponse answer;
    const KeySpan& span = question.span;
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end, Caching::kNoFill);
    std::size_t bytes = 0;
    for (rows->seek(span.start); rows->valid() && bytes < kPageBytes; rows->next()) {
        const Timestamp commit = TRY(read_version_head(rows->value())).timestamp;
        answer.lines.push_back({std::string(rows->key()),
                                std::string(rows->value().substr(VersionHead::kBytes)), commit});
        bytes += rows->key().size() + rows->value().size();
    }
    TRY(rows->status());
    answer.more = rows->valid();
    return answer;
}

}  // namespace

Result<std::optional<PrefetchedVersions::Version>> read_newest_version(MvccStore& store,
                                                                       std::string_view key,
                                                                       Timestamp since) {
    using Newest = std::optional<PrefetchedVersions::Version>;
    RowBuffer row;
    const MvccStore::Version version = TRY(store.latest(key, row));
    if (!version.found) return Newest(std::in_place);
    if (version.commit > since) {
        const MvccStore::Version followed = TRY(store.follow(key, since, row));
        if (followed.commit != version.commit || followed.deleted != version.deleted)
            return Newest();
    }
    return Newest({true, version.deleted, version.commit, std::string(row.view())});
}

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
            for (KeySpan& part :
                 TRY(store.divide(question.span, std::clamp(question.count, 1u, kMaxSubranges))))
                answer.lines.push_back({std::move(part.start), {}, {}});
            [[fallthrough]];
        case RowReadKind::kSize:
            answer.size = store.engine().approximate_bytes(Family::kRows, question.span.start,
                                                           question.span.end);
            return answer;
        case RowReadKind::kChanges:
            return changes(store, question);
        case RowReadKind::kJournal:
            return journal_rows(store, question);
        case RowReadKind::kLogicalBytes:
            return logical_bytes_page(store, question);
        case RowReadKind::kLogicalGrowth:
            return logical_growth_page(store, question);
    }
    return FieldReader::corrupt();
}

Result<bool> has_newer_version(MvccStore& store, const RowReadRequest& question,
                               const RowReadResponse& answer) {
    RowBuffer row;
    const auto in_key = [&](std::string_view key) -> Result<bool> {
        return TRY(store.latest(key, row)).commit > question.at;
    };
    const auto in_page = [&](KeySpan span, bool reverse, const auto& page) -> Result<bool> {
        if (page.more && !page.lines.empty()) {
            const KeySpan last = KeySpan::of_key(page.lines.back().key);
            (reverse ? span.start : span.end) = reverse ? last.start : last.end;
        }
        return !TRY(store.scan_written(span, question.at, {UINT64_MAX},
                                       [](std::string_view, auto) { return false; }));
    };
    if (question.kind == RowReadKind::kRow) return in_key(question.span.start);
    if (question.kind == RowReadKind::kScan)
        return in_page(question.span, question.reverse, answer);
    for (std::size_t i = 0; i < answer.size; ++i)
        if (TRY(in_key(question.keys[i]))) return true;
    for (std::size_t i = 0; i < answer.pages.size(); ++i)
        if (TRY(in_page(question.scans[i].span, question.scans[i].reverse, answer.pages[i])))
            return true;
    return false;
}

bool reads_at_snapshot(RowReadKind kind) {
    return kind == RowReadKind::kRow || kind == RowReadKind::kKeysKept ||
           kind == RowReadKind::kScan || kind == RowReadKind::kRows ||
           kind == RowReadKind::kChanges || kind == RowReadKind::kFollow ||
           kind == RowReadKind::kLogicalBytes || kind == RowReadKind::kLogicalGrowth;
}

Timestamp newest_version_read(const RowReadRequest& read) {
    return read.must_have_applied({UINT64_MAX});
}

bool reads_within(const RowReadRequest& read, const SpanSet& keys) {
    if (read.kind == RowReadKind::kJournal)  // its keys never move
        return is_journal_key(read.span.start) && is_journal_key(read.span.end);
    if (!read.has_keys()) return keys.covers(read.span);
    return std::ranges::all_of(read.keys,
                               [&](const std::string& key) { return keys.contains(key); }) &&
           std::ranges::all_of(read.scans,
                               [&](const SpanRead& scan) { return keys.covers(scan.span); });
}

Result<RowReadResponse> read_group_rows(MvccStore& store, const RowReadRequest& read) {
    RowReadResponse answer = TRY(execute_row_read(store, read));
    if (read.kind != RowReadKind::kDivide) return answer;
    // The cuts can become shard boundaries, which must not lie between a row and its history.
    const auto rows = store.engine().iterate(Family::kRows, read.span.start, read.span.end);
    for (RowReadEntry& cut : answer.lines) {
        if (cut.key == read.span.start) continue;
        rows->seek(cut.key);
        cut.key = rows->valid() ? rows->key() : std::string_view(read.span.end);
    }
    return answer;
}

Status check_group_horizon(const MvccStore& store, const GroupOwnership& ownership,
                           const RowReadRequest& read) {
    if (!reads_at_snapshot(read.kind)) return {};
    const auto is_collected = [&](std::string_view key) {
        return group_horizon(store, ownership, key) > read.at || store.is_purged(key, read.at);
    };
    // A scan of changes covers many indexes. The empty key has the general horizon, which is the highest of theirs.
    const std::string_view first =
        read.kind == RowReadKind::kChanges ? std::string_view() : read.span.start;
    const auto start_of = [](const SpanRead& scan) { return std::string_view(scan.span.start); };
    if (read.has_keys() ? std::ranges::any_of(read.keys, is_collected) ||
                              std::ranges::any_of(read.scans, is_collected, start_of)
                        : is_collected(first))
        return Error(SqlState::kSnapshotTooOld, "snapshot too old");
    return {};
}

}  // namespace aerolith
