#pragma once

#include "ddl/access/scoped_role_switch.h"
#include "session/backend/backend.h"
#include "session/routines/routine_calls.h"

namespace aerolith {

/// A scope that applies a function's SECURITY DEFINER and SET clauses while it runs.
class RoutineCalls::Caller {
  public:
    Caller(Backend& session, const FunctionDescriptor& function)
        : Caller(session, function.security_definer) {
        if (function.security_definer) session_.become(function.owner);
        for (const std::string& setting : function.settings) {
            const std::size_t equals = setting.find('=');
            const SettingSpec* spec =
                session_.settings().find_or_declare(setting.substr(0, equals));
            if (!spec) continue;
            settings_.emplace_back(spec, session_.settings().value(spec->name));
            (void)session_.settings().set(*spec, setting.substr(equals + 1), true);
        }
        if (is_definer_ && pinned_by_.empty()) session_.role_restriction() = kDefinerFunction;
    }
    ~Caller() {
        session_.role_restriction() = pinned_by_;
        for (auto at = settings_.rbegin(); at != settings_.rend(); ++at)
            if (!session_.settings().was_set_since(depth_, *at->first))
                (void)session_.settings().set(*at->first, at->second, true);
        // In a function without SECURITY DEFINER, SET ROLE persists like any other SET.
        if (is_definer_ && session_.current_role() != role_) session_.become(role_);
    }
    Caller(const Caller&) = delete;
    Caller& operator=(const Caller&) = delete;

  private:
    /// With this delegation, the destructor also runs if the statement is cancelled while the settings are applied.
    Caller(Backend& session, bool is_definer)
        : session_(session),
          role_(session.current_role()),
          depth_(session.settings().savepoint_depth()),
          is_definer_(is_definer) {}

    Backend& session_;
    const Oid role_;
    const std::size_t depth_;
    const bool is_definer_;
    const std::string_view pinned_by_ = session_.role_restriction();
    std::vector<std::pair<const SettingSpec*, std::string>> settings_;
};

}  // namespace aerolith
