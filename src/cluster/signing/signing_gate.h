#pragma once

#include "cluster/raft/raft_core.h"
#include "cluster/signing/certificate.h"
#include "cluster/signing/evidence.h"
#include "cluster/signing/quorum.h"
#include "cluster/signing/receipt.h"
#include "cluster/signing/signing_guards.h"

namespace aerolith {

struct SigningOptions {
    Replication replication{ReplicationMode::kUnsigned};
    /// Names the cluster in what is signed.
    std::string cluster;
    /// REQUIRES: not null, unless the mode is kUnsigned.
    std::shared_ptr<const Signatures> signatures;
    SigningGuards guards;
};

/// From where a log in memory goes on.
struct ChainAnchor {
    RaftIndex index = 0;
    RaftTerm term = 0;
    Digest head{};
};

/// How far a member knows its log to be certified, and by whom.
struct CertificateStatus {
    RaftIndex index = 0;
    RaftTerm term = 0;
    Digest head{};
    std::vector<RaftNode> signers;
    /// Of messages and statements that were not backed, or not genuine.
    std::uint64_t refused = 0;
};

/// What stands between one member's consensus core and the others: what the core says leaves with
/// signed statements that back it, and what others say reaches the core only when theirs do.
///
/// A leader signs a segment for what it sends, a follower an acknowledgement of what is durable,
/// a voter its vote. A quorum of acknowledgements of one log is a certificate; nothing is applied
/// without. Statements of one signer that contradict each other are evidence against it.
///
/// In byzantine mode members confirm the certificates that they have on disk, and nothing is
/// applied that no quorum has confirmed; who leads is decided by certificates alone.
///
/// Values in, values out, like RaftCore. Not thread-safe.
class SigningGate {
  public:
    SigningGate(SigningOptions options, std::uint64_t group, RaftNode self);

    // --- The log, as the core and the disk have it
    /// `applied` is taken for certified.
    void begin(const ChainAnchor& anchor, const RaftConfiguration& members, RaftIndex members_index,
               std::span<const RaftEntry> entries, const ChainAnchor& applied);
    void set_term(RaftTerm term, bool leads);
    void appended(const RaftAppend& append);
    void durable(RaftIndex index, RaftTerm term);
    void forget_below(RaftIndex first) { chain_.forget_below(first); }
    /// The certificates that the disk has, in byzantine mode; after begin().
    Status restore(std::string_view certificates);
    /// What is to be stored of them with term and vote; empty: nothing.
    std::string certificates_to_store();
    /// Up to where it can be shown to a member that knows nothing that the log is confirmed.
    RaftIndex provable() const { return confirmation_.index; }
    /// Whether the highest certificate is neither on disk nor on its way there.
    bool wants_stored() const { return wants_stored_; }
    void stored() { is_storing_ = false; }
    ChainAnchor anchor() const;
    ChainAnchor genesis(RaftIndex index) const;
    /// nullptr when the log in memory does not reach it.
    const Digest* head_at(RaftIndex index) const { return chain_.head_at(index); }
    const ChainLink* link_at(RaftIndex index) const { return chain_.at(index); }
    RaftIndex last_index() const { return chain_.last_index(); }

    // --- From others
    void take(const std::vector<SignedStatement>& statements);
    /// The member says that it knows of a certificate up to here.
    void certified_at(RaftNode member, RaftIndex index) { told_[member] = index; }
    /// An encoded Backing, or nothing.
    void take_backing(RaftNode from, std::string_view bytes);
    /// False: it is not backed, or not yet, and the core must not see it. A commit is lowered to
    /// what is certified. REQUIRES: the log is as the core has it.
    bool admit(RaftMessage& message);
    /// What was held back and is backed now: the core's.
    std::vector<RaftMessage> released() { return std::exchange(released_, {}); }
    /// What the core has to receive before the message that was just admitted, to give up entries
    /// that it takes for the same.
    std::vector<RaftMessage> forerunners();
    /// To a leader whose log this one is not: for it, not for the core.
    std::vector<RaftMessage> replies() { return std::exchange(replies_, {}); }

    // --- To others
    /// No answer claims more than is known to be the leader's log too.
    void bound(RaftMessage& message) const;
    /// What has to be signed for the message to leave.
    void prepare(const RaftMessage& message);
    /// What has to be signed whether a message leaves or not.
    void prepare_own();
    /// Signs what has been prepared, once for all.
    void sign();
    /// Whether there is something to sign, to store or to release.
    bool is_busy() const { return wants_stored_ || !released_.empty() || wants_own(); }
    /// What goes along with the message.
    void accompany(const RaftMessage& message, std::vector<SignedStatement>& statements) const;

    /// For the message of a frame, or a frame without; empty when it needs none.
    std::string backing(RaftNode to, std::span<const RaftMessage> messages);
    /// Whether a member has to be told more than messages have taken along.
    bool has_news_for(RaftNode member) const;
    /// The own confirmation, for its leader.
    void add_confirmation(std::vector<SignedStatement>& statements);
    /// A snapshot that nobody could believe yet must wait.
    bool may_leave(const RaftMessage& message) const;

    /// Nothing beyond it may be applied.
    RaftIndex certified() const;
    /// Returns the end of the highest certificate, which no quorum may have confirmed yet.
    RaftIndex highest_certified() const { return std::max(certified_, confirmed_); }
    /// Returns a segment of the term, as both statements, with the links from the entry at `first`
    /// to its end, which is at or after `last`. Returns nullopt if this member has no such segment.
    std::optional<Evidence> signed_range(RaftTerm term, RaftIndex first, RaftIndex last) const;
    /// What leaders and voters have said lately, for other members to hold against what they heard.
    std::vector<SignedStatement> heard_lately() const;
    /// Another member's evidence, which may be none.
    void accuse(Evidence evidence);
    /// REQUIRES: it convicts.
    void convict(Evidence evidence);
    /// Who has lied: nobody listens to it any more.
    const std::map<RaftNode, Evidence>& convicted() const { return convicted_; }
    CertificateStatus certificate() const;
    /// For an entry of the log in memory that is certified; by as few members as suffice. Nothing
    /// when too few acknowledgements of the term are known here yet.
    std::optional<Receipt> receipt(RaftIndex index, const RaftEntry& entry);
    const Digest& context() const { return context_; }
    bool signs() const { return options_.replication.mode != ReplicationMode::kUnsigned; }
    bool has_two_phases() const { return options_.replication.mode == ReplicationMode::kByzantine; }

  private:
    using Place = std::tuple<RaftTerm, RaftIndex, RaftNode>;

    bool admit_entries(RaftMessage& message, AppendEntries& append);
    /// Entries that the log has already, with other content under the same term or below what is
    /// certified, are refused.
    bool keeps_certified(RaftIndex first, const std::vector<ChainLink>& links) const;
    bool admit_acknowledgement(const RaftMessage& message, const AppendEntriesResult& result);

    // --- Byzantine mode: certificates
    void certify_in_two_phases();
    /// Up to where a quorum has said so, each index judged by its own members.
    RaftIndex covered_by(const QuorumOfStatements& said, RaftIndex own) const;
    /// That what the snapshot stands for is confirmed.
    std::optional<Certificate> proof_of(RaftIndex index) const;
    void add_later_signers(Certificate& proof) const;
    std::optional<Certificate> assemble(const QuorumOfStatements& said,
                                        const std::optional<SignedStatement>& own,
                                        RaftIndex index) const;
    void adopt(Certificate certificate);
    void adopt_heard();
    bool certifies(const Certificate& certificate, StatementKind kind,
                   const RaftConfiguration& members) const;
    const RaftConfiguration& configuration_at(RaftIndex index) const;
    /// Of the own statement, if it is of the term: how far it goes.
    RaftIndex reach_of(const std::optional<SignedStatement>& own) const;
    RaftIndex acknowledgeable() const;
    bool wants_own() const;
    bool wants_confirmation() const;
    bool may_acknowledge(RaftIndex index) const;
    /// What the core may be shown of acknowledgements.
    RaftIndex shown_limit() const;
    void release_results();
    bool hold_result(RaftMessage& message, AppendEntriesResult& result);

    // --- Byzantine mode: terms
    void judge_candidate(const RaftMessage& message, RequestVote& request) const;
    bool hold_vote(const RaftMessage& message);
    Statement vote_for(RaftNode candidate) const;
    void accept_new_term();
    NewTerm own_new_term() const;
    /// Whether the leader's entries may replace what they differ from.
    bool may_replace(const RaftMessage& message, RaftIndex prev, std::span<const RaftEntry> entries,
                     const std::vector<ChainLink>& links);
    bool follows(const RaftMessage& message, const AppendEntries& append);
    void replace_from(const RaftMessage& message, RaftIndex first);
    bool has_higher_base(const RaftMessage& message, RaftIndex prev,
                         std::span<const RaftEntry> entries, const std::vector<ChainLink>& links);
    bool is_confirmed(const RaftMessage& message, const InstallSnapshot& install) const;
    bool admit_vote(const RaftMessage& message);
    bool admit_snapshot(const RaftMessage& message, const InstallSnapshot& install);
    bool guards(SigningGuards::Guard guard) const { return options_.guards.on(guard); }
    bool refuse() {
        ++refused_;
        return false;
    }
    void take_segment(const SignedStatement& segment);
    /// The leader's segment says another head than the chain that the same leader has signed.
    void compare_with_chain(const SignedStatement& segment);
    void note(const SignedStatement& statement);
    void compare_with_votes(const Statement& said,
                            const std::function<void(const SignedStatement&)>& hold_against) const;
    bool agrees(const Statement& statement) const;
    const Digest* known_head(RaftIndex index) const;
    RaftTerm known_term(RaftIndex index) const;
    void certify();
    const SignedStatement* segment(RaftTerm term, RaftIndex index, RaftNode leader) const;
    bool has_said(RaftIndex index) const;
    Statement acknowledgement(RaftIndex index, RaftNode leader) const;
    void add_certificate(RaftIndex index, RaftNode to,
                         const std::function<void(const SignedStatement&)>& add) const;
    Statement statement_at(StatementKind kind, RaftIndex index) const;
    Digest members_at(RaftIndex index) const;
    const RaftConfiguration& members() const;
    RaftIndex own_index() const;

    SigningOptions options_;
    std::uint64_t group_;
    RaftNode self_;
    Digest context_;
    Digest origin_;  // of the hash chain
    HashChain chain_;
    std::map<RaftIndex, RaftConfiguration> members_;  // by where in the log; never empty
    RaftTerm term_ = 0;
    bool leads_ = false;  // in that term
    RaftIndex durable_ = 0;
    RaftIndex certified_ = 0;
    RaftIndex confirmed_ = 0;  // byzantine mode
    ChainAnchor applied_;      // at the beginning
    /// Entries that are being judged, behind what the chain has.
    RaftIndex judged_from_ = 0;
    std::vector<ChainLink> judged_;

    QuorumOfStatements acks_;
    std::map<Place, SignedStatement> segments_;                       // by who says to lead
    std::map<std::pair<RaftTerm, RaftNode>, SignedStatement> votes_;  // by voter
    std::optional<SignedStatement> own_ack_;
    std::map<RaftNode, RaftIndex> told_;
    std::vector<Statement> prepared_;
    std::map<RaftNode, Evidence> convicted_;
    /// What each has said lately, to hold against what it says next.
    std::map<std::tuple<RaftNode, StatementKind, RaftTerm, RaftIndex>, SignedStatement> said_;
    std::uint64_t refused_ = 0;

    // Byzantine mode.
    Certificate certificate_;  // the highest of what the log has
    bool wants_stored_ = false;
    bool is_storing_ = false;
    QuorumOfStatements certacks_;
    std::optional<SignedStatement> own_certack_;
    std::map<RaftTerm, RaftIndex> starts_;   // the first entries of terms
    std::map<RaftNode, Certificate> heard_;  // higher ones, of logs that this one is not
    /// CERTACKs for snapshots that may come, and whose they have to be.
    std::map<RaftNode, std::pair<Certificate, std::string>> snapshots_;
    std::map<RaftNode, CertificateRank> highest_;
    std::optional<NewTerm> new_term_;  // as somebody who says to lead says
    ChainAnchor accepted_;             // its base, in the term
    Certificate base_;                 // the own, as leader
    RaftNode leader_ = 0;
    std::vector<RaftMessage> released_;
    std::map<RaftNode, RaftMessage> held_votes_;
    std::map<RaftNode, RaftMessage> held_results_;
    std::map<RaftNode, RaftIndex> shown_;       // of them, to the core
    std::map<RaftNode, CertificateRank> sent_;  // to members, as leader
    RaftIndex certack_sent_ = 0;
    Certificate confirmation_;              // CERTACKs for the last that was confirmed
    std::map<RaftIndex, Digest> previous_;  // of the frame that is being received
    RaftIndex matched_ = 0;                 // up to here the log is the leader's,
    RaftTerm matched_in_ = 0;               // in this term
    std::vector<RaftMessage> forerunners_;
    std::vector<RaftMessage> replies_;
    bool is_replacing_ = false;
};

}  // namespace aerolith
