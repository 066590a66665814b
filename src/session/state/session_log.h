#pragma once

#include <span>
#include <string_view>

#include "common/error.h"
#include "portal/portal.h"

namespace aerolith {

class PreparedStatements;
class SessionSettings;
struct BackendProcess;

/// Writes a session's messages to the server log, as its logging settings require (PostgreSQL manual, 20.8). Uses
/// PostgreSQL's wording, which log analyzers depend on.
class SessionLog {
  public:
    SessionLog(const BackendProcess& process, const SessionSettings& settings,
               PreparedStatements& prepared)
        : process_(process), settings_(settings), prepared_(prepared) {}

    /// Logs an error or notice if log_min_messages allows it. Includes `statement` if log_min_error_statement allows
    /// it.
    void report(const Diagnostic& diagnostic, std::string_view statement);
    void connected();
    void disconnected();

    /// A client request: a query string, or a portal if `portal` is set.
    struct Request {
        std::string_view text;
        const Portal* portal = nullptr;
    };
    /// Logs a request before it runs, if log_statement requires it.
    void begins(const Request& request, std::span<const RawStatement> statements);
    /// Logs the duration of a successful request, if log_duration or log_min_duration_statement requires it.
    void ended(const Request& request, std::int64_t nanos);
    /// Logs a plan for auto_explain. `plan` holds the lines of EXPLAIN output.
    void plan(std::string_view query, std::span<const std::string> plan, std::int64_t nanos);

  private:
    void write(const Diagnostic& diagnostic, std::string_view statement,
               std::string_view charged_to);
    /// Logs a message that the settings request, regardless of aerolith.log_rate_limit.
    void note(std::string message, std::string detail = {});
    void note_request(std::string_view before, const Request& request);
    std::string parameters_of(const Portal& portal);
    /// Returns true if `severity` reaches the level in the setting named `setting`.
    bool passes(Severity severity, std::string_view setting);

    const BackendProcess& process_;
    const SessionSettings& settings_;
    PreparedStatements& prepared_;
    std::uint64_t lines_ = 0;
    bool is_connected_ = false;
    bool is_request_logged_ = false;
};

}  // namespace aerolith
