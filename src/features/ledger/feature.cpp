#include "session/feature.h"
#include "backup/object_store.h"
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

Status check_ledger_setting(std::string_view name, std::string_view value) {
    if (name == "aerolith.ledger_checkpoint_to" && !value.empty()) return check_place(value);
    return {};
}

}  // namespace

Feature ledger_feature() {
    return {.functions = {ledger_calls()},
            .set_functions = {ledger_sets()},
            .node_hooks = make_node_hooks<LedgerCheckpointScheduler>,
            .session_hooks = make_session_hooks<LedgerHooks, SessionContext>,
            .check_setting = check_ledger_setting,
            .sign = sign_ledger_checkpoint};
}

}  // namespace aerolith
