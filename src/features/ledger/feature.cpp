#include "session/feature.h"
#include "features/ledger/checkpoint_scheduler.h"
#include "features/ledger/ledger_access.h"
#include "features/ledger/ledger_signing.h"

namespace aerolith {

std::span<const FunctionSpec> ledger_calls();
std::span<const SetFunctionSpec> ledger_sets();

namespace {

class LedgerHooks final : public SessionHooks {
  public:
    explicit LedgerHooks(SessionContext& session) : session_(session) {}
    Status after_definition(const FinishedDefinition& finished) override {
        return record_ledger_definitions(finished, ledger_version_probe(session_), session_);
    }

  private:
    SessionContext& session_;
};

}  // namespace

Feature ledger_feature() {
    return {.functions = {ledger_calls()},
            .set_functions = {ledger_sets()},
            .node_hooks = make_node_hooks<LedgerCheckpointScheduler>,
            .session_hooks = make_session_hooks<LedgerHooks, SessionContext>,
            .sign = sign_ledger_checkpoint};
}

}  // namespace aerolith
