#include "cluster/membership/cluster_membership.h"

#include "cluster/commands/list.h"
#include "cluster/membership/cluster_version.h"
#include "cluster/placement/system_voters.h"
#include "cluster/raft/raft_configuration.h"
#include "cluster/shards/group_directory.h"
#include "runtime/blocking.h"
#include "runtime/failpoint.h"
#include "runtime/timeout_scale.h"
#include "storage/encoding/fields.h"

namespace aerolith {

namespace {
constexpr std::chrono::seconds kAnswer{10};
/// In byzantine mode, the answer to a join request from a node that knows no members.
constexpr SqlState kAlsoJoining = SqlState::kConnectionDoesNotExist;

/// Used by a leader that has not yet applied the entries of earlier terms. Those may need transaction parts from a
/// group in which the new node already votes, and the new node depends on this leader to learn of that.
void promote_one(RaftReplica& replica, const AddressBook& members) {
    for (const RaftMember& member : replica.status().configuration) {
        if (member.role != RaftRole::kSpare || !members.contains(member.id)) continue;
        return replica.request(
            [id = member.id](RaftCore& core) { return core.change_role(id, RaftRole::kVoter); },
            [](RaftOutcome) {});
    }
}

/// Answers a join request on a follower in byzantine mode, where the leader's answer alone proves nothing.
Result<std::string> confirm_admission(const AddressBook& members, RaftNode node,
                                      const std::string& address, Error not_yet) {
    if (members.empty()) return Error(kAlsoJoining, "the node has not joined the cluster either");
    if (members.contains(node) && to_string(members.at(node)) == address) return std::string();
    return not_yet;
}

/// A new node knows no members yet, and goes by the peers in its configuration.
std::size_t count_faulty_peers(const Result<AddressBook>& members, const NodeConfiguration& own) {
    const bool has_members = members.ok() && !members->empty();
    return max_faulty_voters(own.replication.mode,
                             has_members ? members->size() : own.peers.size() + 1);
}

}  // namespace

ClusterMembership::ClusterMembership(NodeConfiguration configuration, ReplicaGroups& groups,
                                     MvccStore& store, PeerNetwork& network, Governance& governance,
                                     MembershipHost host)
    : configuration_(std::move(configuration)),
      groups_(groups),
      replica_(groups.system()),
      store_(store),
      network_(network),
      governance_(governance),
      host_(std::move(host)),
      admitted_(!replica_.began_empty()),
      changes_(
          [this](const RaftReplica& group, RaftNode node) { return may_let_go(group, node); }) {
    peer_claims_.set_faulty_peers(count_faulty_peers(members(), configuration_));
    if (!admitted_)
        joining_.emplace(jobs().begin("joining", fmt::format("node {}", configuration_.node)));
}

void ClusterMembership::follow_joining(const AddressBook& members) {
    if (!joining_) return;
    const auto all = groups_.all();
    const auto votes = std::ranges::count_if(all, [this](const auto& replica) {
        RaftConfiguration roles = replica->status().configuration;
        if (replica.get() == &replica_) roles = with_standbys_as_voters(std::move(roles));
        return replica->is_dormant() || is_voter(roles, configuration_.node);
    });
    joining_->progress(static_cast<std::uint64_t>(votes), all.size());
    if (static_cast<std::size_t>(votes) < all.size() || !members.contains(configuration_.node))
        return;
    joining_->finish();
    joining_.reset();
}

bool ClusterMembership::leads() const {
    return replica_.leadership().leader == replica_.self();
}

Result<AddressBook> ClusterMembership::members() const {
    AddressBook book;
    auto states = store_.iterate_state(state_names::kMemberPrefix);
    for (states->seek(state_names::kMemberPrefix); states->valid(); states->next()) {
        const std::string_view name = states->key().substr(state_names::kMemberPrefix.size());
        if (name.size() != 8)
            return Error(SqlState::kDataCorrupted, "stored list of cluster members is corrupt");
        if (states->value().empty()) continue;  // was removed
        book[load_big<RaftNode>(name.data())] = TRY(parse_node_address(states->value()));
    }
    TRY(states->status());
    return book;
}

void ClusterMembership::run() {
    Result<AddressBook> known = members();
    if (!known.ok()) return;
    peer_claims_.set_faulty_peers(count_faulty_peers(known, configuration_));
    follow_replication();
    recheck_quarantines();
    network_.refuse(refusals());
    if (const Result<std::uint32_t> version = this->version(); version.ok()) {
        network_.require_version(*version);
        if (*version != recorded_version_ && host_.record_version(*version).ok())
            recorded_version_ = *version;
    }
    dial(*known);
    keep(*known);
    const auto self = known->find(configuration_.node);
    if (self == known->end() || !(self->second == configuration_.listen))
        report_entering(join(*known));
    follow_joining(*known);
    // The plan takes time in proportion to the number of nodes, and only leaders need it.
    const auto is_led_here = [](const auto& replica) {
        return replica->status().state == RaftState::kLeader;
    };
    if (std::ranges::none_of(groups_.all(), is_led_here)) return;
    Result<MemberPlan> plan = member_plan();
    if (!plan.ok()) return;
    for (const auto& replica : groups_.all()) {
        if (replica->leadership().leader == replica->self())
            reconcile(*replica, *plan);
        else if (replica.get() == &replica_ && replica->status().state == RaftState::kLeader)
            promote_one(*replica, *known);
    }
    const std::lock_guard lock(followed_mutex_);
    followed_ = std::move(*plan);
}

/// The first attempts normally fail, because no connection is open yet or the leader is not known.
void ClusterMembership::report_entering(const Status& entered) {
    // While a voter without its data is connected, the other nodes count it towards their quorums.
    if (!admitted() && !entered.ok() && entered.error().state() == SqlState::kObjectInUse)
        stop_node(entered.error());
    if (entered.ok())
        joining_is_late_ = Deadline::never();
    else if (joining_is_late_.is_never())
        joining_is_late_ = Deadline::after(std::chrono::seconds(5) * failure_timeout_scale);
    const bool is_transient =
        !entered.ok() && entered.error().state() == SqlState::kCannotConnectNow;
    if (is_transient && !joining_is_late_.passed()) return;
    std::string problem = entered.ok() ? "" : entered.error().message();
    if (!entered.ok() && entered.error().state() == SqlState::kObjectNotInPrerequisiteState)
        problem += ". " + entered.error().diagnostic().hint;
    if (problem != reported_ && !problem.empty() && host_.report)
        host_.report(Severity::kWarning, "could not join the cluster: " + problem);
    reported_ = problem;
}

/// Uses the peers from node.conf until this node is a recorded member. Also dials unknown nodes that have connected to
/// this one, because one of them may be the leader.
void ClusterMembership::dial(const AddressBook& members) {
    AddressBook book = members;
    if (!members.contains(configuration_.node))
        book.insert(configuration_.peers.begin(), configuration_.peers.end());
    else
        announced_.clear();
    for (const auto& [peer, reported] : announced_) book.insert(reported.begin(), reported.end());
    for (const auto& [node, address] : network_.introduced()) {
        if (book.contains(node)) continue;
        const Result<bool> removed = was_removed(node);
        if (removed.ok() && !*removed) book.emplace(node, address);
    }
    book.erase(configuration_.node);
    for (const auto& [node, why] : refusals()) book.erase(node);
    if (book == dialled_) return;
    dialled_ = book;
    host_.dial(book);
}

void ClusterMembership::keep(const AddressBook& members) {
    if (const Result<MemberKeys> keys = read_member_keys(store_);
        keys.ok() && *keys != pinned_keys_) {
        pinned_keys_ = *keys;
        host_.pin_keys(pinned_keys_);
        needs_flush_ = true;
        const auto own = keys->find(configuration_.node);
        if (own != keys->end() && own->second != host_.key_of(own->first) && host_.report)
            host_.report(Severity::kWarning,
                         "node.key is not the key that is recorded for this node, so the other "
                         "nodes reject it; see aerolith.replace_node_key()");
    }
    if ((members == kept_ && !needs_flush_) || !store_.engine().flush().ok()) return;
    kept_ = members;
    needs_flush_ = false;
}

Status ClusterMembership::join(const AddressBook& members) {
    if (TRY(was_removed(configuration_.node))) return removed_before(configuration_.node);
    const std::string address = to_string(configuration_.listen);
    const std::string approval = TRY(governance_.approve_own_address(address));
    if (leads()) {
        if (members.contains(configuration_.node))
            TRY(governance_.authorize_join(configuration_.node, address, approval));
        if (members.empty()) {
            const SetVersion first{configuration_.version.value_or(newest_cluster_version())};
            TRY(replica_.propose_and_wait(encode_entry(first)));
            TRY(write_labels(configuration_.node, configuration_.labels));
        }
        return write_down(configuration_.node, address);
    }
    if (configuration_.founder && members.empty()) return {};  // about to lead
    const std::string request =
        encode_fields(MemberRequest::kJoin, address, !admitted(), to_string(configuration_.labels))
            .append(approval);
    Status refused = Error(SqlState::kCannotConnectNow, "no node could be reached");
    // An honest node must be among those that confirm the admission, and among those that stop this node. The peers that
    // a faulty one has invented raise only the second threshold, or it could keep this node out.
    const bool is_byzantine = replica_.replication() == ReplicationMode::kByzantine;
    const std::size_t faulty = peer_claims_.faulty_peers();
    const std::size_t unproven = is_byzantine ? std::max(faulty, dialled_.size() / 3) : 0;
    std::size_t accepting = 0, objecting = 0, also_joining = 0;
    for (const auto& [peer, where] : dialled_) {
        if (!network_.connected(peer)) continue;
        Status answer = ask(peer, request, Deadline::after(kAnswer));
        if (answer.ok()) {
            ++accepting;
            if (!is_byzantine) break;
        } else if (answer.error().state() == SqlState::kObjectInUse) {
            if (++objecting > unproven) return answer;
        } else if (answer.error().state() == kAlsoJoining) {
            ++also_joining;
        } else if (answer.error().state() != SqlState::kCannotConnectNow ||
                   refused.error().state() == SqlState::kCannotConnectNow) {
            // Prefer the leader's error: the other nodes only report that they are not the leader.
            refused = answer.take_error();
        }
        learn_members(peer);
    }
    // The founder is the only member that can confirm the first admissions.
    if (accepting == 0 || accepting + also_joining <= faulty + objecting) {
        if (accepting == 0 || refused.error().state() != SqlState::kCannotConnectNow)
            return refused;
        return error(SqlState::kCannotConnectNow, "{} of the peers in node.conf must be running",
                     faulty + 1);
    }
    admitted_.store(true);
    return {};
}

void ClusterMembership::learn_members(RaftNode peer) {
    const Result<std::string> answer =
        network_.call(peer, PeerService::kMembers, encode_fields(MemberRequest::kMembers),
                      Deadline::after(kAnswer));
    if (!answer.ok()) return;
    // Each address gets a link that keeps dialling. A faulty peer can invent them.
    constexpr std::size_t kMaxAddresses = 256, kMaxAddressBytes = 300;
    AddressBook& reported = announced_[peer] = {};
    ByteReader reader(*answer);
    for (std::size_t i = 0; i < kMaxAddresses && !reader.at_end(); ++i) {
        const Result<RaftNode> node = reader.get<RaftNode>();
        const Result<std::string_view> text = reader.get_string();
        if (!node.ok() || !text.ok() || text->size() > kMaxAddressBytes) return;
        const Result<NodeAddress> address = parse_node_address(*text);
        const Result<bool> removed = was_removed(*node);
        if (address.ok() && removed.ok() && !*removed) reported.emplace(*node, *address);
    }
}

Status ClusterMembership::write_down(RaftNode node, const std::string& address) {
    SetMember entry{node, address};
    if (const std::optional<PublicKey> key = host_.key_of(node);
        key && !TRY(read_member_key(store_, node)))
        entry.key = MemberKey{*key};
    return governance_.log_change(encode_entry(entry));
}

// On its own, libraft can choose a node that has just stopped, or one that is draining.
RaftNode ClusterMembership::successor(const RaftReplica& replica) const {
    RaftNode eligible = 0;
    bool all_are_eligible = true;
    const std::set<RaftNode> barred = replica.certificate().elections.barred;
    for (const RaftMember& member : replica.status().configuration) {
        if (member.role != RaftRole::kVoter || member.id == replica.self()) continue;
        if (network_.connected(member.id) && may_lead(member.id) &&
            member.id != replica.planned_witness() && !barred.contains(member.id))
            eligible = member.id;
        else
            all_are_eligible = false;
    }
    return all_are_eligible ? 0 : eligible;
}

void ClusterMembership::reconcile(RaftReplica& replica, const MemberPlan& plan) {
    if (replica.group() == kSystemGroup &&
        uses_standbys(replica.replication(), plan.nodes.size(), replica.status().configuration))
        return;  // VoterBalancer reconfigures the group
    if (plan.nodes.contains(configuration_.node)) return changes_.advance(replica, plan);
    // This node was removed, or has not recorded itself as a member yet.
    if (replica.group() != kSystemGroup && count_voters(replica.status().configuration) > 1)
        replica.transfer_leadership(successor(replica), [](RaftOutcome) {});
}

/// A removed node leaves the system group last, because that group tells it to transfer its other leaderships.
bool ClusterMembership::may_let_go(const RaftReplica& replica, RaftNode node) const {
    return replica.group() != kSystemGroup || !in_any_group(node, true);
}

bool ClusterMembership::in_any_group(RaftNode node, bool except_system_group) const {
    const Result<GroupDirectory> directory = GroupDirectory::read(store_);
    return std::ranges::any_of(groups_.all(), [&](const std::shared_ptr<RaftReplica>& replica) {
        if (const std::uint64_t group = replica->group();
            directory.ok() && directory->is_down(group))
            return !directory->is_lost(group) && directory->find(group)->voters.contains(node);
        return !(except_system_group && replica->group() == kSystemGroup) &&
               find_member(replica->status().configuration, node);
    });
}

Result<std::string> ClusterMembership::fetch_state(RaftNode from, std::string_view request) {
    return network_.call(from, PeerService::kMembers,
                         encode_fields(MemberRequest::kState).append(request),
                         Deadline::after(kAnswer));
}

Result<std::string> ClusterMembership::called(RaftNode from, std::string_view request,
                                              CancelToken& cancel) {
    ByteReader reader(request);
    switch (TRY(reader.get<MemberRequest>())) {
        case MemberRequest::kState: {
            if (replica_.replication() != ReplicationMode::kByzantine)
                return groups_.serve_state(from, reader.rest());
            // A member that keeps requesting checkpoints must not occupy the network thread.
            Result<std::string> answer = std::string();
            run_blocking(nullptr,
                         [&](auto&) { answer = groups_.serve_state(from, reader.rest()); });
            return answer;
        }
        case MemberRequest::kJoin: {
            if (is_failpoint_armed("lie.false_admission")) return std::string();
            const std::string address(TRY(reader.get_string()));
            const bool begins_empty = TRY(reader.get<std::uint8_t>()) != 0;
            TRY(parse_node_address(address));
            NodeLabels labels = TRY(parse_labels(TRY(reader.get_string())));
            if (begins_empty) labels = TRY(governance_.labels_of_applicant(from, labels));
            if (begins_empty && !TRY(was_removed(from))) TRY(check_may_begin_empty(from));
            TRY(governance_.note_join_request(from, address, begins_empty ? labels : NodeLabels(),
                                              host_.key_of(from)));
            if (!leads() && replica_.replication() == ReplicationMode::kByzantine)
                return confirm_admission(TRY(members()), from, address, not_leader_error());
            if (!leads()) return not_leader_error();
            TRY(take_in(from, address, begins_empty, labels, reader.rest()));
            return std::string();
        }
        case MemberRequest::kApprove:
            TRY(governance_.log_approval(reader.rest()));
            return std::string();
        case MemberRequest::kMembers: {
            ByteWriter known;
            for (const auto& [node, address] : TRY(members()))
                known.put(node).put(std::string_view(to_string(address)));
            return known.take();
        }
        case MemberRequest::kConfirmRelease: {
            const auto group = TRY(reader.get<std::uint64_t>());
            TRY(confirm_release(group, TRY(reader.get<RaftNode>())));
            return std::string();
        }
        case MemberRequest::kHandOver:
            TRY(governance_.limit_transfers(from, kSystemGroup));
            TRY(hand_over(kSystemGroup, TRY(reader.get<RaftNode>()), &cancel));
            return std::string();
        case MemberRequest::kTransferGroupLeadership: {
            const auto group = TRY(reader.get<std::uint64_t>());
            if (groups_.find(group)) TRY(governance_.limit_transfers(from, group));
            TRY(hand_over(group, TRY(reader.get<RaftNode>()), &cancel));
            return std::string();
        }
        case MemberRequest::kSetAdminStateRequest: {
            const auto node = TRY(reader.get<RaftNode>());
            TRY(stand(node, TRY(reader.get<AdminStateChange>())));
            return std::string();
        }
        case MemberRequest::kLabel: {
            const auto node = TRY(reader.get<RaftNode>());
            TRY(label(node, TRY(parse_labels(TRY(reader.get_string())))));
            return std::string();
        }
        case MemberRequest::kReplaceKey: {
            const auto node = TRY(reader.get<RaftNode>());
            const MemberKey key = TRY(decode_fields<MemberKey>(reader.rest()));
            TRY(request_key_change(replica_.self(), node, key.bytes, Deadline::never(), &cancel));
            return std::string();
        }
        case MemberRequest::kAdminStates:
            return encode_admin_states();
        case MemberRequest::kUpgrade:
            TRY(upgrade());
            return std::string();
        case MemberRequest::kReplicate:
            TRY(replicate(TRY(reader.get<ReplicationMode>())));
            return std::string();
        case MemberRequest::kPersistModeChange:
            TRY(persist_mode_change(TRY(decode_mode_change(reader))));
            return std::string();
    }
    return Error(SqlState::kProtocolViolation, "unknown membership request from another node");
}

}  // namespace aerolith
