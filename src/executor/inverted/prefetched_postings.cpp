#include "executor/inverted/prefetched_postings.h"

#include "planner/physical/remote_rows.h"

namespace aerolith {
namespace {

/// Copies the first of `spans`, or a part of it if `room` runs out, in which case it returns false.
Result<bool> prefetch_first_span(std::span<const KeySpan> spans, std::size_t& room,
                                 PrefetchedPostings& copy, ExecContext& context) {
    constexpr std::size_t kEntriesAtOnce = 256, kBytesOfEntry = 128;
    const KeySpan& span = spans.front();
    const auto cursor =
        TRY(context.scan(span, {.next_spans = spans.subspan(1), .reads_all = true}));
    for (KeyValueBatch batch; room > 0;) {
        TRY(context.eval.check_interrupts());
        TRY(cursor->next(batch, kEntriesAtOnce));
        for (std::size_t i = 0; i < batch.size(); ++i) {
            copy.entries.emplace(batch.key(i), batch.value(i));
            room -= std::min(room, batch.key(i).size() + batch.value(i).size() + kBytesOfEntry);
        }
        copy.ends[span.start] =
            batch.empty() ? span.end : KeySpan::of_key(batch.key(batch.size() - 1)).end;
        if (batch.empty()) return true;
    }
    return false;
}

}  // namespace

bool PrefetchedPostings::read(const KeySpan& keys, std::size_t most, KeyValueBatch& out,
                              bool& is_last) const {
    const auto after = ends.upper_bound(keys.start);
    if (after == ends.begin()) return false;
    const std::string& end = std::min(keys.end, std::prev(after)->second);
    auto entry = entries.lower_bound(keys.start);
    const auto has_entry = [&] { return entry != entries.end() && entry->first < end; };
    if (!has_entry() && end < keys.end) return false;
    for (out.clear(); has_entry() && out.pending() < most; ++entry)
        out.add(entry->first, entry->second);
    out.finish();
    is_last = !has_entry() && end == keys.end;
    return true;
}

Status prefetch_postings(IndexId storage, std::span<const std::string> prefixes,
                         PostingParts& index, ExecContext& context) {
    if (remote_row_fraction(storage, context.eval) == 0) return {};
    // The last block of a term can be keyed by a later term. `followers` has the rest of the run for each span of a run.
    std::vector<KeySpan> spans, followers;
    for (auto part = index.parts.rbegin(); part != index.parts.rend(); ++part) {
        if (part->pending) continue;
        for (const std::string& prefix : prefixes) {
            spans.push_back(KeySpan::of_prefix(part->prefix + prefix));
            if (!part->is_tail) followers.push_back({spans.back().end, prefix_end(part->prefix)});
        }
    }
    const auto copy = std::make_shared<PrefetchedPostings>();
    std::size_t room = context.settings.hash_mem_bytes, copied = 0;
    while (copied < spans.size() &&
           TRY(prefetch_first_span(std::span(spans).subspan(copied), room, *copy, context)))
        ++copied;
    // The tail is the first part, so its spans come after all that have followers.
    followers.resize(std::min(copied, followers.size()));
    KeyValueBatch batch;
    for (std::size_t i = 0; i < followers.size(); ++i) {
        TRY(context.eval.check_interrupts());
        const auto cursor =
            TRY(context.scan(followers[i], {.next_spans = std::span(followers).subspan(i + 1)}));
        TRY(cursor->next(batch, 1));
        if (!batch.empty()) copy->entries.emplace(batch.key(0), batch.value(0));
        copy->ends[spans[i].start] =
            batch.empty() ? followers[i].end : KeySpan::of_key(batch.key(0)).end;
    }
    for (PostingPart& part : index.parts) part.prefetched = copy;
    return {};
}

}  // namespace aerolith
