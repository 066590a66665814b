#pragma once

#include "functions/eval_context.h"

namespace aerolith {

/// An EvalContext for expressions evaluated outside their session's thread. The planner gives workers only expressions
/// that need little session state. Other calls fail with SQLSTATE 25000, as in PostgreSQL's parallel workers, or return
/// an empty value.
class RestrictedEval : public EvalContext {
  public:
    Status sleep(double) override { return refuse("pg_sleep()"); }
    std::string current_user() override { return {}; }
    std::string session_user() override { return {}; }
    std::string current_database() override { return {}; }
    std::int32_t backend_pid() override { return 0; }
    std::vector<std::string> search_path(bool) override { return {}; }
    Result<std::int64_t> nextval(Oid) override { return refuse("nextval()"); }
    Result<std::int64_t> currval(Oid) override { return refuse("currval()"); }
    Result<std::int64_t> lastval() override { return refuse("lastval()"); }
    Result<std::int64_t> setval(Oid, std::int64_t, bool) override { return refuse("setval()"); }
    std::string relation_name(Oid) override { return {}; }
    Result<Oid> relation_oid(std::string_view) override { return refuse("a catalog lookup"); }
    Result<Backend*> session() override { return refuse("a function that needs the session"); }
    Result<std::string> setting(std::string_view, bool) override {
        return refuse("current_setting()");
    }
    Result<std::string> set_setting(std::string_view, std::string_view, bool) override {
        return refuse("set_config()");
    }
    double random() override { return 0; }
    void seed_random(double) override {}
    Uuid random_uuid() override { return {}; }
    void notice(Diagnostic) override {}

  private:
    static Error refuse(std::string_view what);
};

}  // namespace aerolith
