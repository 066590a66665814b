#pragma once

#include <fmt/format.h>

#include <memory>
#include <string>
#include <utility>

#include "common/format_instances.h"
#include "common/sqlstate.h"

namespace aerolith {

enum class Severity : std::uint8_t {
    kDebug,
    kLog,
    kInfo,
    kNotice,
    kWarning,
    kError,
    kFatal,
    kPanic
};

std::string_view severity_name(Severity severity);

/// A place in the server's source code. Unlike std::source_location, it has the plain name of the function, without
/// parameters and template arguments.
struct SourceLocation {
    const char* file = "";
    const char* function = "";
    int line = 0;  ///< 0 if the place is unknown
};

/// A SQLSTATE and the place that raises it. The implicit conversion from SqlState records the caller.
struct RaisedState {
    // NOLINTNEXTLINE(google-explicit-constructor)
    RaisedState(SqlState state, const char* file = __builtin_FILE(),
                const char* function = __builtin_FUNCTION(), int line = __builtin_LINE())
        : state(state), source{file, function, line} {}

    SqlState state;
    SourceLocation source;
};

/// Distinguishes the errors that a caller treats differently from others with their SQLSTATE. It is sent to other
/// nodes as a number, so add new reasons at the end.
enum class ErrorReason : std::uint8_t {
    kNone,
    kReadRestart,          ///< see read_restart()
    kBinaryLength,         ///< a binary value has too many or too few bytes
    kSubqueryColumnCount,  ///< a subquery for a row has too many or too few columns
    kWrongCredential,      ///< a directory service has rejected the user or the password
    // Drivers prepare a statement again after these.
    kResultTypeChanged,
    kUnknownStatement,
    kAssignmentType,
    // The messages of these can contain any value.
    kRaised,        ///< from RAISE in PL/pgSQL
    kRemoteServer,  ///< from the server of a foreign table or of dblink

    kNoSuchColumn,   ///< a column reference matches no column in scope
    kWithoutValues,  ///< a notice that is known to quote no stored value
};

/// Everything a PostgreSQL ErrorResponse or NoticeResponse can carry
/// (PostgreSQL manual, "Error and Notice Message Fields").
struct Diagnostic {
    Severity severity = Severity::kError;
    SqlState state = SqlState::kInternalError;
    /// A custom SQLSTATE from RAISE that PostgreSQL does not define. If empty, the code of `state` applies.
    std::string custom_code;
    std::string message;
    std::string detail;
    std::string hint;
    std::string context;
    /// Byte offset into the statement text, or -1 if unknown. The wire protocol layer converts it to a character
    /// position.
    int position = -1;
    /// The query that a function was running when it failed, and the error position within that query.
    std::string internal_query;
    int internal_position = -1;
    std::string schema_name;
    std::string table_name;
    std::string column_name;
    std::string data_type_name;
    std::string constraint_name;
    SourceLocation source{};
    ErrorReason reason = ErrorReason::kNone;
};

/// Returns the five-character SQLSTATE to send to the client.
inline std::string_view code_of(const Diagnostic& diagnostic) {
    return diagnostic.custom_code.empty() ? sqlstate_code(diagnostic.state)
                                          : diagnostic.custom_code;
}

template <class T>
class Result;

/// An error as a value. Cheap to move; never empty except after a move.
class [[nodiscard]] Error {
  public:
    [[gnu::cold]] Error(RaisedState raised, std::string message);
    Error(Error&& other) noexcept : diagnostic_(other.diagnostic_) { other.diagnostic_ = nullptr; }
    Error& operator=(Error&& other) noexcept;
    ~Error() {
        if (diagnostic_) destroy(diagnostic_);
    }

    const Diagnostic& diagnostic() const { return *diagnostic_; }
    Diagnostic& diagnostic() { return *diagnostic_; }
    SqlState state() const { return diagnostic_->state; }
    const std::string& message() const { return diagnostic_->message; }
    ErrorReason reason() const { return diagnostic_->reason; }

    /// Sets the DETAIL field. Like the other setters, returns the error itself, so that calls can be chained.
    Error&& detail(std::string text) &&;
    Error&& hint(std::string text) &&;
    Error&& context(std::string text) &&;
    Error&& severity(Severity severity) &&;
    Error&& table(std::string schema, std::string table) &&;
    Error&& column(std::string name) &&;
    Error&& constraint(std::string name) &&;
    Error&& data_type(std::string name) &&;
    Error&& because(ErrorReason reason) && {
        diagnostic_->reason = reason;
        return std::move(*this);
    }
    /// Sets the error position (a byte offset into the statement text), unless a callee has already set a more exact
    /// one.
    Error&& at(int position) && {
        if (diagnostic_->position < 0) diagnostic_->position = position;
        return std::move(*this);
    }

    /// Marks the error position as an offset into `query`, which the statement has run or compiled.
    Error&& in_query(std::string_view query) && {
        diagnostic_->internal_query = query;
        diagnostic_->internal_position = std::exchange(diagnostic_->position, -1);
        return std::move(*this);
    }

    /// Returns a deep copy. Error is move-only, so copying must be explicit.
    Error clone() const;

  private:
    friend class Result<void>;

    Error() = default;
    /// Defined out of line so that the destructor code is not duplicated in every TRY.
    static void destroy(Diagnostic* diagnostic) noexcept;

    /// Owned. The compiler would have to inline the many layers of std::unique_ptr into every TRY.
    Diagnostic* diagnostic_ = nullptr;
};

namespace detail {
[[gnu::cold]] Error format_error(RaisedState state, fmt::string_view format, fmt::format_args args);
}

/// Returns an Error with a formatted message. For example:
/// error(SqlState::kUndefinedTable, "relation \"{}\" does not exist", name)
template <class... Args>
[[gnu::cold]] Error error(RaisedState state, fmt::format_string<Args...> format, Args&&... args) {
    return detail::format_error(state, format, fmt::make_format_args(args...));
}

/// Returns the 0A000 error "<what> is not supported yet", for syntax that is recognized but not implemented.
[[gnu::cold]] Error not_supported(std::string_view what, int position = -1);

}  // namespace aerolith
