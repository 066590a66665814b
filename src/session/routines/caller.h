#pragma once

#include "ddl/access/scoped_role_switch.h"
#include "session/routines/routine_calls.h"

namespace aerolith {

/// A scope that applies a function's SECURITY DEFINER and SET clauses while it runs.
class RoutineCalls::Caller {
  public:
    Caller(SessionContext& session, const FunctionDescriptor& function)
        : session_(session),
          function_(function),
          role_(session.current_role()),
          depth_(session.settings().savepoint_depth()) {}
    /// Applies the clauses. Fails if a setting is rejected; the function must not run then.
    Status enter() {
        if (function_.security_definer) {
            restores_role_ = true;
            session_.become(function_.owner);
            if (pinned_by_.empty()) session_.role_restriction() = kDefinerFunction;
        }
        for (const std::string& setting : function_.settings) {
            const std::size_t equals = setting.find('=');
            const SettingSpec* spec =
                session_.settings().find_or_declare(setting.substr(0, equals));
            if (!spec) continue;
            std::string before = session_.settings().value(spec->name);
            TRY(session_.settings().set(*spec, setting.substr(equals + 1), true));
            settings_.emplace_back(spec, std::move(before));
        }
        return {};
    }
    ~Caller() {
        session_.role_restriction() = pinned_by_;
        for (auto at = settings_.rbegin(); at != settings_.rend(); ++at) {
            if (session_.settings().was_set_since(depth_, *at->first)) continue;
            session_.settings().revert_local(*at->first, at->second);
            restores_role_ |= at->first->name == "role";
        }
        // In a function without SECURITY DEFINER, SET ROLE persists like any other SET.
        if (restores_role_ && session_.current_role() != role_) session_.become(role_);
    }
    Caller(const Caller&) = delete;
    Caller& operator=(const Caller&) = delete;

  private:
    SessionContext& session_;
    const FunctionDescriptor& function_;
    const Oid role_;
    const std::size_t depth_;
    bool restores_role_ = false;
    const std::string_view pinned_by_ = session_.role_restriction();
    std::vector<std::pair<const SettingSpec*, std::string>> settings_;
};

}  // namespace aerolith
