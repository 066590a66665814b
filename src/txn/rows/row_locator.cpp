#include "txn/rows/row_locator.h"

#include "txn/gateway/commit_groups.h"
#include "txn/placement/group_health.h"

namespace aerolith {

RowLocator::RowLocator(CommittedRows& rows) : groups_(rows.groups()) {
    if (!groups_) return;
    auto directory = GroupDirectory::cached(groups_->host().store);
    if (directory.ok()) directory_ = std::move(*directory);
}

RowLocator::Range RowLocator::first_range(const KeySpan& span) const {
    if (!groups_) return {span};
    if (span.start >= kFirstLocalKey) return {span, true, {groups_->host().system.self()}};
    GroupRoutes::Piece piece = groups_->routes().first_piece(span);
    Range range{std::move(piece.span), groups_->rows().is_member(piece.group)};
    if (const GroupSpec* spec = directory_ ? directory_->find(piece.group) : nullptr)
        range.nodes = spec->members;
    if (const auto replica = groups_->host().find(piece.group))
        range.leader = replica->leadership().leader;
    return range;
}

double remote_fraction(CommittedRows& rows, const KeySpan& span) {
    CommitGroups* groups = rows.groups();
    if (!groups) return 0;
    // The balancer spreads a table evenly, so the first ranges are a good sample.
    constexpr int kMaxSampledRanges = 16;
    int sampled = 0, remote = 0;
    for (KeySpan rest = span; rest.start < rest.end && sampled < kMaxSampledRanges; ++sampled) {
        GroupRoutes::Piece piece = groups->routes().first_piece(rest);
        if (!groups->rows().is_member(piece.group)) ++remote;
        rest.start = std::move(piece.span.end);
    }
    return static_cast<double>(remote) / std::max(sampled, 1);
}

bool has_group_lost_history(CommittedRows& rows, Timestamp since, CancelToken& cancel) {
    CommitGroups* groups = rows.groups();
    if (!groups) return false;
    const Result<std::set<GroupId>> down = find_down_groups(groups->host());
    std::set<GroupId> unavailable = down.ok() ? *down : std::set<GroupId>();
    for (const GroupRoutes::Piece& piece : groups->routes().pieces(data_keys())) {
        if (unavailable.contains(piece.group)) continue;
        const Status read = groups->rows().read_changes(
            {RowReadKind::kChanges, since, since, KeySpan::of_key(piece.span.start)},
            [](const RowReadResponse&) { return Status(); }, cancel);
        if (read.ok()) continue;
        if (read.error().state() == SqlState::kSnapshotTooOld) return true;
        unavailable.insert(piece.group);
    }
    return false;
}

LocalRead::LocalRead(CommittedRows& rows, const KeySpan& span, Timestamp at, CancelToken& cancel)
    : rows_(rows), scan_{RowReadKind::kScan, at, {}, span} {
    if (!rows.is_in_group(span.start)) return;
    CommitGroups& groups = *rows.groups();
    group_ = groups.routes().group_of(span.start);
    // The alternative to a local read is usually far slower than waiting for a lagging replica.
    constexpr int kAttempts = 4;
    for (int attempt = 0; attempt < kAttempts && !version_; ++attempt) {
        groups.rows().catch_up(group_, at, cancel);
        version_ = groups.rows().local_version(group_, scan_);
    }
}

bool LocalRead::is_valid() const {
    if (group_ == kSystemGroup) return rows_.is_always_here(scan_.span);
    return version_ && rows_.groups()->rows().local_version(group_, scan_) == version_;
}

}  // namespace aerolith
