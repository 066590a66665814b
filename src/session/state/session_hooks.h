#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "common/oid.h"
#include "common/result.h"
#include "parser/ast/statement.h"

namespace aerolith {

struct DatabaseDescriptor;
struct Disclosure;
struct FinishedDefinition;
struct Prepared;
struct RelationAccess;
struct RelationDescriptor;
struct RoleDescriptor;
struct SettingSpec;

/// A command that can reach any table without a query plan. One that reads is a Disclosure instead.
enum class BulkAccess : std::uint8_t { kWrite, kOther };

/// A feature's state in one session, and the points at which the session calls it. An error fails the statement.
class SessionHooks {
  public:
    using Next = std::function<Result<std::string>()>;  ///< runs the statement, and returns its tag
    virtual ~SessionHooks() = default;

    /// Called once the settings of a new session are loaded. An error ends the session.
    virtual Status start(bool /*has_client*/) { return {}; }
    /// Returns whether the session has state that a later user of a pooled connection must not inherit.
    virtual bool has_state() const { return false; }

    /// Called for each statement of the client, before any other hook.
    virtual void begin_statement(std::string_view /*text*/) {}
    /// Called for each error, also if a routine catches it.
    virtual void on_error(const Error&) {}
    /// Called before a query runs. `denial` is the error of its privilege check, if that has failed.
    virtual Status before_query(const Prepared&, const Error* /*denial*/) { return {}; }
    /// Like before_query(), for the relations that a utility statement reads or writes.
    virtual Status before_access(std::span<const RelationAccess>, const Error* /*denial*/) {
        return {};
    }
    virtual Status before_bulk_access(BulkAccess, std::string_view /*command*/) { return {}; }
    /// Called before stored values leave the statement otherwise than through a query plan.
    virtual Status before_disclosures(std::span<const Disclosure>) { return {}; }
    virtual Status before_call(Oid /*routine*/) { return {}; }

    /// Runs any statement that is not a query.
    virtual Result<std::string> around_utility(const ast::Statement&, std::string_view /*text*/,
                                               const Next& next) {
        return next();
    }
    /// Runs a DDL statement, within around_utility().
    virtual Result<std::string> around_ddl(const ast::Statement&, std::string_view /*text*/,
                                           const Next& next) {
        return next();
    }
    /// Called in each transaction of a DDL statement, after its changes.
    virtual Status after_definition(const FinishedDefinition&) { return {}; }
    /// Called before a function changes a role without a utility statement. `detail` names the changed part.
    virtual Status before_role_change(std::string_view /*command*/, const RoleDescriptor&,
                                      std::string_view /*detail*/) {
        return {};
    }
    /// REQUIRES: the database has no sessions.
    virtual Status before_drop_database(const DatabaseDescriptor&) { return {}; }
    /// Called before a setting of the session changes, also in a rollback.
    virtual Status before_setting(const SettingSpec&, const std::string& /*value*/) { return {}; }
    /// Called when a value is stored for later sessions.
    virtual void on_stored_setting(std::string_view /*name*/, std::string_view /*value*/) {}

    /// Called before the transaction commits or `prepares`. May add writes to it.
    virtual Status before_commit(bool /*prepares*/) { return {}; }
    /// Called when the savepoints from `position` on are released (`keeps`) or rolled back.
    virtual void end_savepoint(std::size_t /*position*/, bool /*keeps*/) {}
    virtual void end_transaction() {}
};

/// The SessionHooks of all features, which are called in the order of the features' list.
class SessionFeatures {
  public:
    explicit SessionFeatures(std::vector<std::unique_ptr<SessionHooks>> all)
        : all_(std::move(all)) {}

    /// Calls a hook of each feature, up to the first error.
    template <class... Parameters>
    Status check(Status (SessionHooks::*hook)(Parameters...),
                 std::type_identity_t<Parameters>... arguments) {
        for (const auto& each : all_) TRY((*each.*hook)(arguments...));
        return {};
    }
    template <class... Parameters>
    void notify(void (SessionHooks::*hook)(Parameters...),
                std::type_identity_t<Parameters>... arguments) {
        for (const auto& each : all_) (*each.*hook)(arguments...);
    }
    /// Calls `run` within a hook of each feature, from number `first` on.
    Result<std::string> wrap(decltype(&SessionHooks::around_ddl) hook,
                             const ast::Statement& statement, std::string_view text,
                             const SessionHooks::Next& run, std::size_t first = 0);
    bool has_state() const;
    /// Returns a feature's own object. REQUIRES: that feature is installed.
    template <class T>
    T& get() {
        for (const auto& each : all_)
            if (auto* own = dynamic_cast<T*>(each.get())) return *own;
        std::abort();
    }

  private:
    std::vector<std::unique_ptr<SessionHooks>> all_;
};

}  // namespace aerolith
