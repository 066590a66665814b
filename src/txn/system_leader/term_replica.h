#pragma once

#include "cluster/raft/raft_types.h"
#include "cluster/replica/replica.h"
#include "cluster/state/system_entry_checker.h"

namespace aerolith {

/// A Replica wrapper that ties every proposal to one term. A leader's decisions, especially its timestamps, are invalid
/// in later terms, so such proposals are rejected there. In byzantine mode, it also refuses the entries that are not well
/// formed, for which the replicas would convict the leader.
class TermReplica final : public Replica {
  public:
    TermReplica(Replica& replica, RaftTerm term, bool is_byzantine_mode)
        : replica_(replica), term_(term), is_byzantine_mode_(is_byzantine_mode) {}

    void propose(std::string entry, ProposeOptions options, OnApplied on_applied) override {
        if (is_byzantine_mode_ && !is_well_formed_system_entry(entry))
            return on_applied(malformed_proposal());
        options.term = term_;
        replica_.propose(std::move(entry), options, std::move(on_applied));
    }
    bool needs_quorum() const override { return replica_.needs_quorum(); }
    bool has_quorum() const override { return replica_.has_quorum(); }
    Timestamp visible() const override { return replica_.visible(); }
    void when_visible(Timestamp timestamp, std::function<void()> then) override {
        replica_.when_visible(timestamp, std::move(then));
    }
    bool is_preparing(const std::string& first) override { return replica_.is_preparing(first); }
    void set_origins(OriginRegistry* origins) override { replica_.set_origins(origins); }

  private:
    Replica& replica_;
    const RaftTerm term_;
    const bool is_byzantine_mode_;
};

}  // namespace aerolith
