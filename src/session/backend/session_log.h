#pragma once

#include <span>
#include <string_view>

#include "common/error.h"
#include "session/portal.h"

namespace aerolith {

class Backend;

/// What a session writes to the server's log, by its settings (PostgreSQL manual, 20.8), in the
/// words that PostgreSQL has and readers of its logs look for.
class SessionLog {
  public:
    explicit SessionLog(Backend& backend) : backend_(backend) {}

    /// An error or a notice, by log_min_messages; with the statement by log_min_error_statement.
    void report(const Diagnostic& diagnostic, std::string_view statement);
    void connected();
    void disconnected();

    /// What a client has asked for: a text, or else a portal.
    struct Request {
        std::string_view text;
        const Portal* portal = nullptr;
    };
    /// Before its statements run, by log_statement.
    void begins(const Request& request, std::span<const RawStatement> statements);
    /// After it has succeeded, by log_duration and log_min_duration_statement.
    void ended(const Request& request, std::int64_t nanos);
    /// For auto_explain. `plan`: its lines.
    void plan(std::string_view query, std::span<const std::string> plan, std::int64_t nanos);

  private:
    void note(std::string message, std::string detail = {});
    void note_request(std::string_view before, const Request& request);
    std::string parameters_of(const Portal& portal);
    /// Whether the setting lets the severity pass.
    bool passes(Severity severity, std::string_view setting);

    Backend& backend_;
    std::uint64_t lines_ = 0;
    bool is_connected_ = false;
    bool is_request_logged_ = false;
};

}  // namespace aerolith
