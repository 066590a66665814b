#include "session/feature.h"
#include "features/event_triggers/event_triggers.h"

namespace aerolith {

std::span<const FunctionSpec> event_trigger_calls();
std::span<const SetFunctionSpec> event_trigger_sets();

namespace {

class EventTriggerHooks final : public SessionHooks {
  public:
    explicit EventTriggerHooks(SessionContext& session, SessionTransaction& transaction,
                               RoutineCalls& routines)
        : session_(session), transaction_(transaction), routines_(routines) {}
    Status start(bool has_client) override {
        return has_client ? fire_login_triggers(session_, transaction_, routines_) : Status();
    }
    Result<std::string> around_ddl(const ast::Statement& statement, std::string_view,
                                   const Next& next) override {
        return with_event_triggers(statement, session_, transaction_, routines_, next);
    }

  private:
    SessionContext& session_;
    SessionTransaction& transaction_;
    RoutineCalls& routines_;
};

}  // namespace

Feature event_triggers_feature() {
    return {.functions = {event_trigger_calls()},
            .set_functions = {event_trigger_sets()},
            .session_hooks = make_session_hooks<EventTriggerHooks, SessionContext,
                                                SessionTransaction, RoutineCalls>};
}

}  // namespace aerolith
