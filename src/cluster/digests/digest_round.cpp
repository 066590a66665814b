#include "cluster/digests/digest_round.h"

#include <set>

#include "cluster/state/state_names.h"
#include "common/bytes.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

namespace {

constexpr std::size_t kKeptRounds = 1;
constexpr std::size_t kKeptDifferences = 4;

using DigestsOf = std::vector<Digest> NodeDigests::*;

/// Rows stored on all nodes need a quorum of equal digests. Other rows need DigestQuorum::witnesses().
std::optional<Digest> agreed(const DigestRound& round, const DigestQuorum& jury, DigestsOf digests,
                             std::size_t at) {
    std::map<Digest, std::size_t> votes;
    for (const auto& [node, answer] : round.answers)
        votes[(answer.*digests)[at]] += jury.has_vote(node);
    const std::size_t needed = votes.erase(kNotHere) > 0 ? jury.witnesses() : jury.quorum();
    for (const auto& [digest, count] : votes) {
        if (count >= needed) return digest;
    }
    return std::nullopt;
}

}  // namespace

std::optional<Digest> DigestRound::agreed_shard(const DigestQuorum& jury, std::size_t shard) const {
    return agreed(*this, jury, &NodeDigests::shards, shard);
}

std::optional<Digest> DigestRound::agreed_bucket(const DigestQuorum& jury,
                                                 std::size_t bucket) const {
    return agreed(*this, jury, &NodeDigests::buckets, bucket);
}

bool DigestRound::is_agreed(const DigestQuorum& jury) const {
    for (std::size_t shard = 0; shard < shards_of(plan).size(); ++shard) {
        if (!agreed_shard(jury, shard)) return false;
    }
    return true;
}

std::vector<std::size_t> DigestRound::differing_buckets(const DigestQuorum& jury,
                                                        RaftNode node) const {
    std::vector<std::size_t> positions;
    const auto own = answers.find(node);
    if (own == answers.end()) return positions;
    for (std::size_t bucket = 0; bucket < plan.size(); ++bucket) {
        const Digest& digest = own->second.buckets[bucket];
        const std::optional<Digest> right = agreed_bucket(jury, bucket);
        if (right && *right != digest && digest != kNotHere) positions.push_back(bucket);
    }
    return positions;
}

bool DigestRound::has_differences() const {
    for (std::size_t bucket = 0; bucket < plan.size(); ++bucket) {
        std::set<Digest> said;
        for (const auto& [node, answer] : answers) said.insert(answer.buckets[bucket]);
        if (said.size() - said.count(kNotHere) > 1) return true;
    }
    return false;
}

Result<std::vector<DigestRound>> stored_rounds(MvccStore& store) {
    std::vector<DigestRound> rounds;
    std::size_t shards = 0;
    auto states = store.iterate_state(state_names::kDigestsPrefix);
    for (states->seek(state_names::kDigestsPrefix); states->valid(); states->next()) {
        const std::string_view name = states->key().substr(state_names::kDigestsPrefix.size());
        if (name.size() < sizeof(RaftIndex)) continue;
        const auto index = load_big<RaftIndex>(name.data());
        if (rounds.empty() || rounds.back().index != index) rounds.push_back({index, {}, {}});
        DigestRound& round = rounds.back();
        if (name.size() == sizeof(RaftIndex)) {
            round.plan = TRY(decode_plan(states->value()));
            shards = shards_of(round.plan).size();
            continue;
        }
        NodeDigests answer = TRY(decode_digests(states->value()));
        if (answer.shards.size() == shards && answer.buckets.size() == round.plan.size())
            round.answers[answer.node] = std::move(answer);
    }
    TRY(states->status());
    return rounds;
}

const DigestRound* last_agreed(const std::vector<DigestRound>& rounds, const DigestQuorum& jury) {
    for (std::size_t i = rounds.size(); i > 0; --i) {
        if (!rounds[i - 1].plan.empty() && rounds[i - 1].is_agreed(jury)) return &rounds[i - 1];
    }
    return nullptr;
}

std::vector<RaftIndex> obsolete_rounds(const std::vector<DigestRound>& rounds,
                                       const DigestQuorum& jury) {
    const DigestRound* right = last_agreed(rounds, jury);
    std::vector<RaftIndex> indexes;
    std::size_t newer = 0, differences = 0;
    for (std::size_t i = rounds.size(); i > 0; --i) {
        const DigestRound& round = rounds[i - 1];
        const bool kept = ++newer <= kKeptRounds || &round == right ||
                          (round.has_differences() && ++differences <= kKeptDifferences);
        if (!kept || round.plan.empty()) indexes.push_back(round.index);
    }
    return indexes;
}

}  // namespace aerolith
