#include "session/feature.h"
#include "features/event_triggers/event_triggers.h"
#include "session/backend/backend.h"

namespace aerolith {

std::span<const FunctionSpec> event_trigger_calls();
std::span<const SetFunctionSpec> event_trigger_sets();

namespace {

class EventTriggerHooks final : public SessionHooks {
  public:
    explicit EventTriggerHooks(Backend& session) : session_(session) {}
    Status start(bool has_client) override {
        return has_client ? fire_login_triggers(session_) : Status();
    }
    Result<std::string> around_ddl(const ast::Statement& statement, std::string_view,
                                   const Next& next) override {
        return with_event_triggers(statement, session_, next);
    }

  private:
    Backend& session_;
};

}  // namespace

Feature event_triggers_feature() {
    return {.functions = {event_trigger_calls()},
            .set_functions = {event_trigger_sets()},
            .session_hooks = make_session_hooks<EventTriggerHooks>};
}

}  // namespace aerolith
