#include "txn/rows/committed_rows.h"

#include "cluster/shards/dropped_indexes.h"
#include "runtime/statement_cancel.h"
#include "storage/segments/segment_store.h"
#include "storage/spill/spill_space.h"
#include "txn/gateway/commit_groups.h"
#include "txn/local_rows/execute_row_read.h"
#include "txn/placement/group_health.h"
#include "txn/rows/row_locator.h"

namespace aerolith {

namespace {
/// A node that can serve any snapshot also has the newest versions.
constexpr Timestamp kNewest{UINT64_MAX};
/// Above all keys there are.
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): a short string does not allocate
const std::string kEndOfKeys(8, '\xff');

std::vector<std::string> distinct_row_keys(std::vector<std::string> keys) {
    std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    return keys;
}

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

/// Extends `first`, the first piece of `span`, over the following pieces of which this node has no replica. One cursor
/// then reads from their groups in parallel.
KeySpan with_later_remote_pieces(KeySpan first, const KeySpan& span, CommitGroups& groups) {
    while (first.end < span.end) {
        GroupRoutes::Piece next = groups.routes().first_piece({first.end, span.end});
        if (next.group == kSystemGroup || groups.rows().is_member(next.group)) break;
        first.end = std::move(next.span.end);
    }
    return first;
}

}  // namespace

Result<RowReadResponse> CommittedRows::ask(const RowReadRequest& question, CancelToken& cancel) {
    if (!is_in_group(question.span.start)) return execute_row_read(store_, question);
    return groups()->rows().read(question, cancel);
}

Result<bool> CommittedRows::get_placed(const ReadBatcher::Source& source, std::string_view key,
                                       RowBuffer& out, ReadBatcher* batcher,
                                       std::span<const std::string_view> next_keys) {
    if (const ReadBatcher::Row* row =
            batcher ? TRY(batcher->row(source, key, next_keys)) : nullptr) {
        if (*row) out.assign(**row);
        return row->has_value();
    }
    RowReadRequest question{RowReadKind::kRow, source.time.at, {}, KeySpan::of_key(key)};
    question.ticket = source.time.ticket;
    RowReadResponse answer = TRY(ask(question, source.cancel));
    if (answer.found) out.assign(answer.row);
    return answer.found;
}

PrefetchedVersions CommittedRows::prefetch_latest(std::span<const std::string_view> keys,
                                                  Timestamp since, CancelToken& cancel) {
    PrefetchedVersions versions;
    if (has_all()) return versions;
    std::vector<std::string> remote;
    for (const std::string_view key : keys)
        if (is_in_group(key)) remote.emplace_back(key);
    const auto add = [&](const std::string& key, const RowReadEntry* entry) {
        if (!entry)
            versions.add(key, {});
        else if (!entry->row.empty())
            versions.add(key, {true, entry->row[0] != 0, entry->commit, entry->row.substr(1)});
        return versions.bytes() < PrefetchedVersions::kMaxBytes;
    };
    // After a cancellation, the read of a missing key reports the error.
    (void)groups()->rows().read_newest(distinct_row_keys(std::move(remote)), since, add, cancel);
    return versions;
}

Result<MvccStore::Version> CommittedRows::latest(std::string_view key, Timestamp since,
                                                 RowBuffer& out, CancelToken& cancel) {
    if (!is_in_group(key)) return store_.latest(key, out);
    const RowReadRequest question{RowReadKind::kNewest, since, {}, KeySpan::of_key(key)};
    RowReadResponse answer = TRY(ask(question, cancel));
    out.assign(answer.row);
    return MvccStore::Version{answer.found, answer.deleted, answer.commit};
}

Result<MvccStore::Version> CommittedRows::follow(std::string_view key, Timestamp since,
                                                 RowBuffer& out, CancelToken& cancel) {
    if (!is_in_group(key)) return store_.follow(key, since, out);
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
    return groups() ? groups()->routes().first_piece(span).span : span;
}

SegmentPiece CommittedRows::first_piece(const SegmentRequest& request, const KeySpan& span,
                                        ReadTime time) {
    const Timestamp at = time.at;
    if (is_in_group(span.start)) {
        GroupRows& rows = groups()->rows();
        const auto [group, owned] = groups()->routes().first_piece(span);
        RowReadRequest scan{RowReadKind::kScan, at, {}, owned};
        scan.ticket = time.ticket;
        rows.catch_up(group, time, statement_cancel_token());
        const std::optional<std::uint64_t> version = rows.local_version(group, scan);
        if (!version)
            return {rows.is_member(group) ? owned
                                          : with_later_remote_pieces(owned, span, *groups())};
        SegmentPiece piece = store_.segments().first_piece(request, owned, at);
        if (rows.local_version(group, scan) != version) piece.cursor.reset();
        return piece;
    }
    return store_.segments().first_piece(request, span, at);
}

void CommittedRows::missed_segments(const SegmentRequest& request, const KeySpan& span,
                                    std::size_t rows) {
    if (groups() && !groups()->rows().is_member(groups()->routes().group_of(span.start))) return;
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
                                                   CancelToken& cancel, Timestamp at) {
    if (has_all()) return store_.divide(span, parts);
    std::vector<DividedRange> ranges;
    for (KeySpan rest = span; rest.start < rest.end; rest.start = ranges.back().span.end) {
        RowReadRequest question{RowReadKind::kDivide, at, {}, first_piece(rest)};
        question.count = static_cast<std::uint32_t>(parts);
        RowReadResponse answer = parts > 1 ? TRY(ask(question, cancel)) : RowReadResponse();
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
    return !groups() && TRY(store_.scan_written(span, since, at, each));
}

Status CommittedRows::scan_changes(Timestamp from, Timestamp to, const VersionVisitor& each,
                                   CancelToken& cancel, const SpanSet& omitted) {
    const auto visit = [&](const RowReadResponse& page) -> Status {
        for (const RowReadEntry& line : page.lines) {
            ByteReader row(line.row);
            const Timestamp end{TRY(row.get<std::uint64_t>())};
            TRY(each({line.key, row.rest(), line.commit, end}));
        }
        return {};
    };
    const std::string system_end(groups() ? GroupLayout::kFirstKey : kEndOfKeys);
    for (KeySpan rest{{}, system_end}; rest.start < rest.end;) {
        TRY(cancel.check());
        const RowReadResponse page =
            TRY(execute_row_read(store_, {RowReadKind::kChanges, from, to, rest}));
        TRY(visit(page));
        rest.start = page.more ? page.row : rest.end;
    }
    if (!groups()) return {};
    std::vector<KeySpan> spans;
    for (const KeySpan& span : TRY(spans_with_changes(store_, data_keys(), from))) {
        SpanSet rest;
        rest.add(span);
        rest.remove(omitted);
        spans.insert(spans.end(), rest.begin(), rest.end());
    }
    const std::set<GroupId> down = TRY(find_down_groups(groups()->host()));
    for (const KeySpan& span : spans) {
        // Dropping a table is the way to give up rows whose nodes are lost.
        const bool is_dropped =
            span.end <= prefix_end(span.start.substr(0, sizeof(std::uint32_t))) &&
            TRY(read_dropped_indexes(store_)).contains(load_big<std::uint32_t>(span.start.data()));
        const auto is_down = [&](const auto& piece) { return down.contains(piece.group); };
        if (!is_dropped || std::ranges::none_of(groups()->routes().pieces(span), is_down)) {
            Status read = groups()->rows().read_changes({RowReadKind::kChanges, from, to, span},
                                                        visit, cancel);
            if (read.ok()) continue;
            if (!is_dropped || read.error().state() != SqlState::kCannotConnectNow) return read;
        }
        return Error(SqlState::kSnapshotTooOld,
                     "could not read the history of a dropped table: the nodes that store it "
                     "are unreachable");
    }
    return {};
}

bool CommittedRows::is_always_here(const KeySpan& span) const {
    return has_all() || span.end <= GroupLayout::kFirstKey || is_local(span.start);
}

std::uint64_t CommittedRows::approximate_bytes(const KeySpan& span, Timestamp at) {
    auto here = [this](const KeySpan& span) {
        return store_.engine().approximate_bytes(Family::kRows, span.start, span.end);
    };
    if (has_all()) return here(span);
    std::uint64_t bytes = 0;
    for (KeySpan rest = span; rest.start < rest.end;) {
        const KeySpan piece = first_piece(rest);
        if (at != Timestamp()) std::ignore = LocalRead(*this, piece, at, statement_cancel_token());
        const RowReadRequest question{RowReadKind::kSize, {}, {}, piece};
        const Result<RowReadResponse> answer = ask(question, statement_cancel_token());
        if (answer.ok()) bytes += answer->size;
        rest.start = piece.end;
    }
    return bytes;
}

Result<std::int64_t> CommittedRows::logical_bytes(const KeySpan& span,
                                                  std::optional<Timestamp> since, Timestamp at,
                                                  CancelToken& cancel) {
    if (since == at) return 0;
    // The answers of replicas depend on their files, so a quorum cannot confirm them.
    if (since && is_in_group(span.start) && groups()->host().byzantine)
        return Error(SqlState::kSnapshotTooOld, "snapshot too old");
    RowReadRequest question{since ? RowReadKind::kLogicalGrowth : RowReadKind::kLogicalBytes,
                            since.value_or(at),
                            {},
                            span};
    question.until = at;
    const Pause pause = yielding_pause(&cancel);
    std::uint64_t bytes = 0;
    while (question.span.start < span.end) {
        TRY(pause());
        RowReadResponse answer = TRY(ask(question, cancel));
        if (answer.row <= question.span.start) return FieldReader::corrupt();
        bytes += answer.size;
        question.span.start = std::move(answer.row);
    }
    return static_cast<std::int64_t>(bytes);
}

/// Scans a span one group at a time, locally or remotely. `rest_` is the part not yet read.
class CommittedRows::PlacedCursor final : public ScanCursor {
  public:
    PlacedCursor(CommittedRows& reader, KeySpan span, ReadTime time, Direction direction,
                 CancelToken& cancel, const ScanHints& hints)
        : reader_(reader),
          rest_(std::move(span)),
          time_(time),
          forward_(direction == Direction::kForward),
          cancel_(cancel),
          hints_(hints) {}

    Status next(KeyValueBatch& batch, std::size_t max_rows) override {
        batch.clear();
        batch.finish();
        while (batch.empty() && (page_ || rest_.start < rest_.end)) {
            if (page_)
                take_from_page(batch, max_rows);
            else
                TRY(read_with_groups(batch, max_rows));
        }
        return {};
    }

  private:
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
            here_ = reader_.store_.scan(piece, time_.at,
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
        if (routed.group == kSystemGroup)
            return read_here(piece, batch, max_rows, [] { return true; });
        GroupRows& rows = reader_.groups()->rows();
        if (std::exchange(group_, routed.group) != routed.group) {
            pages_ = 0;
            here_.reset();
        }
        // A read index costs as much as a page, so only a scan that needs a second page requests one.
        if (++pages_ == 2 && !is_dry_run()) {
            rows.catch_up(group_, time_, cancel_);
            // With a snapshot from the oracle, a member can read the rest from its own store.
            if (time_.ticket != 0 && rows.is_member(group_) && !rows.can_read_here(group_, time_))
                return read_restart();
        }
        RowReadRequest question{RowReadKind::kScan, time_.at, {}, piece, !forward_};
        question.ticket = time_.ticket;
        if (!here_) version_ = rows.local_version(group_, question);
        if (version_)
            return read_here(piece, batch, max_rows,
                             [&] { return rows.local_version(group_, question) == version_; });
        // A member reads the rest of a long scan from its own store.
        constexpr std::size_t kMemberPageRows = 256;
        // A filter has rejected more rows than expected, or a parent needs more.
        if (pages_ > 1)
            max_rows = std::max(max_rows, std::size_t{8} << 2 * std::min<std::size_t>(pages_, 5));
        if (hints_.reads_all)
            max_rows = rows.is_member(group_) ? std::max(max_rows, kMemberPageRows) : SIZE_MAX;
        question.count = static_cast<std::uint32_t>(std::min<std::size_t>(max_rows, UINT32_MAX));
        page_ = TRY(read_page(question));
        taken_ = 0;
        if (page_->more)
            pass(page_->lines.back().key);
        else
            skip(piece);
        if (is_dry_run() && hints_.batcher->is_full()) rest_.start = rest_.end;
        return {};
    }

    bool is_dry_run() const { return hints_.batcher && hints_.batcher->is_dry_run(); }

    Result<std::shared_ptr<const ScanPage>> read_page(const RowReadRequest& question) {
        if (hints_.batcher) {
            // Pages of other groups that were read along with a later page could be evicted before their turn.
            ScanHints hints = hints_;
            if (pages_ > 1) hints.next_spans = {};
            const KeySpan later = pages_ > 1 || !hints_.reads_all ? KeySpan()
                                  : forward_ ? KeySpan{question.span.end, rest_.end}
                                             : KeySpan{rest_.start, question.span.start};
            const SpanRead scan{{question.span}, question.reverse, question.count};
            if (auto page = TRY(
                    hints.batcher->page({*reader_.groups(), time_, cancel_}, scan, later, hints)))
                return page;
        }
        RowReadResponse answer = TRY(reader_.ask(question, cancel_));
        if (answer.more && answer.lines.empty()) return FieldReader::corrupt();
        return std::make_shared<const ScanPage>(ScanPage{std::move(answer.lines), answer.more});
    }

    void take_from_page(KeyValueBatch& batch, std::size_t max_rows) {
        batch.clear();
        for (; taken_ < page_->lines.size() && !batch.full(max_rows); ++taken_)
            batch.add(page_->lines[taken_].key, page_->lines[taken_].row);
        batch.finish();
        if (taken_ == page_->lines.size()) page_.reset();
    }

    CommittedRows& reader_;
    KeySpan rest_;
    const ReadTime time_;
    const bool forward_;
    CancelToken& cancel_;
    const ScanHints hints_;
    std::shared_ptr<const ScanPage> page_;  // remote rows before rest_, or null
    std::size_t taken_ = 0;                 // from page_
    std::unique_ptr<ScanCursor> here_;      // scans the local store up to here_end_
    std::string here_end_;
    GroupId group_ = 0;
    std::size_t pages_ = 0;                 // read from group_
    std::optional<std::uint64_t> version_;  // GroupRows::local_version() before here_ was opened
};

std::unique_ptr<ScanCursor> CommittedRows::scan(KeySpan span, ReadTime time, Direction direction,
                                                CancelToken& cancel, const ScanHints& hints) {
    if (has_all()) return store_.scan(std::move(span), time.at, direction);
    if (span.end.empty()) span.end = kEndOfKeys;
    return std::make_unique<PlacedCursor>(*this, std::move(span), time, direction, cancel, hints);
}

}  // namespace aerolith
