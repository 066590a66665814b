#pragma once

#include "executor/context.h"
#include "types/value.h"

namespace aerolith {

/// Receives all that a session's statements depend on besides the database and the settings. It either records that
/// for another node, or supplies what another node has recorded; see docs/internals/endorsement.md. An error fails the
/// statement.
class StatementRecorder : public RowIdSource {
  public:
    /// Called when a statement of the client begins to run, and again when EXECUTE runs its prepared query.
    /// `text` is empty if a portal resumes.
    virtual void begin_statement(std::string_view text, std::span<const Value> parameters) = 0;
    /// Called for each piece of the input of COPY.
    virtual Status add_copy_data(std::string_view data) = 0;
    /// See EvalContext::before_volatile_call().
    virtual Status before_volatile_call(std::string_view name) = 0;
    /// Returns `read()` or its recorded result. `sequence` is kInvalidOid for lastval().
    virtual Result<std::int64_t> sequence_value(
        Oid sequence, const std::function<Result<std::int64_t>()>& read) = 0;
    /// Returns the random `drawn` or its recorded value.
    virtual Uuid random_uuid(Uuid drawn) = 0;
};

}  // namespace aerolith
