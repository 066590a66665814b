#include "cluster/snapshots/confirmed_stream.h"

#include "cluster/shards/group_directory.h"
#include "cluster/shards/group_ownership.h"
#include "cluster/signing/replication_mode.h"
#include "cluster/state/group_decisions.h"
#include "cluster/state/member_keys.h"
#include "cluster/state/state_names.h"

namespace aerolith {

constexpr std::int64_t kCheckpointWaitNanos = 1'000'000'000;
constexpr std::size_t kMaxAnswerBytes =
    4u << 20;  // the horizons of all answers must fit into a request

static std::size_t faults_among(std::size_t voters) {
    return max_faulty_voters(ReplicationMode::kByzantine, voters);
}

Status ConfirmedStream::start(const std::vector<RaftNode>& others, RaftNode, RaftIndex min_index) {
    constexpr std::int64_t kReportNanos = 30'000'000'000;
    const std::int64_t now = host_.clock.monotonic_nanos();
    if (!report_at_) report_at_ = now + kReportNanos;
    nodes_ = others;
    std::ranges::rotate(nodes_,
                        nodes_.begin() + static_cast<std::ptrdiff_t>(attempts_++ % nodes_.size()));
    // A certificate alone makes no node a member. A new node does not know the members yet.
    if (const std::set<RaftNode> members = TRY(read_member_ids(host_.store));
        members.contains(host_.self))
        std::erase_if(nodes_, [&](RaftNode node) { return !members.contains(node); });
    phase_ = Phase::kSurvey;
    min_index_ = min_index;
    checkpoint_ = {static_cast<std::uint64_t>(now), 0};
    read_ = {.transfer = checkpoint_.transfer, .chunk_bytes = host_.chunk_bytes};
    send_round();
    return {};
}

void ConfirmedStream::send_round() {
    responses_.clear();
    for (const RaftNode node : nodes_) {
        read_.only_hash = node != nodes_.front();
        responses_.try_emplace(node, host_.fetch, node,
                               phase_ == Phase::kChunks
                                   ? encode_fields(ReadCheckpoint::kTag, group_, read_)
                                   : encode_fields(TakeCheckpoint::kTag, group_, checkpoint_));
    }
}

void ConfirmedStream::request_next() {
    ++read_.chunk;
    send_round();
}

Result<std::optional<SnapshotStream::Chunk>> ConfirmedStream::poll() {
    if (!std::ranges::all_of(responses_, [](const auto& each) { return each.second.get(); }))
        return std::optional<Chunk>();
    if (phase_ == Phase::kChunks) return take_chunk();
    const Answers answers = take_answers();
    TRY(phase_ == Phase::kSurvey ? take_survey(answers) : take_checkpoints(answers));
    send_round();
    return std::optional<Chunk>();
}

ConfirmedStream::Answers ConfirmedStream::take_answers() {
    Answers answers;
    for (const auto& [node, response] : responses_) {
        if (!response.get()->ok()) continue;
        auto answer = decode_fields<TakeCheckpoint::Answer>(**response.get());
        if (answer.ok() && (**response.get()).size() <= kMaxAnswerBytes &&
            (!answer->horizons || IndexHorizons::decode(*answer->horizons).ok()))
            answers[node] = std::move(*answer);
    }
    std::erase_if(nodes_, [&](RaftNode node) { return !answers.contains(node); });
    return answers;
}

std::uint64_t ConfirmedStream::vouched(const Answers& answers,
                                       std::uint64_t TakeCheckpoint::Answer::*field) const {
    std::vector<std::uint64_t> values;
    for (const auto& [node, answer] : answers) values.push_back(answer.*field);
    std::ranges::sort(values, std::greater());
    return values.size() < needed_ ? 0 : values[needed_ - 1];
}

// One honest answer suffices to raise f. The limit keeps a faulty one from requiring more nodes than there are.
Status ConfirmedStream::take_survey(const Answers& answers) {
    const std::size_t members = TRY(read_member_ids(host_.store)).size();
    std::size_t limit = std::max(faults_among(members), responses_.size() / 2), voters = 0;
    if (group_ != kSystemGroup) {
        const GroupDirectory directory = TRY(GroupDirectory::read(host_.store));
        if (const GroupSpec* spec = directory.find(group_); spec && !spec->members.empty())
            limit = faults_among(spec->members.size());
    }
    for (const auto& [node, answer] : answers)
        voters = std::max<std::size_t>(voters, answer.voters);
    needed_ = std::min(faults_among(voters), limit) + 1;
    std::erase_if(nodes_, [&](RaftNode node) { return answers.at(node).applied == 0; });
    if (answers.size() <= faults_among(members) || nodes_.size() < needed_) return too_few_nodes();
    nodes_.resize(std::min(nodes_.size(), 2 * needed_ - 1));
    read_.adopted = vouched(answers, &TakeCheckpoint::Answer::adopted);
    checkpoint_.index =
        std::max(min_index_, vouched(answers, &TakeCheckpoint::Answer::applied)) + margin_;
    reached_ = 0;
    phase_ = Phase::kCheckpoint;
    return {};
}

// The wait includes the nodes beyond the first f + 1, because some of those may be faulty.
Status ConfirmedStream::take_checkpoints(const Answers& answers) {
    const auto is_late = [&](const auto& each) {
        return !each.second.horizons && each.second.applied > checkpoint_.index;
    };
    const auto is_waiting = [&](const auto& each) {
        return !each.second.horizons && !is_late(each);
    };
    // A faulty node can enlarge the margin with late answers, so the wait lasts while the group approaches the index.
    const std::int64_t now = host_.clock.monotonic_nanos();
    if (const RaftIndex reached =
            std::min(vouched(answers, &TakeCheckpoint::Answer::applied), checkpoint_.index);
        reached > reached_) {
        reached_ = reached;
        wait_until_ = now + kCheckpointWaitNanos;
    }
    if (std::ranges::any_of(answers, is_waiting) && now < wait_until_) return {};
    if (reached_ < checkpoint_.index)
        margin_ = 0;
    else if (std::ranges::any_of(answers, is_late))
        margin_ = 2 * margin_ + 1;
    std::erase_if(nodes_, [&](RaftNode node) { return !answers.at(node).horizons; });
    if (nodes_.size() < needed_) return too_few_nodes();
    std::vector<IndexHorizons> reported;
    for (const RaftNode node : nodes_)
        reported.push_back(TRY(IndexHorizons::decode(*answers.at(node).horizons)));
    phase_ = Phase::kChunks;
    return choose_horizons(plausible_horizons(reported));
}

IndexHorizons ConfirmedStream::plausible_horizons(const std::vector<IndexHorizons>& reported) {
    excludes_nodes_ = false;
    const auto choose = [&](const auto& horizon_of) {
        std::vector<std::uint64_t> values;
        for (const IndexHorizons& each : reported) values.push_back(horizon_of(each).value);
        std::ranges::sort(values, std::greater());
        const std::uint64_t honest = values[needed_ - 1], excess = values.front() - honest;
        excludes_nodes_ |= excess > slack_;
        return Timestamp{honest + std::min(excess, slack_)};
    };
    IndexHorizons chosen{choose([](const IndexHorizons& each) { return each.general; })};
    for (const IndexHorizons& of_node : reported) {
        for (const auto& exception : of_node.exceptions) {
            const std::uint32_t index = exception.first;
            const Timestamp horizon =
                choose([&](const IndexHorizons& each) { return each.of(index); });
            if (horizon != chosen.general) chosen.exceptions[index] = horizon;
        }
    }
    return chosen;
}

// The node inherits the horizons of the system group. For a commit group it records only one timestamp, from which
// group_horizon() must derive at least the horizon of each index. A faulty node must not move that into the future.
Status ConfirmedStream::choose_horizons(IndexHorizons horizons) {
    if (group_ != kSystemGroup) {
        const IndexHorizons own = host_.store.gc_horizon().all();
        const Timestamp now = std::max({Timestamp::start_of_millisecond(host_.clock.wall_micros()),
                                        TRY(decided_through(host_.store)), own.general});
        for (const auto& [index, horizon] : own.exceptions)
            horizons.exceptions.try_emplace(index, horizons.general);
        horizons.cap(now);
        horizon_ = horizons.general;
        for (auto& [index, horizon] : horizons.exceptions) {
            if (with_big_endian({}, index) < data_keys().start || horizon <= own.of(index))
                continue;
            const std::uint64_t lag =
                own.general.value - std::min(own.general, own.of(index)).value;
            horizon.value = std::min(horizon.value, now.value - lag);
            horizon_.value = std::max(horizon_.value, horizon.value + lag);
        }
    }
    read_.horizons = horizons.encode();
    return {};
}

Result<std::optional<SnapshotStream::Chunk>> ConfirmedStream::take_chunk() {
    const RaftNode source = nodes_.front();
    const Result<std::string>& body = *responses_.at(source).get();
    std::map<std::string, std::set<RaftNode>> senders;  // by hash
    for (const auto& [node, response] : responses_) {
        if (const Result<std::string>& reply = *response.get(); reply.ok())
            senders[node == source ? std::string(bytes_of(digest_of(*reply))) : *reply].insert(
                node);
    }
    const auto agreed = std::ranges::find_if(
        senders, [&](const auto& each) { return each.second.size() >= needed_; });
    if (agreed == senders.end()) {
        // A node with a low horizon has failed, so the next attempt needs one with a higher horizon.
        constexpr std::uint64_t kMinSlack = std::uint64_t{1000}
                                            << Timestamp::kCounterBits;  // a second
        if (excludes_nodes_) slack_ = std::max(kMinSlack, std::min(slack_, UINT64_MAX / 4) * 4);
        return too_few_nodes();
    }
    for (const RaftNode node : nodes_) {
        if (!agreed->second.contains(node) && responses_.at(node).get()->ok())
            host_.report(Severity::kWarning,
                         fmt::format("ignoring the snapshot of group {} from node {}: it differs "
                                     "from that of the other nodes",
                                     group_, node));
    }
    std::erase_if(nodes_, [&](RaftNode node) { return !agreed->second.contains(node); });
    if (nodes_.front() != source) {
        send_round();
        return std::optional<Chunk>();
    }
    SnapshotChunk chunk = TRY(SnapshotChunk::decode(*body));
    if (chunk.is_last && group_ == kSystemGroup)
        chunk.entries.push_back({Family::kState, state_names::kSnapshotHorizon, read_.horizons});
    report_at_.reset();
    return std::optional(Chunk{std::move(chunk), horizon_, source});
}

Error ConfirmedStream::too_few_nodes() {
    const std::string problem = fmt::format(
        "could not install a snapshot of group {}: too few nodes have the same one", group_);
    if (report_at_ && host_.clock.monotonic_nanos() >= *report_at_) {
        report_at_ = INT64_MAX;
        host_.report(Severity::kWarning, problem + "; start the members that are down");
    }
    return Error(SqlState::kCannotConnectNow, problem);
}

}  // namespace aerolith
