#include "txn/commit/recent_commits.h"

namespace aerolith {

Error no_serial_order() {
    return Error(SqlState::kSerializationFailure,
                 "could not serialize access due to read/write dependencies among transactions")
        .detail("Reason code: Canceled on identification as a pivot, during commit attempt.")
        .hint("The transaction might succeed if retried.");
}

std::shared_ptr<const ReadSpans> RecentCommits::all_keys() {
    auto all = std::make_shared<ReadSpans>();
    all->add("", std::string(8, '\xff'));
    return all;
}

Result<std::optional<Timestamp>> RecentCommits::check(const Candidate& candidate) const {
    std::optional<Ended> summary;
    // Any of the summarized transactions may have committed directly after the snapshot.
    if (summary_.at > candidate.snapshot)
        summary = Ended{{candidate.snapshot.value + 1},
                        summary_.writes.as_writes(),
                        summary_.reads.as_reads(),
                        summary_.horizon,
                        summary_.overwritten_at};
    const auto any_concurrent = [&](const auto& matches) {
        return (summary && matches(*summary)) ||
               std::any_of(first_after(candidate.snapshot), ended_.end(), matches);
    };
    std::optional<Timestamp> first;
    const auto cannot_follow = [&](const Ended& writer) {
        if (!writer.writes || !writer.writes->were_read(candidate.reads)) return false;
        first = std::min(first.value_or(writer.at), writer.at);
        if (candidate.writes) return writer.overwritten_at || !candidate.may_be_reordered;
        return writer.overwritten_at && *writer.overwritten_at <= candidate.snapshot;
    };
    const auto cannot_precede = [&](const Ended& reader) {
        return reader.reads && reader.horizon >= *first &&
               candidate.writes->were_read(*reader.reads);
    };
    if (any_concurrent(cannot_follow) ||
        (first && candidate.writes && any_concurrent(cannot_precede)))
        return no_serial_order();
    return first;
}

bool RecentCommits::has_pivot_for(Timestamp snapshot) const {
    const auto is_pivot = [&](const auto& ended) {
        return ended.at > snapshot && ended.overwritten_at && *ended.overwritten_at <= snapshot;
    };
    return is_pivot(summary_) || std::any_of(first_after(snapshot), ended_.end(), is_pivot);
}

bool RecentCommits::has_writer_of(const ReadSpans& reads, Timestamp after, Timestamp until) const {
    return after < until &&
           std::any_of(first_after(after), first_after(until), [&](const Ended& ended) {
               return ended.writes && ended.writes->were_read(reads);
           });
}

bool RecentCommits::has_reader_of(const WrittenKeys& keys) const {
    return keys.were_read(*summary_.reads.as_reads()) ||
           std::ranges::any_of(ended_, [&](const Ended& ended) {
               return ended.reads && keys.were_read(*ended.reads);
           });
}

static std::size_t recorded_bytes(const RecentCommits::Ended& ended) {
    std::size_t bytes = sizeof(ended) + sizeof(ReadSpans) + sizeof(WrittenKeys);
    if (ended.reads)
        for (const KeySpan& span : ended.reads->spans())
            bytes += sizeof(span) + span.start.size() + span.end.size();
    if (ended.writes)
        for (const WrittenKeys::Span& span : ended.writes->spans())
            bytes += sizeof(span) + span.first.size() + span.last.size();
    return bytes;
}

void RecentCommits::add(Ended ended) {
    DEBUG_ASSERT(ended_.empty() || ended_.back().at <= ended.at);
    bytes_ += ended.bytes = recorded_bytes(ended);
    ended_.push_back(std::move(ended));
    for (; bytes_ > max_bytes_; drop_oldest()) summarize(ended_.front());
}

void RecentCommits::summarize(const Ended& ended) {
    summary_.at = ended.at;
    summary_.horizon = std::max(summary_.horizon, ended.horizon);
    if (ended.overwritten_at)
        summary_.overwritten_at =
            std::min(summary_.overwritten_at.value_or(ended.at), *ended.overwritten_at);
    if (ended.writes) summary_.writes.add(*ended.writes);
    if (ended.reads) summary_.reads.add(*ended.reads);
}

void RecentCommits::drop_oldest() {
    DEBUG_ASSERT(!ended_.empty() && bytes_ >= ended_.front().bytes);
    bytes_ -= ended_.front().bytes;
    ended_.pop_front();
}

void RecentCommits::discard_up_to(Timestamp snapshot) {
    if (summary_.at <= snapshot) summary_ = {};
    while (!ended_.empty() && ended_.front().at <= snapshot) drop_oldest();
}

}  // namespace aerolith
