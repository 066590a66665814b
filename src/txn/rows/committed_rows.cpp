#include "txn/rows/committed_rows.h"

#include "runtime/statement_cancel.h"
#include "storage/segments/segment_store.h"
#include "txn/cleanup/dropped_indexes.h"
#include "txn/groups/commit_groups.h"
#include "txn/groups/group_health.h"
#include "txn/rows/execute_row_read.h"
#include "txn/rows/read_remote_keys.h"

namespace aerolith {

namespace {
/// A node that can serve any snapshot also has the newest versions.
constexpr Timestamp kNewest{UINT64_MAX};
/// Above all keys there are.
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): a short string does not allocate
const std::string kEndOfKeys(8, '\xff');

/// Dropping a table is the way to give up rows whose nodes are lost, so reads must not wait for such rows.
class DroppedRows {
  public:
    explicit DroppedRows(std::multimap<std::uint32_t, Timestamp> indexes)
        : indexes_(std::move(indexes)) {}

    bool were_dropped_by(const KeySpan& span, Timestamp moment) const {
        constexpr std::size_t kIndexBytes = sizeof(std::uint32_t);
        if (span.start.size() < kIndexBytes ||
            span.end > prefix_end(span.start.substr(0, kIndexBytes)))
            return false;
        const auto found = indexes_.find(load_big<std::uint32_t>(span.start.data()));
        return found != indexes_.end() && found->second <= moment;
    }
    /// Converts an unreachable-node error into 72000 if the span belongs to a dropped table.
    Error explain_failure(Error failure, const KeySpan& span) const {
        if (failure.state() != SqlState::kCannotConnectNow || !were_dropped_by(span, kNewest))
            return failure;
        return Error(SqlState::kSnapshotTooOld,
                     "could not read the history of a dropped table: the nodes that store it are "
                     "unreachable");
    }

  private:
    const std::multimap<std::uint32_t, Timestamp> indexes_;
};

/// A range that one set of nodes stores, with the keys at which it can be cut into pieces of similar size.
struct DividedRange {
    KeySpan span;
    std::uint64_t bytes = 0;
    std::vector<std::string> starts;
    std::size_t parts = 1;
};

/// Adds parts to the ranges whose parts are largest, until there are `total` or no range can be cut further.
void apportion_parts(std::vector<DividedRange>& ranges, std::size_t total) {
    const auto priority = [](const DividedRange& range) {
        return range.parts < range.starts.size()
                   ? static_cast<double>(range.bytes + 1) / static_cast<double>(range.parts)
                   : 0;
    };
    for (std::size_t parts = ranges.size(); parts > 0 && parts < total; ++parts) {
        DividedRange& largest = *std::ranges::max_element(ranges, {}, priority);
        if (priority(largest) > 0) ++largest.parts;
    }
}

}  // namespace

/// The placement is checked again after the read, because rows that left this node meanwhile may have been missing from
/// the result.
Result<std::optional<RowReadResponse>> CommittedRows::try_to_ask(const RowReadRequest& question,
                                                                 CancelToken& cancel) {
    if (is_in_group(question.span.start))
        return std::optional(TRY(groups()->rows().read(question, cancel)));
    const auto is_served = [&] {
        return !sources_ || sources_->placement.serves(question.span, question.at);
    };
    for (;;) {
        if (is_served()) {
            std::optional<RowReadResponse> answer = TRY(execute_row_read(store_, question));
            if (is_served()) return answer;
        }
        std::optional<RowReadResponse> answer = TRY(read_remote_rows(*sources_, question, cancel));
        if (answer || !is_served()) return answer;
    }
}

Result<RowReadResponse> CommittedRows::ask(const RowReadRequest& question, CancelToken& cancel) {
    return TRY(try_to_ask(question, cancel)).value_or(RowReadResponse());
}

Result<bool> CommittedRows::get_placed(std::string_view key, Timestamp at, RowBuffer& out,
                                       CancelToken& cancel) {
    const RowReadRequest question{RowReadKind::kRow, at, {}, KeySpan::of_key(key)};
    RowReadResponse answer = TRY(ask(question, cancel));
    if (answer.found) out.assign(answer.row);
    return answer.found;
}

Status CommittedRows::prefetch_remote_rows(std::vector<std::string> keys, Timestamp at,
                                           PrefetchedRows& rows, CancelToken& cancel) {
    if (all_here() || rows.is_full()) return {};
    const auto add = [&](const std::string& key, const RowReadEntry* entry) {
        rows.add(key, entry ? std::optional(entry->row) : std::nullopt);
        return !rows.is_full();
    };
    return read_remote_keys(*sources_, RowReadKind::kRows, std::move(keys), at, add, cancel);
}

PrefetchedVersions CommittedRows::prefetch_latest(std::span<const std::string_view> keys,
                                                  Timestamp since, CancelToken& cancel) {
    PrefetchedVersions versions;
    if (all_here()) return versions;
    std::vector<std::string> remote;
    for (const std::string_view key : keys)
        if (!is_here(key, since)) remote.emplace_back(key);
    const auto add = [&](const std::string& key, const RowReadEntry* entry) {
        if (!entry)
            versions.add(key, {});
        else if (!entry->row.empty())
            versions.add(key, {true, entry->row[0] != 0, entry->commit, entry->row.substr(1)});
        return versions.bytes() < PrefetchedVersions::kMaxBytes;
    };
    // After a cancellation, the read of a missing key reports the error.
    (void)read_remote_keys(*sources_, RowReadKind::kNewestRows, std::move(remote), since, add,
                           cancel);
    return versions;
}

Result<MvccStore::Version> CommittedRows::latest(std::string_view key, Timestamp since,
                                                 RowBuffer& out, CancelToken& cancel) {
    if (is_here(key, since)) {
        Result<MvccStore::Version> version = store_.latest(key, out);
        if (is_here(key, since)) return version;
    }
    const RowReadRequest question{RowReadKind::kNewest, since, {}, KeySpan::of_key(key)};
    RowReadResponse answer = TRY(ask(question, cancel));
    out.assign(answer.row);
    return MvccStore::Version{answer.found, answer.deleted, answer.commit};
}

Result<MvccStore::Version> CommittedRows::follow(std::string_view key, Timestamp since,
                                                 RowBuffer& out, CancelToken& cancel) {
    if (is_here(key, since)) {
        Result<MvccStore::Version> version = store_.follow(key, since, out);
        if (is_here(key, since)) return version;
    }
    const RowReadRequest question{RowReadKind::kFollow, since, {}, KeySpan::of_key(key)};
    const RowReadResponse answer = TRY(ask(question, cancel));
    out.assign(answer.row);
    return MvccStore::Version{answer.found, answer.deleted, answer.commit};
}

Result<bool> CommittedRows::keys_kept_since(std::string_view key, Timestamp at,
                                            CancelToken& cancel) {
    const RowReadRequest question{RowReadKind::kKeysKept, at, {}, KeySpan::of_key(key)};
    const RowReadResponse answer = TRY(ask(question, cancel));
    return answer.found;
}

KeySpan CommittedRows::first_piece(const KeySpan& span) const {
    if (!sources_) return span;
    const KeySpan routed = groups() ? groups()->routes().first_piece(span).span : span;
    return sources_->placement.first_piece(routed, Direction::kForward, kNewest).span;
}

SegmentPiece CommittedRows::first_piece(const SegmentRequest& request, const KeySpan& span,
                                        Timestamp at) {
    if (!sources_) return store_.segments().first_piece(request, span, at);
    if (is_in_group(span.start)) {
        GroupRows& rows = groups()->rows();
        const auto [group, owned] = groups()->routes().first_piece(span);
        const RowReadRequest scan{RowReadKind::kScan, at, {}, owned};
        rows.catch_up(group, at, statement_cancel_token());
        const std::optional<std::uint64_t> version = rows.local_version(group, scan);
        if (!version) return {owned};
        SegmentPiece piece = store_.segments().first_piece(request, owned, at);
        if (rows.local_version(group, scan) != version) piece.cursor.reset();
        return piece;
    }
    const Placement& placement = sources_->placement;
    Placement::Piece placed = placement.first_piece(span, Direction::kForward, at);
    if (!placed.here) return {std::move(placed.span)};
    SegmentPiece piece = store_.segments().first_piece(request, placed.span, at);
    if (!placement.serves(piece.span, at)) piece.cursor.reset();
    return piece;
}

void CommittedRows::missed_segments(const SegmentRequest& request, const KeySpan& span,
                                    std::size_t rows) {
    if (groups() && !groups()->rows().is_member(groups()->routes().group_of(span.start))) return;
    if (!sources_ || sources_->placement.serves(span, kNewest))
        store_.segments().missed(request, span, rows);
}

Result<bool> CommittedRows::untouched(const KeySpan& span, CancelToken& cancel) {
    for (KeySpan rest = span; rest.start < rest.end;) {
        const KeySpan piece = first_piece(rest);
        const RowReadRequest question{RowReadKind::kUntouched, kNewest, {}, piece};
        const RowReadResponse answer = TRY(ask(question, cancel));
        if (!answer.found) return false;
        rest.start = piece.end;
    }
    return true;
}

Result<std::vector<KeySpan>> CommittedRows::divide(const KeySpan& span, std::size_t parts,
                                                   CancelToken& cancel) {
    if (all_here()) return store_.divide(span, parts);
    std::vector<DividedRange> ranges;
    for (KeySpan rest = span; rest.start < rest.end; rest.start = ranges.back().span.end) {
        RowReadRequest question{RowReadKind::kDivide, kNewest, {}, first_piece(rest)};
        question.count = static_cast<std::uint32_t>(parts);
        RowReadResponse answer = TRY(ask(question, cancel));
        DividedRange range{question.span, answer.size, {question.span.start}};
        for (RowReadEntry& line : answer.lines)
            if (line.key > range.starts.back() && line.key < range.span.end)
                range.starts.push_back(std::move(line.key));
        ranges.push_back(std::move(range));
    }
    apportion_parts(ranges, parts);
    std::vector<KeySpan> spans;
    for (const DividedRange& range : ranges) {
        const auto start_of = [&](std::size_t part) -> const std::string& {
            return part == range.parts ? range.span.end
                                       : range.starts[part * range.starts.size() / range.parts];
        };
        for (std::size_t part = 0; part < range.parts; ++part)
            spans.push_back({start_of(part), start_of(part + 1)});
    }
    return spans;
}

Result<bool> CommittedRows::scan_written(const KeySpan& span, Timestamp since, Timestamp at,
                                         const MvccStore::ChangeVisitor& each) {
    const auto is_served = [&] { return !sources_ || sources_->placement.serves(span, since); };
    return !groups() && is_served() && TRY(store_.scan_written(span, since, at, each)) &&
           is_served();
}

Status CommittedRows::scan_changes(Timestamp from, Timestamp to, const VersionVisitor& each,
                                   CancelToken& cancel) {
    const auto visit = [&](const RowReadResponse& page) -> Status {
        for (const RowReadEntry& line : page.lines) {
            ByteReader row(line.row);
            const Timestamp end{TRY(row.get<std::uint64_t>())};
            TRY(each({line.key, row.rest(), line.commit, end}));
        }
        return {};
    };
    const std::string system_end(groups() ? GroupLayout::kFirstKey : kEndOfKeys);
    const DroppedRows dropped(TRY(read_dropped_indexes(store_)));
    for (KeySpan rest{{}, system_end}; rest.start < rest.end;) {
        TRY(cancel.check());
        const RowReadRequest question{RowReadKind::kChanges, from, to, first_piece(rest)};
        if (dropped.were_dropped_by(question.span, from)) {
            rest.start = question.span.end;
            continue;
        }
        Result<std::optional<RowReadResponse>> asked = try_to_ask(question, cancel);
        if (!asked.ok()) return dropped.explain_failure(asked.take_error(), question.span);
        const std::optional<RowReadResponse>& answer = *asked;
        if (!answer) continue;
        TRY(visit(*answer));
        rest.start = answer->more ? answer->row : question.span.end;
    }
    if (!groups()) return {};
    const std::vector<KeySpan> spans =
        TRY(spans_with_changes(store_, {system_end, kEndOfKeys}, from));
    for (const KeySpan& span : spans) {
        Status read =
            groups()->rows().read_changes({RowReadKind::kChanges, from, to, span}, visit, cancel);
        if (!read.ok()) return dropped.explain_failure(read.take_error(), span);
    }
    return {};
}

Status CommittedRows::check_kept(Timestamp since, CancelToken& cancel) {
    if (all_here()) return {};
    RowBuffer row;
    const auto ranges = sources_->placement.ranges();
    const DroppedRows dropped(TRY(read_dropped_indexes(store_)));
    for (const PlacedRange& range : *ranges) {
        if (dropped.were_dropped_by(range.span, since)) continue;
        Result<bool> read = get(range.span.start, since, row, cancel);
        if (!read.ok()) return dropped.explain_failure(read.take_error(), range.span);
    }
    return {};
}

bool CommittedRows::has_all(Timestamp since) const {
    if (groups()) return false;
    return !sources_ || sources_->placement.serves(KeySpan{{}, kEndOfKeys}, since);
}

bool CommittedRows::is_on_all_nodes(const KeySpan& span) const {
    if (groups() && span.end > GroupLayout::kFirstKey) return false;
    if (all_here()) return true;
    const auto ranges = sources_->placement.ranges();
    const auto range = range_from(*ranges, span.start);
    return range == ranges->end() || range->span.start >= span.end;
}

std::uint64_t CommittedRows::approximate_bytes(const KeySpan& span) {
    auto here = [this](const KeySpan& span) {
        return store_.engine().approximate_bytes(Family::kRows, span.start, span.end);
    };
    if (all_here()) return here(span);
    std::uint64_t bytes = 0;
    for (KeySpan rest = span; rest.start < rest.end;) {
        const KeySpan piece = first_piece(rest);
        const RowReadRequest question{RowReadKind::kSize, kNewest, {}, piece};
        const Result<RowReadResponse> answer = ask(question, statement_cancel_token());
        if (answer.ok()) bytes += answer->size;
        rest.start = piece.end;
    }
    return bytes;
}

/// Scans a span one placed range at a time, locally or remotely. `rest_` is the part not yet returned.
class CommittedRows::PlacedCursor final : public ScanCursor {
  public:
    PlacedCursor(CommittedRows& reader, KeySpan span, Timestamp at, Direction direction,
                 CancelToken& cancel)
        : reader_(reader),
          rest_(std::move(span)),
          at_(at),
          forward_(direction == Direction::kForward),
          cancel_(cancel) {}

    Status next(KeyValueBatch& batch, std::size_t max_rows) override {
        batch.clear();
        batch.finish();
        while (batch.empty() && rest_.start < rest_.end) {
            if (reader_.groups())
                TRY(read_with_groups(batch, max_rows));
            else
                TRY(read_placed(rest_, batch, max_rows));
        }
        return {};
    }

  private:
    Status read_placed(const KeySpan& span, KeyValueBatch& batch, std::size_t max_rows) {
        const Placement& placement = reader_.sources_->placement;
        const Placement::Piece piece =
            placement.first_piece(span, forward_ ? Direction::kForward : Direction::kReverse, at_);
        if (!piece.here) return read_there(piece.span, batch, max_rows);
        return read_here(piece.span, batch, max_rows,
                         [&] { return placement.serves(piece.span, at_); });
    }

    void skip(const KeySpan& piece) {
        if (forward_)
            rest_.start = piece.end;
        else
            rest_.end = piece.start;
    }
    void pass(std::string_view key) {
        if (forward_)
            rest_.start = std::string(key) + '\0';
        else
            rest_.end = key;
    }

    /// Returns no rows unless `is_still_here()` holds after reading them.
    Status read_here(const KeySpan& piece, KeyValueBatch& batch, std::size_t max_rows,
                     const auto& is_still_here) {
        const std::string& far_end = forward_ ? piece.end : piece.start;
        if (!here_ || here_end_ != far_end) {
            here_ = reader_.store_.scan(piece, at_,
                                        forward_ ? Direction::kForward : Direction::kReverse);
            here_end_ = far_end;
        }
        TRY(here_->next(batch, max_rows));
        if (!is_still_here()) {
            here_.reset();
            batch.clear();
            batch.finish();
            return {};
        }
        if (!batch.empty()) {
            pass(batch.key(batch.size() - 1));
            return {};
        }
        here_.reset();
        skip(piece);
        return {};
    }

    Status read_with_groups(KeyValueBatch& batch, std::size_t max_rows) {
        const GroupRoutes::Piece routed = reader_.groups()->routes().first_piece(
            rest_, forward_ ? Direction::kForward : Direction::kReverse);
        const KeySpan& piece = routed.span;
        if (routed.group == kSystemGroup) return read_placed(piece, batch, max_rows);
        GroupRows& rows = reader_.groups()->rows();
        if (std::exchange(group_, routed.group) != routed.group) {
            pages_ = 0;
            here_.reset();
        }
        // A read index costs as much as a page, so only a scan that needs a second page requests one.
        if (++pages_ == 2) rows.catch_up(group_, at_, cancel_);
        RowReadRequest question{RowReadKind::kScan, at_, {}, piece, !forward_};
        if (!here_) version_ = rows.local_version(group_, question);
        if (version_)
            return read_here(piece, batch, max_rows,
                             [&] { return rows.local_version(group_, question) == version_; });
        question.count = static_cast<std::uint32_t>(std::min<std::size_t>(max_rows, UINT32_MAX));
        const RowReadResponse page = TRY(reader_.ask(question, cancel_));
        batch.clear();
        for (const RowReadEntry& line : page.lines) batch.add(line.key, line.row);
        batch.finish();
        if (page.more)
            pass(page.lines.back().key);
        else
            skip(piece);
        return {};
    }

    Status read_there(const KeySpan& piece, KeyValueBatch& batch, std::size_t max_rows) {
        RowReadRequest question{RowReadKind::kScan, at_, {}, piece, !forward_};
        question.count = static_cast<std::uint32_t>(std::min<std::size_t>(max_rows, UINT32_MAX));
        const std::optional<RowReadResponse> answer =
            TRY(read_remote_rows(*reader_.sources_, question, cancel_));
        if (!answer) return {};
        batch.clear();
        for (const RowReadEntry& line : answer->lines) batch.add(line.key, line.row);
        batch.finish();
        if (answer->more && !batch.empty())
            pass(batch.key(batch.size() - 1));
        else
            skip(piece);
        return {};
    }

    CommittedRows& reader_;
    KeySpan rest_;
    const Timestamp at_;
    const bool forward_;
    CancelToken& cancel_;
    std::unique_ptr<ScanCursor> here_;  // scans the local store up to here_end_
    std::string here_end_;
    GroupId group_ = 0;
    std::size_t pages_ = 0;                 // read from group_
    std::optional<std::uint64_t> version_;  // GroupRows::local_version() before here_ was opened
};

std::unique_ptr<ScanCursor> CommittedRows::scan(KeySpan span, Timestamp at, Direction direction,
                                                CancelToken& cancel) {
    if (!sources_) return store_.scan(std::move(span), at, direction);
    if (span.end.empty()) span.end = kEndOfKeys;
    return std::make_unique<PlacedCursor>(*this, std::move(span), at, direction, cancel);
}

}  // namespace aerolith
