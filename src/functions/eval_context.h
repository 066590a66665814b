#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "types/format_settings.h"
#include "types/value.h"

namespace aerolith {

class Backend;
struct Chunk;
struct Routine;
class SetSource;
class Vector;
namespace fts {
struct Configuration;
class Dictionary;
}  // namespace fts

/// The interface through which SQL functions access the calling session. The session layer implements it, so this layer
/// does not depend on the session. Each running statement has its own context, which one thread at a time may use.
class EvalContext {
  public:
    virtual ~EvalContext() = default;

    /// Returns the settings that control the text input and output of values.
    const FormatSettings& format() const { return *format_; }
    /// Returns the start time of the transaction. All times here are in microseconds since 2000-01-01 UTC.
    std::int64_t transaction_time() const { return format_->now; }
    std::int64_t statement_time() const { return statement_time_; }
    virtual std::int64_t clock_time() = 0;

    /// Returns an error if the statement was canceled or has timed out. Called at batch boundaries and in long loops.
    virtual Status check_interrupts() = 0;
    /// Suspends the statement for `seconds` (pg_sleep).
    virtual Status sleep(double seconds) = 0;

    virtual std::string current_user() = 0;
    virtual std::string session_user() = 0;
    virtual std::string current_database() = 0;
    virtual std::int32_t backend_pid() = 0;
    /// Returns the number of other cluster nodes that can currently execute work for this node.
    virtual std::size_t other_nodes() { return 0; }
    /// Returns the names of the schemas in the search path, starting with the one in which new objects are created. If
    /// `implicit` is true, includes pg_catalog where it is searched implicitly.
    virtual std::vector<std::string> search_path(bool implicit) = 0;

    virtual Result<std::int64_t> nextval(Oid sequence) = 0;
    /// Like nextval(), but for the sequence of an identity column, so no privilege on the sequence is required.
    virtual Result<std::int64_t> next_identity(Oid sequence) { return nextval(sequence); }
    /// Announces that the next call of nextval() or next_identity() is the first of `count`
    /// consecutive calls for one sequence, so that their values can be fetched together.
    virtual void expect_sequence_calls(std::size_t /*count*/) {}
    virtual Result<std::int64_t> currval(Oid sequence) = 0;
    virtual Result<std::int64_t> lastval() = 0;
    virtual Result<std::int64_t> setval(Oid sequence, std::int64_t value, bool is_called) = 0;

    /// Returns the name of a relation, schema-qualified only if the search path would not find it. Returns an empty
    /// string if there is no such relation.
    virtual std::string relation_name(Oid oid) = 0;
    /// Resolves a possibly qualified relation name, as a cast to regclass does.
    virtual Result<Oid> relation_oid(std::string_view name) = 0;
    /// Returns the name of a schema, or an empty string if it is not known.
    virtual std::string schema_name(Oid) { return {}; }
    /// Returns the role with exactly this name, or kInvalidOid.
    virtual Result<Oid> role_oid(std::string_view name);
    /// Returns whether a user-defined text search parser exists. Takes its OID, or its schema (possibly empty) and name.
    virtual Result<bool> has_user_parser(const std::vector<Value>& oid_or_name);
    /// Returns the estimated fraction of the rows or entries in an index that only other nodes store.
    virtual double remote_row_fraction(std::uint32_t) { return 0; }
    /// Returns the session, for the functions of the layers above (session/session_function.h). Fails in other contexts.
    virtual Result<Backend*> session();
    /// Calls the built-in function with this OID once. Fails with 0A000 if this program does not have it.
    Result<Value> call_built_in(Oid function, const std::vector<Value>& arguments);

    /// Called before native code runs for the volatile function `name`. An error fails the call.
    virtual Status before_volatile_call(std::string_view /*name*/) { return {}; }

    /// Calls a user-defined function for each of `count` rows and stores the results in `out`.
    virtual Status call_routine(const Routine& routine, std::span<const Vector> arguments,
                                std::size_t count, Vector& out);
    /// Calls a user-defined set-returning function once and returns the source of its rows.
    virtual Result<std::unique_ptr<SetSource>> open_routine(const Routine& routine,
                                                            std::span<const Value> arguments);

    /// Runs `sql` as a read-only query that sees the same data as the current statement, and passes each chunk of its
    /// result to `each`. Returns false if the result's column types differ from `columns`. If `columns` is empty,
    /// returns false only for a statement that is not a query.
    virtual Result<bool> read_query(std::string_view sql, std::span<const Oid> columns,
                                    const std::function<Status(const Chunk&)>& each);

    /// Looks up a text search configuration; fails with 42704 if it does not exist. Without a session, only built-in
    /// configurations are found.
    virtual Result<std::shared_ptr<const fts::Configuration>> text_search_configuration(Oid oid);
    /// Like text_search_configuration(), for a dictionary.
    virtual Result<std::shared_ptr<const fts::Dictionary>> text_search_dictionary(Oid oid);

    /// Checks `count` values against the constraints of `domain`. Fails with 23514 for a violated CHECK constraint and
    /// with 23502 for a disallowed NULL.
    virtual Status check_domain(Oid domain, const Vector& values, std::size_t count);

    /// Returns true if an error message may reveal the values of these columns of `relation` to the current user.
    virtual bool may_show(Oid relation, std::span<const std::int16_t> columns);

    virtual Result<std::string> setting(std::string_view name, bool missing_ok) = 0;
    virtual Result<std::string> set_setting(std::string_view name, std::string_view value,
                                            bool is_local) = 0;
    /// Implements set_config(name, NULL, is_local).
    virtual Result<std::string> reset_setting(std::string_view name, bool is_local);

    /// Returns a random number in [0, 1) from the session's generator.
    virtual double random() = 0;
    virtual void seed_random(double seed) = 0;
    virtual Uuid random_uuid() = 0;
    /// Sends a notice or warning to the client.
    virtual void notice(Diagnostic diagnostic) = 0;

  protected:
    const FormatSettings* format_ = nullptr;
    std::int64_t statement_time_ = 0;
};

}  // namespace aerolith
