#include "session/feature.h"

#include "features/endorsement/definitions.h"
#include "features/endorsement/endorsers.h"
#include "features/endorsement/recorder.h"
#include "txn/node/cluster_node.h"
#include "txn/node/node_storage.h"

namespace aerolith {
namespace {

class EndorsementHooks final : public SessionHooks {
  public:
    explicit EndorsementHooks(Backend& session) : session_(session) {
        const ClusterNode* cluster = session.storage().cluster();
        if (!cluster || cluster->replica().replication() != ReplicationMode::kByzantine) return;
        recorder_ = std::make_unique<TransactionRecorder>(session);
        session.process().recorder = recorder_.get();
        session.process().slot->observer = recorder_.get();
    }
    ~EndorsementHooks() override {
        session_.process().recorder = nullptr;
        session_.process().slot->observer = nullptr;
    }

    Status before_query(const Prepared& prepared, const Error* denial) override {
        return work() && !denial ? work()->before_query(prepared) : Status();
    }
    Result<std::string> around_utility(const ast::Statement& statement, std::string_view,
                                       const Next& next) override {
        if (work()) TRY(work()->before_utility(statement));
        return next();
    }
    Status after_definition(const FinishedDefinition& finished) override {
        const bool is_enforced =
            recorder_ && TRY(required_endorsements(session_.storage().store())) > 0;
        return check_endorsed_definitions(finished, is_enforced, session_);
    }
    Status before_setting(const SettingSpec& spec, const std::string&) override {
        return work() && !session_.settings().is_restoring() ? work()->before_setting(spec)
                                                             : Status();
    }
    Status before_commit(bool prepares) override {
        return recorder_ ? recorder_->before_commit(prepares) : Status();
    }
    void end_savepoint(std::size_t position, bool keeps) override {
        if (recorder_) recorder_->end_savepoint(position, keeps);
    }
    void end_transaction() override {
        if (recorder_) recorder_->end_transaction();
    }

  private:
    /// Returns `recorder_`, or its replacement in the session of an endorser.
    RepeatableWork* work() const {
        return static_cast<RepeatableWork*>(session_.process().recorder);
    }

    Backend& session_;
    std::unique_ptr<TransactionRecorder> recorder_;
};

}  // namespace

Feature endorsement_feature() {
    return {.node_services = {kEndorsementService},
            .node_hooks = make_node_hooks<Endorsers>,
            .session_hooks = make_session_hooks<EndorsementHooks, Backend>};
}

}  // namespace aerolith
