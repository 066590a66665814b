#pragma once

#include <functional>
#include <optional>
#include <span>
#include "catalog/descriptors.h"
#include "common/result.h"
#include "planner/physical/plan_fwd.h"

namespace aerolith {

class Portals;
class SessionContext;
class SessionLog;
class SessionTransaction;

/// Keeps stored values from a masked role while its statement passes them to constraints, triggers and other functions
/// (docs/guides/masking.md). From the moment that a statement reaches a table with a mask for the role until its end:
///  - errors lose every text that can quote a value, before a handler of the role can catch them;
///  - notices go only to the server log;
///  - triggers and foreign key actions use a search path that the role cannot influence.
class Concealment {
  public:
    using Work = std::function<Status()>;

    Concealment(SessionContext& session, const SessionTransaction& transaction, SessionLog& log,
                Portals& portals)
        : session_(session), transaction_(transaction), log_(log), portals_(portals) {}

    bool is_active() const { return subject_.has_value(); }
    /// Returns whether notices and statement texts must be kept from the client.
    bool is_silent() const { return is_active() || muted_; }
    /// Implements InternalQueries::notices_muted().
    bool& muted() { return muted_; }

    /// Identifies how names resolve while is_silent(), and is otherwise empty. Compiled code may be reused only in the
    /// scope that compiled it: the role can have run the same function earlier, with its own search path.
    using NameScope = std::vector<Oid>;
    NameScope name_scope() const { return is_silent() ? silent_name_scope() : NameScope(); }

    /// Runs `work`, which executes `plan` and its queued events. REQUIRES: `work` is not suspended like a cursor.
    Status run_change(const PhysicalPlan& plan, const Work& work);
    /// Runs `work`, a command such as ANALYZE or REINDEX that evaluates the expressions of other roles' tables. `names` has
    /// the unqualified names of its tables or indexes, and is empty if it can read any table.
    Status run_maintenance(std::span<const std::string_view> names, const Work& work);
    /// Runs `work`, which processes deferred events, concealed if note_deferred() was in this transaction.
    Status run_deferred(const Work& work);
    /// Conceals the rest of the enclosing run if `plan`, such as that of a foreign key action, changes masked rows.
    void note_plan(const PhysicalPlan& plan);
    /// Records that the running statement defers an event.
    void note_deferred();

    /// Runs `work` with the schema of `table` and "public" as the search path. That path and the SET clauses of functions
    /// skip the schemas in which the masked role can create objects. Closes the cursors that `work` leaves open.
    /// REQUIRES: is_active().
    Status with_trusted_path(const RelationDescriptor& table, const Work& work);

  private:
    struct Subject {
        RelationPtr table;
        Oid role = kInvalidOid;  // a role for which `table` has masks
        int distance = 0;  // 0 for the login role; greater for roles that the client controls less
    };
    /// Keeps the subject that is nearest to the client, who could otherwise displace it by also changing a table of its
    /// own that has a mask for another role.
    static void keep_nearest(std::optional<Subject>& kept, const Subject& other);
    NameScope silent_name_scope() const;
    Status run(const Work& work);
    /// Activates if the table has masks for a role that receives errors, or for one of `others`.
    void note_table(const RelationPtr& table, std::span<const Oid> others);
    Error conceal(const Error& failure);

    SessionContext& session_;
    const SessionTransaction& transaction_;
    SessionLog& log_;
    Portals& portals_;
    std::optional<Subject> subject_, deferred_;
    std::uint64_t deferred_in_ = 0;  // the SessionTransaction::count() of `deferred_`
    bool is_running_ = false, muted_ = false;
};

}  // namespace aerolith
