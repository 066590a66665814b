#include "txn/group_service/commit_stamper.h"

#include "runtime/fiber.h"

namespace aerolith {

bool CommitStamper::try_acquire() {
    return requests_.fetch_add(1) == 0;
}

void CommitStamper::release() {
    const bool has_batch = !batch_.empty();
    if (requests_.exchange(0) > 1 || has_batch) host_.wake();
}

void CommitStamper::run_here() {
    Fiber* fiber = Fiber::current();
    if (!fiber) return host_.wake();
    if (!try_acquire()) return;
    // The oracle accepts a certification only once, so such a request must not be abandoned and repeated.
    if (batch_.empty() && prepare_batch() && request_.certifications.empty()) {
        CancelToken slow;
        const TimerId timer = fiber->executor().schedule_after(
            kGroupWaitSlice, [&slow] { slow.cancel(CancelReason::kUserRequest); });
        Result<IssueTimestampsAnswer> answer = ask_oracle(slow);
        fiber->executor().cancel_timer(timer);
        if (answer.ok()) finish_batch(std::move(answer));
    }
    release();
}

bool CommitStamper::run_in_background(CancelToken& stopping) {
    if (!try_acquire()) return false;
    // A batch that run_here() has left lacks the commits that were marked since.
    const bool is_left_over = !batch_.empty();
    const bool has_commits = prepare_batch();
    if (has_commits) finish_batch(ask_oracle(stopping));
    release();
    if (is_left_over) host_.wake();
    return has_commits;
}

void CommitStamper::add_marked() {
    for (const auto& leader : host_.leaders())
        for (PendingCommitPtr& commit : leader->take_unstamped())
            batch_.emplace_back(leader, std::move(commit));
}

bool CommitStamper::prepare_batch() {
    if (!batch_.empty()) return true;
    add_marked();
    for (const auto& [leader, commit] : batch_)
        for (const std::string_view key : commit->keys) host_.load.note(key);
    // The certified commits get the lower timestamps.
    std::ranges::stable_partition(
        batch_, [](const auto& each) { return !each.second->certification.empty(); });
    request_ = {{}, static_cast<std::uint32_t>(batch_.size())};
    for (const auto& [leader, commit] : batch_)
        if (!commit->certification.empty())
            request_.certifications.push_back(std::move(commit->certification));
    return !batch_.empty();
}

Result<IssueTimestampsAnswer> CommitStamper::ask_oracle(CancelToken& cancel) {
    const Reply reply = TRY(host_.system.ask(request_, cancel));
    auto answer = TRY(reply.as<IssueTimestampsAnswer>());
    if (answer.certified.size() != request_.certifications.size()) return FieldReader::corrupt();
    return answer;
}

void CommitStamper::finish_batch(Result<IssueTimestampsAnswer> answer) {
    if (host_.disabled == GroupGuard::kFreshTimestamp) add_marked();
    for (std::size_t i = 0; i < batch_.size(); ++i) {
        const auto& [leader, commit] = batch_[i];
        if (!answer.ok()) {
            leader->stamp(commit, {}, {});
        } else if (i >= answer->certified.size()) {
            leader->stamp(commit, answer->first, answer->epochs);
            ++answer->first.timestamp.value;
        } else if (answer->certified[i] != Timestamp()) {
            leader->stamp(commit, {answer->certified[i], answer->first.system}, answer->epochs);
        } else {
            leader->refuse_uncertified(commit);
        }
    }
    batch_.clear();
}

}  // namespace aerolith
