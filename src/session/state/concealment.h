#pragma once

#include <functional>
#include <optional>
#include <span>
#include "catalog/descriptors.h"
#include "common/result.h"
#include "planner/physical/plan_fwd.h"

namespace aerolith {

enum class ValueExit : std::uint8_t;
class Portals;
class SessionContext;
class SessionLog;
class SessionTransaction;

/// Guards the errors and notices of a statement that passes stored values to constraints, triggers and other
/// functions: ValueExit::kError and ValueExit::kNotice of catalog/exits.h. Each that can quote a value has an audit record before
/// it reaches the client or an exception handler.
///
/// A masked role receives no such value (docs/guides/masking.md). From the moment that a statement reaches a table with a mask for the role until its end:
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

    /// Returns whether an enclosing statement updates or deletes rows.
    bool changes_stored_rows() const { return !changed_.empty(); }
    /// Returns whether the detail of an error may show `columns` of `relation`, and if so records that it does.
    bool admits_detail(Oid relation, std::span<const std::int16_t> columns);
    /// Returns whether the client may receive `notice`, and if so records the values that it can quote.
    bool admits_notice(const Diagnostic& notice);

    /// Identifies how names resolve while is_silent(), and is otherwise empty. Compiled code may be reused only in the
    /// scope that compiled it: the role can have run the same function earlier, with its own search path.
    using NameScope = std::vector<Oid>;
    NameScope name_scope() const { return is_silent() ? silent_name_scope() : NameScope(); }

    /// Runs `work`, which executes `plan` and its queued events. REQUIRES: `work` is not suspended like a cursor.
    Status run_change(const PhysicalPlan& plan, const Work& work);
    /// Runs `work`, a utility statement that may call note_scanned().
    Status run_utility(const Work& work) { return run(work); }
    /// Runs `work`, which processes deferred events, concealed if note_deferred() was in this transaction.
    Status run_deferred(const Work& work);
    /// Conceals the rest of the enclosing run if `plan`, such as that of a foreign key action, changes masked rows.
    void note_plan(const PhysicalPlan& plan);
    /// Implements StatementContext::note_scanned().
    void note_scanned(const RelationPtr& table);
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
    /// Reports the values that an error or notice can quote. `has_safe_message` excludes all but its detail.
    Status report(ValueExit exit, bool has_safe_message);
    Error conceal(const Error& failure);

    SessionContext& session_;
    const SessionTransaction& transaction_;
    SessionLog& log_;
    Portals& portals_;
    std::optional<Subject> subject_, deferred_;
    std::uint64_t deferred_in_ = 0;  // the SessionTransaction::count() of `deferred_`
    // The tables whose stored rows the enclosing runs have reached.
    std::vector<Oid> changed_;
    std::vector<RelationPtr> scanned_;
    bool is_running_ = false, muted_ = false;
};

}  // namespace aerolith
