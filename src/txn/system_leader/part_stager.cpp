#include "txn/system_leader/part_stager.h"

#include <algorithm>

#include "cluster/commands/write_transaction.h"
#include "cluster/replica/pending_proposal.h"
#include "runtime/fiber.h"

namespace aerolith {

namespace {

/// Yields, because requests are handled on the network I/O thread.
void let_others_run() {
    if (Fiber* fiber = Fiber::current(); fiber && fiber->slice_used()) fiber->yield();
}

}  // namespace

PartStager::Staged::~Staged() {
    if (numbers_.empty()) return;
    // A part that was retried has several numbers, and its earlier copies are orphans.
    if (!committed_ || numbers_.size() > parts_.size()) stager_.suspects_.store(true);
    stager_.end(numbers_);
}

PrepareParts PartStager::Staged::announcement(std::size_t first_new, bool is_last) const {
    return {parts_.front(),
            {parts_.begin() + static_cast<std::ptrdiff_t>(first_new), parts_.end()},
            is_last};
}

std::uint64_t PartStager::next_number(Staged& staged) {
    std::lock_guard lock(mutex_);
    live_.insert(++last_number_);
    staged.numbers_.insert(last_number_);
    return last_number_;
}

void PartStager::end(const std::set<std::uint64_t>& numbers) {
    std::lock_guard lock(mutex_);
    for (std::uint64_t number : numbers) live_.erase(number);
}

Status PartStager::place(Staged& staged, const std::vector<std::string>& parts, bool sync,
                         const GoOn& go_on) {
    std::vector<PendingProposal> proposals;
    std::vector<PartRef> names;
    for (const std::string& writes : parts) {
        let_others_run();
        proposals.emplace_back(replica_,
                               encode_entry(StagePart{term_, next_number(staged), writes}),
                               ProposeOptions{.sync = sync});
        names.push_back({0, static_cast<std::uint32_t>(writes.size()), digest_of(writes)});
    }
    CancelToken never;
    for (std::size_t i = 0; i < proposals.size(); ++i) {
        TRY(proposals[i].await_or_fail(never, go_on));
        names[i].index = proposals[i].index();
    }
    staged.parts_.insert(staged.parts_.end(), names.begin(), names.end());
    return {};
}

Status PartStager::add(Staged& staged, const WriteChunk& piece, bool sync, const GoOn& go_on) {
    if (!staged.keys_) staged.keys_ = std::make_shared<WrittenKeys>();
    PartSplitter cutter = staged.cutter_;
    const bool is_sorted =
        piece.order != WriteChunk::Order::kAny && staged.sorted_parts_ == staged.parts_.size();
    const auto note = [&](std::string_view key) {
        staged.keys_->add(key);
        let_others_run();
    };
    TRY(place(staged, TRY(cutter.cut(piece.bytes, note)), sync, go_on));
    staged.cutter_ = std::move(cutter);
    staged.bytes_ += piece.bytes.size();
    if (is_sorted) staged.sorted_parts_ = staged.parts_.size();
    return {};
}

Result<std::string> PartStager::finish(Staged& staged, std::string_view entry, bool sync,
                                       const GoOn& go_on) {
    if (staged.bytes_ == 0 && entry.size() <= part_bytes_) return std::string(entry);
    if (!staged.commit_entry_.empty()) return staged.commit_entry_;
    if (!staged.cutter_.is_at_end())
        return Error(SqlState::kDataCorrupted,
                     "could not commit: the staged writes of the transaction are truncated");
    const std::string_view writes = TRY(writes_of(entry));
    const auto note = [&](std::string_view key) {
        if (staged.keys_) staged.keys_->add(key);
    };
    const std::vector<std::string> parts = TRY(PartSplitter(part_bytes_).cut(writes, note));
    if (entry.size() > part_bytes_) {
        TRY(place(staged, parts, sync, go_on));
        entry.remove_suffix(writes.size());
    }
    if (staged.parts_.empty()) return std::string(entry);
    staged.commit_entry_ = encode_entry(
        CommitParts{staged.parts_, entry, static_cast<std::uint32_t>(staged.sorted_parts_)});
    return staged.commit_entry_;
}

// Commits of earlier leaders were applied here before this term began, and have already consumed their parts.
Result<std::vector<PartRef>> PartStager::dead_parts(MvccStore& store) {
    std::vector<PendingPart> kept = TRY(pending_parts(store));
    std::vector<PartRef> dead;
    std::lock_guard lock(mutex_);
    for (const PendingPart& part : kept) {
        if (part.epoch < term_ || (part.epoch == term_ && !live_.contains(part.number)))
            dead.push_back({part.index});
    }
    return dead;
}

}  // namespace aerolith
